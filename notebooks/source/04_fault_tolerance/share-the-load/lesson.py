# %% [markdown] name="balance-why" tags=["why"]
# ## Load balancing: one server is slow
#
# A large website runs on many servers. Every request first reaches a *load balancer*, a program that forwards it to one
# of them.
#
# In May 2020, nobody could connect to the Slack chat service for 48 minutes. Some of its servers had been shut down,
# but the load balancers kept sending users to them.
#
# You will break a model of a load balancer and then configure a real one, HAProxy.

# %% name="balance-setup"
from dslab import Lab, Prediction, at, show_without
from dslab.lessons.balancing import TAKING_TURNS, compare_rules, try_out
from dslab.protocols import balancing

# %% [markdown] name="balance-play-task" tags=["predict"]
# ### Take servers away
#
# In this model, the balancer b1 forwards ten requests per second to its servers in turn. Each request takes 180 ms.
#
# A load balancer can periodically ask each server whether it is still working; this is called a *health check*. A
# server that fails several checks in a row is "marked down" and receives no new requests.
#
# 1. Click s2 and choose *Restart*. When does b1 use it again?
# 2. Click s1 and choose *Pause*. Are its requests lost?
# 3. Click s3 and choose *Cut off*. Can s2 keep up alone?
# 4. Click s2 and choose *Crash*. What happens to its queue?
# 5. Press *Heal*. Click s1 and choose *Resume*. When does b1 use s1 and s3 again?

# %% name="balance-play" tags=["predict"] done=["did('restart', 's2') and not 's2' in b1.used then 's2' in b1.used", "did('pause', 's1') then not 's1' in b1.used", "did('partition') and side('s3') == ['s3'] then b1.used == ['s2'] and s2.load >= 8", "b1.used == ['s2'] then did('crash', 's2') then not 's2' in b1.used then wait 100", "not 's1' in b1.used and not 's3' in b1.used and had('partition') then had('heal') and had('resume', 's1') and 's1' in b1.used and 's3' in b1.used"] fold=true targets=["s2", "s1", "s3", "s2", "*Heal*; s1"]
Lab(balancing.website.cluster(), schedule=[at(750, "crash", node="s2")], start=790, tab="Queues",
    predict=Prediction(**balancing.questions.AFTER_A_CRASH), title="A model of a load balancer")

# %% [markdown] name="balance-play-answer" tags=["predict"]
# <details><summary>What happened?</summary>
#
# 1. b1 waits until s2 has passed two checks in a row.
# 2. No, they wait until s1 resumes.
# 3. No, s2 completes fewer than six requests per second, yet it still passes its checks.
# 4. The queue is lost. With no servers left, b1 then refuses all requests.
# 5. As in step 1, each of them must first pass two checks in a row.
#
# </details>

# %% [markdown] name="balance-predict-task" tags=["play"]
# ### One server is slow
#
# Under the *round robin* rule, written `roundrobin`, the servers take turns.
#
# The cell starts HAProxy and three servers on your computer. If HAProxy is not installed, a simpler balancer takes its
# place. For four seconds, 90 clients arrive per second, each with one request. Each server handles one request at a
# time: s1 and s2 take 10 ms per request, but s3 takes 50 ms.
#
# ![](servers.svg)
#
# In the chart, small dots are requests in transit, large dots are waiting requests, and a ring marks a busy server. The
# bars at the bottom show how long the replies took. The time within which 99% of them arrived is called *p99*;
# likewise, half arrived within p50.
#
# Watch the queue at s3, which receives 30 requests per second but can complete only 20.

# %% name="balance-predict" tags=["play"] fold="Chart: One slow server"
try_out(TAKING_TURNS, slow="s3")

# %% [markdown] name="balance-rules-task" tags=["experiment"]
# ### Compare three rules
#
# HAProxy also offers other rules. The `leastconn` rule picks the server with the fewest unfinished requests, while
# `random(2)` samples two servers at random and picks the less busy one. The advantage of this over a single random pick
# is called the *power of two choices*.
#
# The next cell repeats the run with each rule. Which column is more useful for choosing a rule, p50 or p99?

# %% name="balance-rules" tags=["experiment"]
compare_rules()

