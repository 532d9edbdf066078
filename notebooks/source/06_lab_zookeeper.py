# %% [markdown] name="zookeeper-title"
# # Lab: ZooKeeper
#
# TEXT

# %% name="zookeeper-progress" tags=["explain"]
from dslab import progress

progress("06-lab-zookeeper")

# %% [markdown] name="frees-why" tags=["why"]
# <a id="a-lock-that-frees-itself"></a>
# ## A lock that frees itself
#
# TEXT

# %% name="frees-setup"
import time

from kazoo.exceptions import NodeExistsError

from dslab import Prediction, ZooKeeperLab
from dslab.serving.zookeeper import lessons, questions, recipes

# %% [markdown] name="frees-nodes-task" tags=["explain"]
# TEXT

# %% name="frees-nodes" tags=["explain"]
with ZooKeeperLab(chart=False) as lab:
    c1, c2 = lab.connect("c1"), lab.connect("c2")
    c1.create("/leader", b"c1", ephemeral=True)
    try:
        c2.create("/leader", b"c2", ephemeral=True)
    except NodeExistsError:
        print("c2 is too late.")
    c1.stop()  # closes c1's session
    c2.create("/leader", b"c2", ephemeral=True)
    print("The leader is now", c2.get("/leader")[0].decode())

# %% [markdown] name="frees-predict-task" tags=["predict"]
# TEXT

# %% name="frees-predict" tags=["predict"]
lessons.show_crashed_owner(predict=Prediction(**questions.CRASHED_OWNER))

# %% [markdown] name="frees-break-task" tags=["play"]
# TEXT

# %% name="frees-break" tags=["play"]
with ZooKeeperLab() as lab:
    lab.start("c1", recipes.simple_lock, session=4)
    lab.start("c2", recipes.simple_lock, session=4)
    lab.write("c1")
    lab.pause("c1")
    lab.wait(seconds=0.5)
    lab.resume("c1")
    lab.finish()
    lab.print_file()

# %% [markdown] name="frees-election-task" tags=["explain"]
# TEXT

# %% name="frees-election" tags=["explain"]
def lead(zk, job):
    election = zk.Election("/election", job.name)

    def give_orders():
        ticket = int(election.lock.node[-10:]) if with_tickets else None
        for line in job.lines:
            job.write(line, ticket)

    election.run(give_orders)  # waits until this client leads

# %% name="frees-election-run" tags=["explain"]
for with_tickets in False, True:
    with ZooKeeperLab(chart=with_tickets) as lab:
        lab.start("c1", lead, lines=2, session=2)
        lab.write("c1")
        lab.pause("c1")
        lab.start("c2", lead, lines=2)
        lab.write("c2")  # waits until c2 leads
        lab.resume("c1")
        lab.finish()
        print("With tickets:" if with_tickets else "Without tickets:")
        lab.print_file()

# %% [markdown] name="zk-lock-statement" tags=["exercise"]
# ### Exercise: take the lock (15 minutes)
#
# TEXT

# %% name="zk-lock-exercise" tags=["exercise"] points=6 service="zookeeper" learned="TEXT"
def with_lock(zk, job):
    ### BEGIN SOLUTION
    while True:
        try:
            zk.create("/lock", job.name.encode(), ephemeral=True)
            break
        except NodeExistsError:
            time.sleep(0.1)
    try:
        job.run()
    finally:
        zk.delete("/lock")
    ### END SOLUTION

# %% name="zk-lock-mutant-ordinary-node" tags=["mutant"] property="Which kind of node vanishes" catalogue="L3"
def with_lock(zk, job):
    while True:
        try:
            zk.create("/lock")
            break
        except NodeExistsError:
            time.sleep(0.1)
    try:
        job.run()
    finally:
        zk.delete("/lock")

# %% name="zk-lock-mutant-looks-first" tags=["mutant"] property="Which single request"
def with_lock(zk, job):
    while zk.exists("/lock"):
        time.sleep(0.1)
    zk.create("/lock", ephemeral=True)
    try:
        job.run()
    finally:
        zk.delete("/lock")

# %% name="zk-lock-mutant-no-finally" tags=["mutant"] property="runs after an exception"
def with_lock(zk, job):
    while True:
        try:
            zk.create("/lock", ephemeral=True)
            break
        except NodeExistsError:
            time.sleep(0.1)
    job.run()
    zk.delete("/lock")