# %% [markdown] name="balance-break-task" tags=["play"]
# <details><summary>Answer</summary>
#
# p99 is more useful. Most clients reach a fast server, so p50 is low under every rule, whereas p99 reveals the long
# queue that `roundrobin` builds up at s3. The other rules send fewer requests to s3 while it is busy.
#
# </details>
# The time taken by the slowest requests, as measured by p99 for example, is called *tail latency*.
#
# ### Health checks in HAProxy
#
# Unlike our model, HAProxy opens connections. If a server's process has crashed, the operating system refuses them,
# whereas if it is paused, the connection succeeds but no reply arrives. Our clients retry once after an error or after
# two seconds without a reply.
#
# ![](health.svg)
#
# Before an update, a server can deliberately fail its health checks while it finishes its remaining requests. Such a
# server is said to be *draining*.

# %% [markdown] name="balance-requests-statement" tags=["exercise"]
# ### Exercise: balance the requests (20 minutes)
#
# Change the configuration so that it handles each of these problems, whichever of the three servers is affected:
#
# - **A server crashes.** No client that arrives after the crash has to retry.
# - **A server is paused.** HAProxy marks it down within two seconds, after which the other servers answer all new
#   requests.
# - **A server is draining.** Only its `/health` page returns an error. HAProxy marks it down within two seconds.
# - **A server is five times slower.** All three servers receive requests, and 99% of clients get a reply within a
#   second.
#
# Add your lines to the `backend` section, above the `server` lines, whose addresses are filled in for you. Replace
# `RULE`, `/page` and the numbers, but don't set any time below 100 ms. Keep a `balance` line, since the default depends
# on the HAProxy version.
#
# | line | what HAProxy does |
# |---|---|
# | `balance RULE` | Chooses servers according to this rule. |
# | `option redispatch` | Tries another server if it can't connect to the chosen one. |
# | `default-server check inter 2s fall 3` | Checks that each server accepts connections. |
# | `option httpchk GET /page` | Also requests this page in each check. |
#
# The time after `inter` is the interval between health checks. It also serves as each check's timeout, unless a
# `timeout check` line sets a different one. The number after `fall` specifies how many consecutive checks must fail.
#
# Our servers answer a health check at once, ahead of their queue. On many real servers the check waits in line, so with
# times as short as these, HAProxy can mark a busy server down and overload the others. As in
# [part 4.1](04-fault-tolerance.ipynb#dead-or-slow), a timeout cannot distinguish a slow server from a dead one.

# %% name="balance-requests-exercise" tags=["exercise"] points=10 service="haproxy" learned="A load balancer needs a different remedy for a crashed, a paused, a draining and a slow server."
configuration = """
defaults
    mode http
    timeout connect 500ms
    timeout client 10s
    timeout server 2s

frontend shop
    bind "$SHOP"
    default_backend servers

backend servers
    ### BEGIN SOLUTION
    balance leastconn
    option redispatch
    option httpchk GET /health
    default-server check inter 300ms fall 2
    ### STUB balance roundrobin
    ### END SOLUTION
    server s1 "$S1"
    server s2 "$S2"
    server s3 "$S3"
"""

# %% [markdown] name="balance-requests-hints" tags=["hints"]
# 1. Take one problem at a time and ask how HAProxy could detect it. Here, a crashed server refuses connections, whereas
#    a paused one still accepts them but never replies. A draining server looks healthy on every page but one. For the
#    slow server, look again at p99 for the three rules you compared.
# 2. Health checks take a while to detect a crash, so in the meantime a refused connection must be redirected to another
#    server. The checks must request the page that reveals draining. On a paused server, each failed check costs an
#    interval plus a timeout, and the total must fit comfortably within two seconds. The slow server passes its checks,
#    so the rule must consider how busy each server is.

# %% name="balance-requests-mutant-no-redispatch" tags=["mutant"] property="tries s1 again"
configuration = """
defaults
    mode http
    timeout connect 500ms
    timeout client 10s
    timeout server 2s

frontend shop
    bind "$SHOP"
    default_backend servers

backend servers
    balance leastconn
    option httpchk GET /health
    default-server check inter 300ms fall 2
    server s1 "$S1"
    server s2 "$S2"
    server s3 "$S3"
"""

# %% name="balance-requests-mutant-takes-turns" tags=["mutant"] property="Which rule would send fewer" catalogue="T13"
configuration = """
defaults
    mode http
    timeout connect 500ms
    timeout client 10s
    timeout server 2s

frontend shop
    bind "$SHOP"
    default_backend servers

backend servers
    balance roundrobin
    option redispatch
    option httpchk GET /health
    default-server check inter 300ms fall 2
    server s1 "$S1"
    server s2 "$S2"
    server s3 "$S3"
"""

# %% name="balance-requests-mutant-no-check" tags=["mutant"] property="never checks s2"
configuration = """
defaults
    mode http
    timeout connect 500ms
    timeout client 10s
    timeout server 2s

frontend shop
    bind "$SHOP"
    default_backend servers

backend servers
    balance leastconn
    option redispatch
    server s1 "$S1"
    server s2 "$S2"
    server s3 "$S3"
"""

# %% name="balance-requests-mutant-only-connects" tags=["mutant"] property="only checks that s2 accepts"
configuration = """
defaults
    mode http
    timeout connect 500ms
    timeout client 10s
    timeout server 2s

frontend shop
    bind "$SHOP"
    default_backend servers

backend servers
    balance leastconn
    option redispatch
    default-server check inter 300ms fall 2
    server s1 "$S1"
    server s2 "$S2"
    server s3 "$S3"
"""

# %% name="balance-requests-mutant-usual-times" tags=["mutant"] property="still uses s2"
configuration = """
defaults
    mode http
    timeout connect 500ms
    timeout client 10s
    timeout server 2s

frontend shop
    bind "$SHOP"
    default_backend servers

backend servers
    balance leastconn
    option redispatch
    option httpchk GET /health
    default-server check
    server s1 "$S1"
    server s2 "$S2"
    server s3 "$S3"
"""

# %% name="balance-requests-mutant-too-late" tags=["mutant"] property="still uses s2"
configuration = """
defaults
    mode http
    timeout connect 500ms
    timeout client 10s
    timeout server 2s

frontend shop
    bind "$SHOP"
    default_backend servers

backend servers
    balance leastconn
    option redispatch
    option httpchk GET /health
    default-server check inter 500ms fall 3
    server s1 "$S1"
    server s2 "$S2"
    server s3 "$S3"
"""

# %% name="balance-requests-mutant-front-page" tags=["mutant"] property="On which page"
configuration = """
defaults
    mode http
    timeout connect 500ms
    timeout client 10s
    timeout server 2s

frontend shop
    bind "$SHOP"
    default_backend servers

backend servers
    balance leastconn
    option redispatch
    option httpchk GET /
    default-server check inter 300ms fall 2
    server s1 "$S1"
    server s2 "$S2"
    server s3 "$S3"
"""

# %% name="balance-requests-mutant-wrong-page" tags=["mutant"] property="At which path"
configuration = """
defaults
    mode http
    timeout connect 500ms
    timeout client 10s
    timeout server 2s

frontend shop
    bind "$SHOP"
    default_backend servers

backend servers
    balance leastconn
    option redispatch
    option httpchk GET /page
    default-server check inter 300ms fall 2
    server s1 "$S1"
    server s2 "$S2"
    server s3 "$S3"
"""

# %% name="balance-requests-mutant-by-source" tags=["mutant"] property="without any request"
configuration = """
defaults
    mode http
    timeout connect 500ms
    timeout client 10s
    timeout server 2s

frontend shop
    bind "$SHOP"
    default_backend servers

backend servers
    balance source
    option redispatch
    option httpchk GET /health
    default-server check inter 300ms fall 2
    server s1 "$S1"
    server s2 "$S2"
    server s3 "$S3"
"""

# %% name="balance-requests-mutant-one-server" tags=["mutant"] property="knows only s1"
configuration = """
defaults
    mode http
    timeout connect 500ms
    timeout client 10s
    timeout server 2s

frontend shop
    bind "$SHOP"
    default_backend servers

backend servers
    balance leastconn
    option redispatch
    option httpchk GET /health
    default-server check inter 300ms fall 2
    server s1 "$S1"
"""