# %% name="zk-lock-mutant-never-deletes" tags=["mutant"] property="Where does your function delete" catalogue="L3"
def with_lock(zk, job):
    while True:
        try:
            zk.create("/lock", ephemeral=True)
            break
        except NodeExistsError:
            time.sleep(0.1)
    job.run()

# %% name="zk-lock-mutant-waits-once" tags=["mutant"] property="How does your function know"
def with_lock(zk, job):
    try:
        zk.create("/lock", ephemeral=True)
    except NodeExistsError:
        time.sleep(0.1)
    try:
        job.run()
    finally:
        zk.delete("/lock")

# %% name="zk-lock-mutant-gives-up" tags=["mutant"] property="wait until the lock is free"
def with_lock(zk, job):
    try:
        zk.create("/lock", ephemeral=True)
    except NodeExistsError:
        return
    try:
        job.run()
    finally:
        zk.delete("/lock")

# %% name="zk-lock-turns" tags=["check"] points=2 title="Clients take turns"
import dslab
dslab.judge_lock("zk-lock", with_lock, "race", "turns")

# %% name="zk-lock-crash" tags=["check"] points=2 title="The lock frees itself after a crash"
import dslab
dslab.judge_lock("zk-lock", with_lock, "crash")

# %% name="zk-lock-exception" tags=["check"] points=1 title="A job that fails frees the lock"
import dslab
dslab.judge_lock("zk-lock", with_lock, "exception")

# %% name="zk-lock-hidden" tags=["hidden"] points=1 title="Several owners crash in a row"
import dslab
dslab.judge_lock("zk-lock", with_lock, "crash", clients=4)

# %% [markdown] name="frees-reading" tags=["reading"]
# ### Reading
#
# TEXT

# %% [markdown] name="line-why" tags=["why"]
# <a id="waiting-in-line"></a>
# ## Waiting in line
#
# TEXT

# %% name="line-setup"
import threading

from dslab import Prediction, ZooKeeperLab
from dslab.serving.zookeeper import herd, lessons, questions

# %% [markdown] name="line-break-task" tags=["play"]
# TEXT

# %% name="line-break" tags=["play"]
with ZooKeeperLab(chart=False) as lab:
    c1, c2 = lab.connect("c1"), lab.connect("c2")
    c1.create("/price", b"10")
    told = threading.Semaphore(0)
    c2.sync("/price")
    c2.get("/price", watch=lambda event: told.release())
    for price in [b"11"]:
        c1.set("/price", price)
        print("c1 sets the price to", price.decode())
    c2.sync("/price")
    while told.acquire(timeout=1):
        print("c2 is told of a change.")

# %% [markdown] name="line-predict-task" tags=["predict"]
# TEXT

# %% name="line-predict" tags=["predict"]
lessons.show_herd(predict=Prediction(**questions.HERD))

# %% [markdown] name="line-count-task" tags=["experiment"]
# TEXT

# %% name="line-count" tags=["predict"]
herd.count_wake_ups(clients=100)

# %% [markdown] name="zk-queue-statement" tags=["exercise"]
# ### Exercise: wait in line (20 minutes)
#
# TEXT

# %% name="zk-queue-exercise" tags=["exercise"] points=8 service="zookeeper" learned="TEXT"
def in_line(zk, job):
    ### BEGIN SOLUTION
    mine = zk.create("/line/n-", job.name.encode(), ephemeral=True, sequence=True)
    try:
        while True:
            before = [f"/line/{one}" for one in zk.get_children("/line") if f"/line/{one}" < mine]
            if not before:
                break
            gone = threading.Event()
            if zk.exists(max(before), watch=lambda event, gone=gone: gone.set()):
                gone.wait()
        job.run()
    finally:
        zk.delete(mine)
    ### END SOLUTION

# %% name="zk-queue-mutant-watches-first" tags=["mutant"] property="How many clients are woken" catalogue="L4"
def in_line(zk, job):
    node = zk.create("/line/n-", ephemeral=True, sequence=True)
    try:
        while (first := "/line/" + min(zk.get_children("/line"))) != node:
            told = threading.Event()
            if zk.exists(first, watch=lambda event, told=told: told.set()):
                told.wait()
        job.run()
    finally:
        zk.delete(node)