# %% name="balance-requests-mutant-answers-itself" tags=["mutant"] property="no server has sent"
configuration = """
defaults
    mode http
    timeout connect 500ms
    timeout client 10s
    timeout server 2s

frontend shop
    bind "$SHOP"
    default_backend servers

backend servers
    balance leastconn
    option redispatch
    option httpchk GET /health
    http-request return status 200
    default-server check inter 300ms fall 2
    server s1 "$S1"
    server s2 "$S2"
    server s3 "$S3"
"""

# %% name="balance-requests-mutant-misspelt" tags=["mutant"] property="`options httpchk GET /health`"
configuration = """
defaults
    mode http
    timeout connect 500ms
    timeout client 10s
    timeout server 2s

frontend shop
    bind "$SHOP"
    default_backend servers

backend servers
    balance leastconn
    option redispatch
    options httpchk GET /health
    default-server check inter 300ms fall 2
    server s1 "$S1"
    server s2 "$S2"
    server s3 "$S3"
"""

# %% name="balance-requests-crash" tags=["check"] points=2 title="No new client notices a crashed server"
import dslab

dslab.judge_balancer("balance-requests", configuration, "crash", "s1")

# %% name="balance-requests-pause" tags=["check"] points=3 title="A paused server is noticed in time"
import dslab

dslab.judge_balancer("balance-requests", configuration, "pause", "s2")

# %% name="balance-requests-drain" tags=["check"] points=2 title="A draining server gets no more requests"
import dslab

dslab.judge_balancer("balance-requests", configuration, "drain", "s3")

# %% name="balance-requests-slow" tags=["check"] points=2 title="Clients don't wait long for a slow server"
import dslab

dslab.judge_balancer("balance-requests", configuration, "slow", "s3")

# %% name="balance-requests-hidden" tags=["hidden"] points=1 title="The same holds when another server is slow"
import dslab

dslab.judge_balancer("balance-requests", configuration, "slow", "s1")
dslab.judge_balancer("balance-requests", configuration, "slow", "s2")

# %% [markdown] name="balance-own-task" tags=["play"]
# ### Your configuration at work
#
# Watch HAProxy mark s2 down in the next chart. A few clients still have to retry, because they were sent to s2 before
# it was marked down.
#
# Then replace `pause="s2"` with `drain="s3"`, `slow="s3"` or `crash="s1"`.

# %% name="balance-own" tags=["play"]
try_out(configuration, pause="s2")

# %% [markdown] name="balance-take-away-task" tags=["explain"]
# ### Take your configuration with you
#
# This step is optional. Run the checks, and then the next cell. It saves your configuration and a small web server, and
# prints the commands that start three servers and HAProxy. Reload `http://127.0.0.1:8000` in your browser to see which
# server answers. Then stop one server with Ctrl-C and reload again. On Windows, HAProxy needs the Windows Subsystem for
# Linux.

# %% name="balance-take-away" tags=["explain", "skip-writes-files"]
# %%take_away balance-requests shop/server.py haproxy.cfg=configuration needs=haproxy
"""One of the shop's web servers. HAProxy reads its addresses from variables, and -db keeps it in the foreground.

$ python server.py 8001
$ python server.py 8002
$ python server.py 8003
$ env SHOP=127.0.0.1:8000 S1=127.0.0.1:8001 S2=127.0.0.1:8002 S3=127.0.0.1:8003 haproxy -db -f haproxy.cfg
"""
import argparse

import flask

parser = argparse.ArgumentParser()
parser.add_argument("port", type=int)
parser.add_argument("--host", default="127.0.0.1")
args = parser.parse_args()
if not 0 <= args.port <= 65535:
    parser.error("the port must be between 0 and 65535")
app = flask.Flask("shop")


@app.get("/")
def home():
    return f"Served by port {args.port}"


@app.get("/health")
def health():
    return "ok"


app.run(args.host, args.port, threaded=False)  # one request at a time, so here a health check waits in line

# %% [markdown] name="balance-summary" tags=["reflect"]
# ### In short
#
# Round robin gives every server an equal share of the requests. If that share exceeds the slowest server's capacity,
# its queue grows for as long as requests keep arriving and none is dropped. This happens even if the other servers are
# mostly idle, and it shows up in the tail latency. A rule that counts unfinished requests sends less work to a slow
# server. Health checks solve a different problem: they take a failed server out of rotation, but only after a delay.

# %% [markdown] name="balance-notes" tags=["notes"]
# ### Notes: when taking turns fails

# %% [markdown] name="balance-notes-model" tags=["notes"]
# #### System model
#
# A single load balancer forwards requests to $n$ servers. Each server has its own queue, which is empty at time 0, and
# handles the oldest request first. Nothing crashes, every message arrives after the same delay, and nobody retries.
#
# The theorem counts discrete requests in a single run. It depends only on their long-run rate, so it holds whether they
# arrive evenly or in bursts. One later formula requires a probabilistic model, which we introduce there.
#
# #### Definitions
#
# - A *load balancer* receives the requests for a service and forwards each to one of the service's servers.
# - *Round robin* is the rule that assigns requests to the servers in turn, regardless of how busy they are.
# - The *power of two choices* is the advantage gained by picking the less busy of two random servers rather than a
#   single random server.
# - A *health check* is a request that a load balancer sends periodically to find out whether a server should be given
#   work.
# - A server is *draining* when it is finishing its remaining requests but should receive no new ones.
# - The *utilisation* of a server is the fraction of time that it is busy. If the server keeps up, this equals its
#   request rate times the mean time it spends working on a request.
# - *Tail latency* is the time taken by the slowest requests. It is expressed as a percentile: *p99* is the shortest
#   time within which 99% of requests are answered.
# - A *stable system* keeps up with its requests: both the number of requests in the system and the time they spend
#   there have finite long-run averages.
# - *Little's law* states that the long-run averages of a stable system satisfy $L = \lambda W$. Here $L$ is the mean
#   number of requests in the system, and $W$ the mean time that a request spends there. The arrival rate $\lambda$
#   counts only admitted requests.
# - A load test is a *closed loop* if it waits for replies before sending more requests.
# - *Coordinated omission* is the measurement error that arises when a test sends fewer requests while a service is
#   slow, and so records too few long waits.
#
# #### The balancer's rules
#
# For each server s, the balancer counts the unfinished requests in `open[s]`. Suppose that the counts for s1, s2 and s3
# are 0, 1 and 8, and that it is s3's turn. Round robin ignores the counts and picks s3, whereas least connections picks
# s1. The two-choices rule picks s1 or s2, because s3 is busier than either.
#
# ```text
# on a request, among the servers that are not marked down:
#     round robin:       s := the next server in turn
#     least connections: s := a server with the lowest open[s]
#     two choices:       s := of two random servers, one with lower open[s]
#     open[s] := open[s] + 1; forward the request to s
# when a request at s ends:
#     open[s] := open[s] - 1
# ```

# %% [markdown] name="balance-notes-assumptions" tags=["notes"]
# #### Assumptions
#
# Let $a(t)$ be the total number of requests that have reached the servers by time $t$. Fix one server, which we call
# the slow server, and let $q(t)$ be the number of requests it holds, including the one it is working on.
#
# - **A1.** The balancer forwards each request immediately, using round robin over all $n$ servers.
# - **A2.** The slow server handles one request at a time and takes at least $1/\mu$ seconds for each.
# - **A3.** A request leaves a server only once it has been completed. No request is refused, cancelled or moved.
# - **A4.** Requests keep arriving at a long-run rate of $\lambda$, however long the replies take. That is, $a(t)/t$
#   tends to $\lambda$.

# %% [markdown] name="balance-notes-theorem" tags=["notes"]
# #### The theorem
#
# **Theorem 4.4.1 (The queue grows).** Under A1 to A4, round robin is not stable if $\lambda/n > \mu$. In the long run,
# the slow server's queue grows by at least $\lambda/n - \mu$ requests per second.
#
# The idea is to compare the number of requests that the slow server receives with the number it can complete. The rest
# must be in its queue.
#
# **Proof.** Consider any time $t$.
#
# 1. The slow server has received at least $a(t)/n - 1$ requests, because it gets one in every round of $n$ (A1). We
#    subtract 1 since the last round may be incomplete.
# 2. It has completed at most $\mu t$ requests, because each takes at least $1/\mu$ seconds (A2).
# 3. It still holds all the others, because no request leaves unfinished (A3).
# 4. By steps 1 to 3, $q(t) \ge a(t)/n - 1 - \mu t$.
# 5. As $t$ grows, $a(t)/t$ tends to $\lambda$ (A4).
# 6. The bound in step 4, divided by $t$, therefore tends to $\lambda/n - \mu > 0$. Hence $q(t)$ grows at least at this
#    rate and has no finite average. ∎
#
# ![](queue.svg)
#
# The speed of the other servers is irrelevant, because round robin gives a fast server no extra requests. In the
# lesson, the three servers together could handle 220 requests per second, and only 90 arrive. But s3 receives 30 and
# can handle only 20, so its queue grows by 10 per second, and each new request there waits behind the whole queue.
# Since a third of the requests (far more than 1%) go to s3, p99 grows without bound.