# %% name="zk-queue-mutant-always-waits" tags=["mutant"] property="already gone when your watch arrives" catalogue="L2"
def in_line(zk, job):
    node = zk.create("/line/n-", ephemeral=True, sequence=True)
    try:
        while ahead := [one for one in sorted(zk.get_children("/line")) if "/line/" + one < node]:
            told = threading.Event()
            zk.exists("/line/" + ahead[-1], watch=lambda event, told=told: told.set())
            told.wait()
        job.run()
    finally:
        zk.delete(node)

# %% name="zk-queue-mutant-looks-once" tags=["mutant"] property="Does that make yours the first" catalogue="L2"
def in_line(zk, job):
    node = zk.create("/line/n-", ephemeral=True, sequence=True)
    try:
        ahead = [one for one in sorted(zk.get_children("/line")) if "/line/" + one < node]
        told = threading.Event()
        if ahead and zk.exists("/line/" + ahead[-1], watch=lambda event: told.set()):
            told.wait()
        job.run()
    finally:
        zk.delete(node)

# %% name="zk-queue-mutant-watches-parent" tags=["mutant"] property="How many clients are woken" catalogue="L4"
def in_line(zk, job):
    node = zk.create("/line/n-", ephemeral=True, sequence=True)
    told = threading.Event()
    try:
        while "/line/" + min(zk.get_children("/line", watch=lambda event: told.set())) != node:
            told.wait()
            told.clear()
        job.run()
    finally:
        zk.delete(node)

# %% name="zk-queue-mutant-asks-again" tags=["mutant"] property="How can it be told instead"
def in_line(zk, job):
    node = zk.create("/line/n-", ephemeral=True, sequence=True)
    try:
        while "/line/" + min(zk.get_children("/line")) != node:
            threading.Event().wait(0.1)
        job.run()
    finally:
        zk.delete(node)

# %% name="zk-queue-mutant-ordinary-node" tags=["mutant"] property="Which kind of node vanishes" catalogue="L3"
def in_line(zk, job):
    node = zk.create("/line/n-", sequence=True)
    try:
        while ahead := [one for one in sorted(zk.get_children("/line")) if "/line/" + one < node]:
            told = threading.Event()
            if zk.exists("/line/" + ahead[-1], watch=lambda event, told=told: told.set()):
                told.wait()
        job.run()
    finally:
        zk.delete(node)

# %% name="zk-queue-mutant-unsorted" tags=["mutant"] property="in no particular order"
def in_line(zk, job):
    node = zk.create("/line/n-", ephemeral=True, sequence=True)
    try:
        while place := (names := zk.get_children("/line")).index(node.removeprefix("/line/")):
            told = threading.Event()
            if zk.exists("/line/" + names[place - 1], watch=lambda event, told=told: told.set()):
                told.wait()
        job.run()
    finally:
        zk.delete(node)

# %% name="zk-queue-watches" tags=["check"] points=3 title="Each client watches the one before it"
import dslab
dslab.judge_queue("zk-queue", in_line, "watches", "exception", clients=4)

# %% name="zk-queue-crash" tags=["check"] points=2 title="A waiting client crashes"
import dslab
dslab.judge_queue("zk-queue", in_line, "crash")

# %% name="zk-queue-missed" tags=["check"] points=2 title="The owner leaves before the watch is set"
import dslab
dslab.judge_queue("zk-queue", in_line, "missed")

# %% name="zk-queue-hidden" tags=["hidden"] points=1 title="Several waiting clients crash"
import dslab
dslab.judge_queue("zk-queue", in_line, "crash", clients=5)

# %% [markdown] name="line-by-hand-task" tags=["explain"]
# TEXT

# %% name="line-by-hand" tags=["explain"]
with ZooKeeperLab(chart=False) as lab:
    c1, c2 = lab.connect("c1"), lab.connect("c2")
    c1.create("/barrier")
    c2.sync("/")
    opened = threading.Event()
    c2.exists("/barrier", watch=lambda event: opened.set())
    for task in b"wash", b"dry":
        c1.create("/tasks/n-", task, sequence=True, makepath=True)
    c1.delete("/barrier")
    opened.wait()
    for name in sorted(c2.get_children("/tasks")):
        print("c2 takes", name, c2.get(f"/tasks/{name}")[0].decode())
        c2.delete(f"/tasks/{name}")