# %% [markdown] name="balance-problem-rates" tags=["problem"]
# **Problem 1 (5 marks).** Three servers take exactly 10, 20 and 40 ms per request. Round robin distributes 120 evenly
# spaced requests per second among them. Find the utilisation of each server. If a request reaches the slowest server
# after 10 seconds, roughly how long does it wait? Above what rate does the theorem apply? How should the requests be
# divided to make the utilisations equal?
#
# <details><summary>Solution and marks</summary>
#
# - Each server receives 40 requests per second, so the first two have utilisations of 40% and 80%. **(1)**
# - The third can handle only 25 per second. It is always busy, and its queue grows by 15 per second. **(1)**
# - After 10 seconds it holds about 150 requests, so a new one waits about $150/25 = 6$ seconds. **(1)**
# - The theorem applies above $3 \cdot 25 = 75$ requests per second. **(1)**
# - The shares must be proportional to the speeds, 4 : 2 : 1, or about 69, 34 and 17 requests per second. Each
#   utilisation is then $120/175 \approx 69\%$. **(1)**
#
# </details>

# %% name="balance-problem-rates-key" tags=["key"]
from dslab.problems import Problem, Value

Problem(
    utilisations=Value("a list of the three, in per cent, fastest server first", [40, 80, 100],
                       "How many requests does each server receive per second, and how long does each take?",
                       [([40, 80, 160], "Can a server be busy for more than all of the time?"),
                        ([0.4, 0.8, 1], "Which unit does the comment ask for?")]),
    wait=Value("the wait, to the nearest second", 6, "How long is the queue by then, and how fast is it served?",
               [(150, "How long does the server need for that many requests?"),
                (16, "How many requests has the server completed in those 10 seconds?")], within=0.5),
    rate=Value("the total requests per second above which the theorem applies", 75,
               "At what total rate does the slowest server receive just what it can handle?",
               [(25, "What share of all requests does the slowest server receive?"),
                (175, "Does round robin let the fast servers take over the slow one's share?")]),
    shares=Value("a list of each server's requests per second, rounded, for equal utilisations", [69, 34, 17],
                 "How many requests can each server handle per second, and how do these speeds compare?",
                 [([4, 2, 1], "What do these proportions make of 120 requests per second?")], within=0.9),
)

# %% [markdown] name="balance-notes-little" tags=["notes"]
# #### Little's law
#
# **Sketch.** Consider an interval of length $t$ that begins and ends with an empty system, and during which $m$
# requests are admitted. Plot the number of requests in the system against time. The area under this curve is $Lt$,
# because $L$ is its average height. But each request raises the curve by 1 for as long as it stays in the system, so
# the area is also $mW$. Hence $L = (m/t)\,W = \lambda W$.
#
# ![](area.svg)
#
# We do not prove the extension to long-run averages. The law holds for any order of service and assumes no particular
# distribution. For example, if a stable system admits 90 requests per second and each stays for 0.1 s, it holds 9 on
# average.

# %% [markdown] name="balance-notes-without" tags=["notes"]
# #### Drop an assumption
#
# These runs use the lesson's servers and 90 evenly spaced requests per second. Since they last one second, they only
# illustrate the long-run behaviour. The theorem predicts trouble, so each row shows a way to keep s3's queue short.
#
# | without | what happens | first false line |
# |---|---|---|
# | A1 | The balancer picks the server with the fewest unfinished requests, so s3 gets less than a third. | step 1 |
# | A2 | s3 becomes twice as fast and can handle 40 requests per second. | step 2 |
# | A3 | s3 refuses new requests while it holds five. Its queue stays short, but some clients get an error. | step 3 |
# | A4 | The users send nothing while five requests are outstanding, so their rate falls below 90 per second. | step 5 |

# %% name="balance-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "A4",
    "Without A4, the users hold back their 90 requests per second whenever five are unanswered. The "
    "balancer still uses round robin, yet the queue at the slow server s3 stays short.",
    Line("step 1", "s3 has received at least a third of the requests, minus one.", "true",
         "There are fewer requests, but s3 still gets one in every round."),
    Line("step 3", "s3 holds every request that it has received but not completed.", "true",
         "The users hold requests back before sending them. Nothing that reaches s3 is refused."),
    Line("step 4", "s3's queue is at least its share minus what it can have completed.", "true",
         "The bound follows from steps 1 to 3, none of which uses A4. It just no longer grows."),
    Line("step 5", "Requests reach the servers at a long-run rate of 90 per second.", "first",
         "Waiting for s3 slows the users down until s3 can keep up. Switch off A4 in the lab below to see this."),
)

# %% [markdown] name="balance-without-task" tags=["notes"]
# The next lab simulates these runs with b1 as the balancer, and shows under each server how many requests it holds.
# Switch off an assumption, press play, and watch the first false line turn red. Switch it back on to see every line
# hold and s3's queue grow.

# %% name="balance-without" tags=["notes"] fold="Lab: Drop an assumption"
show_without(balancing.theory.PROOF, "A1")

# %% [markdown] name="balance-notes-limits" tags=["notes"]
# #### What the theorem does not say
#
# The theorem does not say that waits are short if every server keeps up. Requests that happen to arrive close together
# still have to wait for one another. To compute these waits, we need a probabilistic model.
#
# In the simplest such model, called M/M/1, a single server receives requests at independent random times (a Poisson
# process). The service times (the times it spends working on them) are independent and exponentially distributed. We
# quote the result without proof: at utilisation $\rho < 1$, a request stays for $1/(1 - \rho)$ times the mean service
# time, on average. With a mean service time of 10 ms, that is 20 ms at 50% utilisation and 100 ms at 90%.
#
# ![](busy.svg)
#
# Nor does the theorem show that any other rule works. Least connections, for example, needs up-to-date counts. If they
# are stale, the balancer keeps sending requests to a server that only appears to be the least busy.
#
# #### In real systems
#
# HAProxy and nginx let you assign each server a weight, so that a fast server gets more turns. With weights
# proportional to the speeds in the lesson, s3 would receive about 8 of the 90 requests per second and would keep up.
# Fixed weights do not help, however, when a server slows down unexpectedly. Envoy can pick the less busy of two random
# servers, which requires no knowledge of their speeds. Real queues also have limits and timeouts, so overload leads to
# errors rather than an ever-growing queue.
#
# A large site has several balancers, so clients must be spread across these too. Before connecting, a client looks up
# the site's address in the Domain Name System (DNS). In *DNS load balancing*, the answer lists several addresses or
# varies from client to client. For example, it can point to a data centre near the client.
#
# This provides only coarse control, because answers are cached, and one cached answer may serve thousands of clients.
# Each answer carries a *time to live* (TTL), which states how long it may be kept. Since the site cannot flush those
# caches, clients may still be given a failed address after it has been removed, until the TTL expires (or longer, if a
# cache ignores the TTL).
#
# A closed-loop load test sends fewer requests when replies are slow, so it violates A4. Suppose that a server pauses
# for a second. A test with one outstanding request records a single slow reply, although 90 real users might have
# arrived and waited. This coordinated omission can hide an overload and make the reported p99 too low.