# %% [markdown] name="line-library-task" tags=["explain"]
# TEXT

# %% name="line-library" tags=["explain"]
with ZooKeeperLab(chart=False) as lab:
    c1, c2 = lab.connect("c1"), lab.connect("c2")
    c1.Barrier("/barrier").create()
    for task in b"wash", b"dry":
        c1.Queue("/tasks").put(task)
    c1.Barrier("/barrier").remove()
    c2.sync("/")
    c2.Barrier("/barrier").wait()
    with c2.Lock("/kitchen"):
        while task := c2.Queue("/tasks").get():
            print("c2 takes", task.decode())

# %% [markdown] name="line-reading" tags=["reading"]
# ### Reading
#
# TEXT

# %% [markdown] name="ensemble-why" tags=["why"]
# <a id="the-lock-service-loses-its-leader"></a>
# ## The lock service loses its leader
#
# TEXT

# %% name="ensemble-setup"
from kazoo.exceptions import ConnectionLoss, NoNodeError, SessionExpiredError

from dslab import Prediction, ZooKeeperLab
from dslab.serving.zookeeper import lessons, questions
from dslab.serving.zookeeper.playground import play_with
from dslab.serving.zookeeper.recipes import wait_for_turn

# %% name="ensemble-predict" tags=["predict"]
lessons.show_two_servers(predict=Prediction(**questions.TWO_SERVERS))

# %% [markdown] name="ensemble-sync-task" tags=["explain"]
# TEXT

# %% name="ensemble-sync" tags=["predict"]
with ZooKeeperLab(chart=False) as lab:
    slow = lab.followers()[0]
    c1, c2 = lab.connect("c1", server=lab.leader()), lab.connect("c2", server=slow)
    c1.create("/price", b"10")
    c2.sync("/price")
    lab.delay(slow, seconds=2)
    c1.set("/price", b"12")
    print("c2 reads", c2.get("/price")[0].decode())
    c2.sync("/price")
    print("After sync, c2 reads", c2.get("/price")[0].decode())

# %% [markdown] name="ensemble-break-task" tags=["play"]
# TEXT

# %% name="ensemble-break" tags=["play"]
with ZooKeeperLab() as lab:
    c1 = lab.connect("c1", session=4)
    c1.create("/lock", ephemeral=True)
    first = lab.leader()
    lab.crash(first)
    second = lab.leader()  # waits for the election
    print("After the first crash, /lock exists:", bool(c1.retry(c1.exists, "/lock")))
    lab.crash(second)
    lab.wait(seconds=5)
    print("Five seconds after the second crash, c1 is", c1.state)
    lab.restart(first)
    print("With two servers again, /lock exists:", bool(c1.retry(c1.exists, "/lock")))

# %% [markdown] name="ensemble-lost-task" tags=["explain"]
# TEXT

# %% name="ensemble-lost" tags=["explain"]
with ZooKeeperLab(chart=False) as lab:
    c1 = lab.connect("c1")
    c1.create("/line")
    lab.lose_reply("c1")
    node = c1.retry(c1.create, "/line/n-", ephemeral=True, sequence=True)
    print("c1 knows of", node)
    print("The line is", sorted(c1.get_children("/line")))

# %% [markdown] name="zk-lock-service-statement" tags=["exercise"]
# ### Exercise: build a lock service (25 minutes)
#
# TEXT

# %% name="zk-lock-service-exercise" tags=["exercise"] points=10 service="zookeeper" learned="TEXT"
def lock_service(zk, job):
    ### BEGIN SOLUTION
    def find_or_create():
        for child in zk.get_children("/line"):
            if child.startswith(f"{job.name}-"):
                return f"/line/{child}"
        return zk.create(f"/line/{job.name}-", ephemeral=True, sequence=True)

    mine = zk.retry(find_or_create)
    wait_for_turn(zk, mine)
    for line in job.lines:
        if not zk.retry(zk.exists, mine) or not job.write(line, int(mine[-10:])):
            break
    try:
        zk.retry(zk.delete, mine)
    except NoNodeError:
        return  # its session has ended, or the first attempt has worked
    ### END SOLUTION