# %% [markdown] name="balance-problem-errors" tags=["problem"]
# **Problem 2 (4 marks).** Three servers each take 50 ms per request, and 36 requests per second arrive at random times.
# The balancer picks a server with the fewest unfinished requests, and its health checks do nothing but open a
# connection. Now s3 loses its database and answers every request with an error after 1 ms. The team expects a third of
# the requests to fail and relies on an alarm for slow replies. Judge both points and propose a fix.
#
# <details><summary>Solution and marks</summary>
#
# - s3 responds immediately, so it almost always has the fewest unfinished requests. It also passes its health
#   checks. **(1)**
# - It therefore receives more than a third of the requests. No figure is required, but with random tie-breaking about
#   half fail. **(1)**
# - Because the errors come back quickly, the mean response time falls and the alarm stays silent. **(1)**
# - The balancer must detect errors, for example by counting failed replies or by using a health check that depends on
#   the database. **(1)**
#
# Such a check carries a risk: if all servers share that database and it fails, they are all marked down.
#
# </details>

# %% name="balance-problem-errors-key" tags=["key"]
from dslab.problems import Choice, Problem, Value

Problem(
    failing=Choice("the share that fails, compared with a third", "higher", {
        "lower": "What would tell the balancer to avoid s3?",
        "the same": "How many unfinished requests does s3 usually hold, compared with the others?"}),
    stays_silent=Value("whether the alarm stays silent: True or False", True,
                       "How long does a client wait for an error?"),
    fix=Choice("the fix", "Mark a server down after several error replies.", {
        "Run the same health checks ten times as often.": "Does s3 still accept connections?",
        "Pick the less busy of two random servers instead.": "Which server wins when s3 is one of the two?",
        "Mark a server down once its replies take longer than usual.": "How long do s3's replies take?"}),
    opposites={"stays_silent": "alarm"},
)

# %% [markdown] name="balance-problem-fewest" tags=["problem"]
# #### More problems
#
# **Problem 3 (4 marks).** A balancer knows exactly how many unfinished requests each server holds. It always picks a
# server with the fewest, and messages take no time. All queues start empty, and s1 never holds more than $m$ requests.
# Prove that no server ever holds more than $m + 1$, even if it is paused forever. Does every request then get a reply?
#
# <details><summary>Solution and marks</summary>
#
# - Use induction on the events. Initially every count is 0, and completing a request only lowers a count. **(1)**
# - A server is picked only if it holds no more requests than s1, which holds at most $m$. **(1)**
# - With the new request it holds at most $m + 1$, and no other count changes. **(1)**
# - Not always. A paused server may receive up to $m + 1$ requests, which are never answered. **(1)**
#
# </details>

# %% [markdown] name="balance-problem-little" tags=["problem", "solution"]
# **Problem 4 (5 marks): Response times.** A stable service is offered 200 requests per second and immediately refuses a
# quarter of them. On average, it holds 30 requests.
#
# (a) State Little's law and its conditions.
#
# (b) How long does an admitted request stay on average?
#
# (c) Show that the service's p99 can still be above five seconds.
#
# (d) A page needs replies from 50 such services, each of which independently exceeds its p99 with probability 1%. How
# often does the page have to wait for such a slow reply?
#
# <details><summary>Solution and marks</summary>
#
# - (a) $L = \lambda W$: the mean number of requests in the system equals their arrival rate times their mean
#   stay. **(1)**
# - (a) These are long-run averages of a stable system, and $\lambda$ counts only admitted requests. **(1)**
# - (b) $\lambda = 150$ per second, so $W = 30/150 = 0.2$ s. **(1)**
# - (c) The law determines only the mean. For example, 98% of requests may take 0.05 s and 2% may take 7.55 s. **(1)**
# - (d) The page waits with probability $1 - 0.99^{50} \approx 39\%$. **(1)**
#
# In (c), accept any distribution that has the mean from (b) and puts more than 1% of requests above five seconds. In
# (d), the correct formula is enough.
#
# </details>

# %% [markdown] name="balance-next" tags=["reading"]
# ### Reading
#
# - HAProxy, "Configuration Manual". The `balance` entry lists all the rules.
# - Dean and Barroso, "The Tail at Scale" (2013), explains why tail latency matters.
# - Beyer and others, "Site Reliability Engineering" (2016), chapter 19, explains DNS load balancing.
# - Little, "A Proof for the Queuing Formula: L = λW" (1961).
# - [Slack's report](https://slack.engineering/a-terrible-horrible-no-good-very-bad-day-at-slack-dfe05b485f82).
# - In the [balancing](workshops/balancing.ipynb) workshop, you can write your own rules.