# %% name="zk-lock-service-mutant-creates-again" tags=["mutant"] property="recognise its own node" catalogue="L5"
def lock_service(zk, job):
    node = zk.retry(zk.create, "/line/n-", ephemeral=True, sequence=True)
    wait_for_turn(zk, node)
    for text in job.lines:
        if not zk.retry(zk.exists, node):
            return
        job.write(text, int(node[-10:]))
    try:
        zk.retry(zk.delete, node)
    except NoNodeError:
        return

# %% name="zk-lock-service-mutant-trusts-the-connection" tags=["mutant"] property="being connected proves nothing" catalogue="L3"
import time

def lock_service(zk, job):
    def join():
        own = [name for name in zk.get_children("/line") if name.startswith(job.name + "-")]
        return "/line/" + own[0] if own else zk.create("/line/" + job.name + "-", ephemeral=True, sequence=True)

    node = zk.retry(join)
    wait_for_turn(zk, node)
    for text in job.lines:
        while not zk.connected:
            time.sleep(0.05)
        job.write(text, int(node[-10:]))
    try:
        zk.retry(zk.delete, node)
    except NoNodeError:
        return

# %% name="zk-lock-service-mutant-no-ticket" tags=["mutant"] property="it has no ticket" catalogue="T8"
def lock_service(zk, job):
    def join():
        own = [name for name in zk.get_children("/line") if name.startswith(job.name + "-")]
        return "/line/" + own[0] if own else zk.create("/line/" + job.name + "-", ephemeral=True, sequence=True)

    node = zk.retry(join)
    wait_for_turn(zk, node)
    for text in job.lines:
        if not zk.retry(zk.exists, node):
            return
        job.write(text)
    try:
        zk.retry(zk.delete, node)
    except NoNodeError:
        return

# %% name="zk-lock-service-mutant-same-ticket" tags=["mutant"] property="the same ticket" catalogue="T8"
def lock_service(zk, job):
    def join():
        own = [name for name in zk.get_children("/line") if name.startswith(job.name + "-")]
        return "/line/" + own[0] if own else zk.create("/line/" + job.name + "-", ephemeral=True, sequence=True)

    node = zk.retry(join)
    wait_for_turn(zk, node)
    for text in job.lines:
        if not zk.retry(zk.exists, node):
            return
        job.write(text, zk.retry(zk.exists, "/line").version)
    try:
        zk.retry(zk.delete, node)
    except NoNodeError:
        return

# %% name="zk-lock-service-mutant-clock-as-ticket" tags=["mutant"] property="share a clock"
import time

def lock_service(zk, job):
    def join():
        own = [name for name in zk.get_children("/line") if name.startswith(job.name + "-")]
        return "/line/" + own[0] if own else zk.create("/line/" + job.name + "-", ephemeral=True, sequence=True)

    node = zk.retry(join)
    wait_for_turn(zk, node)
    for text in job.lines:
        if not zk.retry(zk.exists, node):
            return
        job.write(text, time.time_ns())
    try:
        zk.retry(zk.delete, node)
    except NoNodeError:
        return

# %% name="zk-lock-service-mutant-never-looks" tags=["mutant"] property="without a connection" catalogue="L3"
def lock_service(zk, job):
    def join():
        own = [name for name in zk.get_children("/line") if name.startswith(job.name + "-")]
        return "/line/" + own[0] if own else zk.create("/line/" + job.name + "-", ephemeral=True, sequence=True)

    node = zk.retry(join)
    wait_for_turn(zk, node)
    for text in job.lines:
        if not job.write(text, int(node[-10:])):
            return
    try:
        zk.retry(zk.delete, node)
    except NoNodeError:
        return

# %% name="zk-lock-service-mutant-gives-up" tags=["mutant"] property="A lost connection is not a lost session" catalogue="L3"
def lock_service(zk, job):
    def join():
        own = [name for name in zk.get_children("/line") if name.startswith(job.name + "-")]
        return "/line/" + own[0] if own else zk.create("/line/" + job.name + "-", ephemeral=True, sequence=True)

    node = zk.retry(join)
    wait_for_turn(zk, node)
    for text in job.lines:
        if not zk.connected or not zk.retry(zk.exists, node):
            return
        job.write(text, int(node[-10:]))
    try:
        zk.retry(zk.delete, node)
    except NoNodeError:
        return

# %% name="zk-lock-service-mutant-creates-once" tags=["mutant"] property="is not repeated"
def lock_service(zk, job):
    def join():
        own = [name for name in zk.get_children("/line") if name.startswith(job.name + "-")]
        return "/line/" + own[0] if own else zk.create("/line/" + job.name + "-", ephemeral=True, sequence=True)

    node = join()
    wait_for_turn(zk, node)
    for text in job.lines:
        if not zk.retry(zk.exists, node):
            return
        job.write(text, int(node[-10:]))
    try:
        zk.retry(zk.delete, node)
    except NoNodeError:
        return

# %% name="zk-lock-service-mutant-deletes-once" tags=["mutant"] property="A lost request to delete"
def lock_service(zk, job):
    def join():
        own = [name for name in zk.get_children("/line") if name.startswith(job.name + "-")]
        return "/line/" + own[0] if own else zk.create("/line/" + job.name + "-", ephemeral=True, sequence=True)

    node = zk.retry(join)
    wait_for_turn(zk, node)
    for text in job.lines:
        if not zk.retry(zk.exists, node):
            return
        job.write(text, int(node[-10:]))
    try:
        zk.delete(node)
    except (ConnectionLoss, SessionExpiredError, NoNodeError):
        return

# %% name="zk-lock-service-mutant-expects-its-node" tags=["mutant"] property="gone before your `delete`"
def lock_service(zk, job):
    def join():
        own = [name for name in zk.get_children("/line") if name.startswith(job.name + "-")]
        return "/line/" + own[0] if own else zk.create("/line/" + job.name + "-", ephemeral=True, sequence=True)

    node = zk.retry(join)
    wait_for_turn(zk, node)
    for text in job.lines:
        if not zk.retry(zk.exists, node):
            return
        job.write(text, int(node[-10:]))
    zk.retry(zk.delete, node)

# %% name="zk-lock-service-mutant-ordinary-node" tags=["mutant"] property="Which kind of node vanishes" catalogue="L3"
def lock_service(zk, job):
    def join():
        own = [name for name in zk.get_children("/line") if name.startswith(job.name + "-")]
        return "/line/" + own[0] if own else zk.create("/line/" + job.name + "-", sequence=True)

    node = zk.retry(join)
    wait_for_turn(zk, node)
    for text in job.lines:
        if not zk.retry(zk.exists, node):
            return
        job.write(text, int(node[-10:]))
    try:
        zk.retry(zk.delete, node)
    except NoNodeError:
        return

# %% name="zk-lock-service-mutant-does-not-wait" tags=["mutant"] property="How does your function know"
def lock_service(zk, job):
    def join():
        own = [name for name in zk.get_children("/line") if name.startswith(job.name + "-")]
        return "/line/" + own[0] if own else zk.create("/line/" + job.name + "-", ephemeral=True, sequence=True)

    node = zk.retry(join)
    for text in job.lines:
        if not zk.retry(zk.exists, node):
            return
        job.write(text, int(node[-10:]))
    try:
        zk.retry(zk.delete, node)
    except NoNodeError:
        return

# %% name="zk-lock-service-requests" tags=["check"] points=3 title="Requests and replies get lost"
import dslab
dslab.judge_lock_service("zk-lock-service", lock_service, "create", "delete")

# %% name="zk-lock-service-leader" tags=["check"] points=2 title="The leader crashes"
import dslab
dslab.judge_lock_service("zk-lock-service", lock_service, "leader")

# %% name="zk-lock-service-session" tags=["check"] points=2 title="The owner's session ends"
import dslab
dslab.judge_lock_service("zk-lock-service", lock_service, "session")

# %% name="zk-lock-service-pause" tags=["check"] points=2 title="The leader crashes while the owner is paused"
import dslab
dslab.judge_lock_service("zk-lock-service", lock_service, "both")

# %% name="zk-lock-service-hidden" tags=["hidden"] points=1 title="The owner is paused at another line"
import dslab
dslab.judge_lock_service("zk-lock-service", lock_service, "pause", clients=4)

# %% [markdown] name="ensemble-own-task" tags=["play"]
# TEXT

# %% name="ensemble-own" tags=["play"]
chart = play_with(lock_service)
chart

# %% [markdown] name="ensemble-reading" tags=["reading"]
# ### Reading
#
# TEXT
