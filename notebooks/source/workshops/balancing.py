# %% [markdown] name="balancing-title" tags=["why"]
# # Workshop: balancing
#
# A load balancer forwards each request to one of several servers. In
# [part 4.4](../04-fault-tolerance.ipynb#share-the-load), you chose one of HAProxy's rules for doing this, and here you
# will write such rules yourself. Each part takes about 35 minutes.
#
# 1. [The power of two choices](#old-news): several balancers choose servers based on out-of-date information.
# 2. [Bounded loads](#one-popular-video): many users want the same video at the same time.
# 3. [Deep health checks](#checks-that-ask-for-more): the servers are still running, but their database is not.

# %% name="balancing-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("balancing")

# %% [markdown] name="news-why" tags=["why"]
# <a id="old-news"></a><a id="Old-news"></a>
# ## The power of two choices: old news
#
# Heroku runs web applications for other companies. For years, its customers reported that some requests were slow for
# no apparent reason. In February 2013, Heroku admitted that its own load balancing was one of the causes: waiting times
# had grown as it added more load balancers.
#
# In this part you will write a rule that works when several balancers share the same servers. The next cell defines two
# simple rules to start from.

# %% name="news-setup"
from dslab import Prediction, show_policies
from dslab.protocols.balancing import questions, scenes, theory

def least_loaded(loads, order):
    return min(order, key=loads.get)

def at_random(loads, order):
    return order[0]

# %% [markdown] name="news-predict-task" tags=["predict"]
# ### Four balancers
#
# Four load balancers send a total of 30 requests a second to eight servers. A server handles one request at a time,
# taking 200 ms on average, and its *load* is the number of requests it has not yet finished. Because a balancer can't
# see what the other balancers send, each server reports its load once a second.
#
# For each request, a balancer chooses a server by calling a function known as a *policy*, which takes two arguments:
#
# - `loads` holds each server's latest report, such as `{"s1": 3, "s2": 0, ...}`. It changes only when a report arrives.
# - `order` is a list of all the servers' names. The balancer shuffles it for each request.
#
# This means that `least_loaded` picks the server that reported the lowest load, whereas `at_random` picks a random
# server.
#
# The next cell runs two policies, A and B, on the same requests. In the chart, LB is a balancer, and each large dot is
# a waiting request. The bars at the bottom show response times: half of the replies arrived within p50, and 99% within
# p99. Once the last request has been sent, the headline shows the mean response time for the whole run.

# %% name="news-predict" tags=["predict"] fold="Chart: Old reports"
show_policies(scenes.OLD_REPORTS, least_loaded, at_random, predict=Prediction(**questions.SHORTER_WAIT))

# %% [markdown] name="news-break-task" tags=["play"]
# ### Break it
#
# When the run has ended, move *Report every* to 200 ms. Then move it to the right, one step at a time, and compare the
# mean times. At which step does the winner change?
#
# <details><summary>Answer</summary>
#
# It changes at 600 ms. With shorter intervals, `least_loaded` is faster than a random choice, but from there on it is
# slower.
#
# Suppose that only s2 reports a load of 0. All four balancers then send every request to s2, whose queue grows without
# their knowledge until the next report. When all the balancers choose the same server like this, the effect is called
# *herding*.
#
# </details>

# %% [markdown] name="pick-a-server-statement" tags=["exercise"]
# ### Exercise: use old reports well (10 minutes)
#
# Write a policy `pick` that beats both `least_loaded`, which compares all eight servers, and `at_random`, which
# compares none.
#
# Return one name from `order`. The list is already shuffled, so don't use the `random` module. One line is enough.
#
# The check performs two runs, each with one report per second:
#
# - All servers are equally fast. The mean response time must be at most 800 ms.
# - One server, which may be any of them, is five times slower. The mean response time must be at most 1,300 ms.

# %% name="pick-a-server-exercise" tags=["exercise"] points=4 learned="A little randomness keeps many balancers from all picking the same server."
def pick(loads, order):
    ### BEGIN SOLUTION
    return min(order[:2], key=loads.get)
    ### END SOLUTION

# %% [markdown] name="pick-a-server-hints" tags=["hints"]
# 1. Imagine 100 requests that all see the same old report. Where do they go if each compares all eight servers? How
#    often does the busiest server get one if each compares none? Look for a compromise between these extremes.
# 2. Have each request choose the least loaded of just a few random servers. Different requests then see different
#    candidates, so they don't all rush to the same server, yet they still avoid the busiest. The start of a shuffled
#    list is already a random sample. Compare the loads of these servers, but return a name.

# %% name="pick-a-server-mutant-least" tags=["mutant"] property="looked best" catalogue="T14"
def pick(loads, order):
    return min(loads, key=loads.get)

# %% name="pick-a-server-mutant-two-best" tags=["mutant"] property="looked best" catalogue="T14"
def pick(loads, order):
    return min(sorted(order, key=loads.get)[:2], key=order.index)

# %% name="pick-a-server-mutant-random" tags=["mutant"] property="about as often"
def pick(loads, order):
    return order[0]

# %% name="pick-a-server-mutant-names" tags=["mutant"] property="s8 got 0"
def pick(loads, order):
    return min(order[:2])

# %% name="pick-a-server-mutant-load" tags=["mutant"] property="must be a name"
def pick(loads, order):
    return min(loads[order[0]], loads[order[1]])

# %% name="pick-a-server-check" tags=["check"] points=3 title="Waits are short even though the reports are old"
import dslab
dslab.judge_policy("pick-a-server", pick, dslab.balancing.steps.old_reports(), minutes=10,
                   right="Your policy kept the queues short with old reports, also when one server was slow.")

# %% name="pick-a-server-hidden" tags=["hidden"] points=1 title="The same holds for other requests and another slow server"
import dslab
dslab.judge_policy("pick-a-server", pick, dslab.balancing.steps.old_reports(seed=5, slow=6))

# %% [markdown] name="news-own-task" tags=["play"]
# ### Your own policy
#
# In the next chart, B uses your policy. Compare its queues with those in A. Then move *Report every* to the right. With
# `at_random`, the mean time is always about 950 ms. How old can the reports get before your policy stops doing better?
# If all servers are equally fast, a very old report says almost nothing about their queues.

# %% name="news-own" tags=["play"] fold="Chart: Your policy"
show_policies(scenes.OLD_REPORTS, least_loaded, pick)

# %% [markdown] name="news-formula-task" tags=["experiment"]
# ### Compare with a formula
#
# Suppose that a balancer samples some servers at random (its "choices") and picks the one with the lowest load. Michael
# Mitzenmacher derived a formula for the mean response time. It assumes a very large number of identical servers, and
# loads that are always up to date. Both the intervals between requests and the work per request must be random and
# exponentially distributed.
#
# In the table, a request needs 100 ms of work on average. The servers are busy 50% or 90% of the time; this fraction is
# their *utilisation*. The last column comes from a short run of your policy on 100 servers, so it is only approximate.
# How much does each extra choice help?

# %% name="news-formula" tags=["experiment"]
print(theory.beside_the_formula(pick))

# %% [markdown] name="news-formula-answer" tags=["experiment"]
# <details><summary>Answer</summary>
#
# At 90%, a second choice cuts the time from 1,000 ms to 261 ms, whereas a third only brings it down to 203 ms. The
# large gain from the second choice is known as the *power of two choices*.
#
# To measure it over a longer run, enter the following command in a terminal. Its unit of time is one request's work, so
# 2.6 means 260 ms here. The `limit` column shows the formula's value.
#
# `python -m dslab experiment two-choices --load 0.9 --choices 1 2 3 --servers 100`
#
# </details>

# %% [markdown] name="news-summary" tags=["reflect"]
# ### In short
#
# When load reports are old, balancers that all pick the least loaded server send their requests to the same one, which
# is called *herding*. A random choice avoids herding but ignores the loads. Comparing a small random sample can beat
# both policies, and the second choice gains far more than any further one.

# %% [markdown] name="news-reading" tags=["reading"]
# ### Reading
#
# - Mitzenmacher, "The Power of Two Choices in Randomized Load Balancing" (2001).
# - Heroku, [Routing and Web Performance](https://blog.heroku.com/routing_and_web_performance_on_heroku_a_faq) (2013).

# %% [markdown] name="video-why" tags=["why"]
# <a id="one-popular-video"></a><a id="One-popular-video"></a>
# ## Bounded loads: one popular video
#
# In 2016, the Vimeo website served almost a billion requests a day for short video segments. Before a server could send
# a segment, it had to build an index of the video, so Vimeo sent all requests for a given video to the same server,
# which kept the index.
#
# Later, one of its engineers added a better policy (a rule for choosing servers) to HAProxy. In this part you will
# write that policy. The next cell defines two simpler ones.

# %% name="video-setup"
import math

from dslab import Prediction, show_policies
from dslab.protocols.balancing import policies, questions, scenes

def owner(loads, order):
    return order[0]

def least_loaded(loads, order):
    return min(order, key=loads.get)

# %% [markdown] name="video-predict-task" tags=["predict"]
# ### Each video has an owner
#
# Six servers share 160 requests a second for 120 videos. One popular video accounts for 40% of these requests.
#
# A server handles one request at a time and keeps the 30 most recently used videos in fast memory, its *cache*. A
# request for one of these takes 20 ms, while any other request is a *cache miss* and takes 80 ms.
#
# The balancer finds each video's owner by consistent hashing, as in [part 3.4](../03-storage.ipynb#placement), with 100
# virtual nodes per server. For each request, a policy receives two arguments:
#
# - `loads` holds each server's load, that is, its number of unfinished requests. It is always up to date.
# - `order` lists the servers in ring order, starting with the video's owner.
#
# In the chart, A always picks the owner, and B picks the server with the lowest load. Each large dot is a waiting
# request.

# %% name="video-predict" tags=["predict"] fold="Chart: A popular video"
show_policies(scenes.POPULAR_VIDEO, owner, least_loaded, predict=Prediction(**questions.QUEUES_ON_THE_RING))

# %% [markdown] name="video-explain" tags=["explain"]
# ### A limit for each server
#
# B keeps the loads even, but it suffers many cache misses because it sends requests for the same video to different
# servers. We can combine the two policies: use the owner unless its load would exceed a limit.
#
# Suppose that the six servers have 12 requests in total when a new one arrives. The mean load is then 13 / 6, or about
# 2.17. We allow each server 1.5 times as much, where 1.5 is called the factor. This gives 3.25, which we round up to a
# limit of 4.
#
# If the owner already has 4 or more requests, the new request moves along the ring to the first server with room. This
# is called consistent hashing with *bounded loads*.
#
# ### Break it
#
# In the next chart, B uses this policy under the name `first_with_room`. The *Popular video* slider sets that video's
# share of the requests. Move this slider and *Factor* until the mean time in B exceeds 500 ms. There are two different
# ways to do this.

# %% name="video-break" tags=["play"] fold="Chart: Bounded loads"
show_policies(scenes.BOUNDED_LOADS, owner, policies.first_with_room)

# %% [markdown] name="video-break-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# - Leave *Popular video* at 40% and set *Factor* to 6. A single server may now hold all the requests, so B behaves just
#   like A.
# - Set *Popular video* to 20% and *Factor* to 1. The owner is now often full, so many requests go to other servers. The
#   resulting cache misses create more work than the servers can handle.
#
# </details>

# %% [markdown] name="bound-the-load-statement" tags=["exercise"]
# ### Exercise: bounded loads (12 minutes)
#
# Now write the policy yourself. Return the first server in `order` that can take the new request without exceeding the
# limit.
#
# - `loads` holds each server's load, not counting the new request, such as `{"s1": 1, "s2": 3, "s3": 2}`.
# - `order` lists all the servers in ring order, starting with the owner. There are not always six.
# - `factor` is at least 1, so some server always has room.
#
# The limit is `factor` times the mean load, rounded up with `math.ceil`. Include the new request when you calculate the
# mean load.

# %% name="bound-the-load-exercise" tags=["exercise"] points=4 learned="Most requests can stay with their cache while several servers share a popular video."
def bounded(loads, order, factor):
    ### BEGIN SOLUTION
    limit = math.ceil(factor * (sum(loads.values()) + 1) / len(loads))
    return next(server for server in order if loads[server] < limit)
    ### END SOLUTION

# %% [markdown] name="bound-the-load-hints" tags=["hints"]
# 1. Suppose the loads are 2, 2 and 1 in ring order, and the factor is 1. Work out the limit on paper, including the new
#    request. Which server can take one more request and still be within the limit? What changes with a factor of 1.25?
# 2. Calculate the limit once, from all the loads, the new request and the number of servers. Then walk along `order`,
#    skipping as many full servers as necessary. A server that is exactly at the limit is already full. Take the first
#    one with room, even if a later one is less busy.

# %% name="bound-the-load-mutant-owner" tags=["mutant"] property="it is full" catalogue="S12"
def bounded(loads, order, factor):
    return order[0]

# %% name="bound-the-load-mutant-not-counted" tags=["mutant"] property="which is allowed"
def bounded(loads, order, factor):
    for server in order:
        if loads[server] < math.ceil(factor * sum(loads.values()) / len(loads)):
            return server

# %% name="bound-the-load-mutant-one-more" tags=["mutant"] property="would have 5"
def bounded(loads, order, factor):
    most = math.ceil(factor * (sum(loads.values()) + 1) / len(loads))
    return next(server for server in order if loads[server] <= most)

# %% name="bound-the-load-mutant-least" tags=["mutant"] property="go past it"
def bounded(loads, order, factor):
    most = math.ceil(factor * (sum(loads.values()) + 1) / len(loads))
    return order[0] if loads[order[0]] < most else min(order, key=loads.get)

# %% name="bound-the-load-mutant-one-step" tags=["mutant"] property="would have 7"
def bounded(loads, order, factor):
    most = math.ceil(factor * (sum(loads.values()) + 1) / len(loads))
    return order[0] if loads[order[0]] < most else order[1]

# %% name="bound-the-load-check" tags=["check"] points=3 title="A request goes to the first server with room"
import dslab
dslab.judge_calls("bound-the-load", bounded, dslab.balancing.steps.full_servers(), minutes=12,
                  right="Each request went along the ring only as far as it had to.")

# %% name="bound-the-load-hidden" tags=["hidden"] points=1 title="The same holds for loads that you have not seen"
import dslab
dslab.judge_calls("bound-the-load", bounded, dslab.balancing.steps.full_servers(seed=61))

# %% [markdown] name="video-own-task" tags=["play"]
# ### Your own balancer
#
# Now A uses `least_loaded`, and B uses your function. Compare their mean times and cache misses in the chart's
# caption. Then make the video more popular and see how B spreads its requests across several servers.

# %% name="video-own" tags=["play"] fold="Chart: Your balancer"
show_policies(scenes.BOUNDED_LOADS, least_loaded, bounded)

# %% [markdown] name="video-stored-data" tags=["explain"]
# Bounded loads also work for stored data. Suppose that you put 100,000 keys on 1,000 servers, each with one point on
# the ring. With a factor of 1.25, no server gets more than 125 keys, and on average a key passes only about 1.6 full
# servers before it finds room. To measure this, run `python -m dslab experiment bounded-loads` in a terminal.

# %% [markdown] name="video-summary" tags=["reflect"]
# ### In short
#
# Sending each request to its key's owner on a hash ring makes good use of the caches, but one popular key can overload
# that owner. With bounded loads, a request moves along the ring only when its owner has reached a limit. A high limit
# lets the loads become uneven, whereas a low one causes more cache misses.

# %% [markdown] name="video-reading" tags=["reading"]
# ### Reading
#
# - Mirrokni, Thorup and Zadimoghaddam, "Consistent Hashing with Bounded Loads" (2016).
# -
#   [Vimeo's report on its new policy](https://medium.com/vimeo-engineering-blog/improving-load-balancing-with-a-new-consistent-hashing-algorithm-9f1bd75709ed)
#   (2016).

# %% [markdown] name="health-why" tags=["why"]
# <a id="checks-that-ask-for-more"></a><a id="Checks-that-ask-for-more"></a>
# ## Deep health checks: servers without their database
#
# To save money, the company Buildkite moved to a smaller database. During a busy period in August 2016, that database
# received more work than it could handle, and for about five hours nobody could log in.
#
# A load balancer uses health checks to ask each server regularly whether it is still working. Buildkite's health checks
# also used the database. In this part you will decide what a balancer does when such checks fail.

# %% name="health-setup"
import dslab
from dslab import Prediction, show_policies
from dslab.protocols.balancing import questions, scenes

def shallow(checks):
    return [server for server in checks if checks[server] != "silent"]

def deep(checks):
    return [server for server in checks if checks[server] == "passed"]

# %% [markdown] name="health-predict-task" tags=["predict"]
# ### Two kinds of health check
#
# A shop with six servers and one database receives 60 requests a second. About four in five are for a page, which every
# server holds in memory. The rest are orders, which need the database. A server takes 40 ms per request, and users give
# up after half a second.
#
# Five times a second, the balancer asks each server whether it can reach the database. The `checks` dictionary holds
# each server's result: `"passed"` for yes, `"failed"` for no, and `"silent"` for no answer. Both functions above read
# it and return the servers that should receive requests.
#
# - A uses `shallow`, which keeps every server that answers. A *shallow check* tests only that the server is running.
# - B uses `deep`, which keeps every server that passes. A *deep check* also tests what the server depends on.
#
# In the chart, a server that is "marked down" receives no new requests. The database, which is not shown, works for the
# first second of the run, and the percentages include that second.

# %% name="health-predict" tags=["predict"] fold="Chart: The database is down"
show_policies(scenes.DATABASE_DOWN, shallow, deep, predict=Prediction(**questions.WHICH_REQUESTS_FAIL))

# %% [markdown] name="health-break-task" tags=["play"]
# ### Break it
#
# This time the database keeps running, but s1 loses its connection to it. No request fails in B, because the balancer
# stops using s1.
#
# Move *Without database* to the right so that s2, s3 and so on also lose their connections. Large dots are waiting
# requests, which become striped when their users give up. How many servers must lose the database before B does worse
# than A?

# %% name="health-break" tags=["play"] fold="Chart: Some servers lose the database"
show_policies(scenes.SOME_CUT_OFF, shallow, deep)

# %% [markdown] name="health-break-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# B does worse once four servers have lost the database. The other two then receive all 60 requests a second but can
# handle only 50 between them, so their queues grow until users give up.
#
# At Buildkite, the balancer removed every server, so users could not even read the documentation.
#
# </details>

# %% [markdown] name="keep-serving-statement" tags=["exercise"]
# ### Exercise: keep the shop open (10 minutes)
#
# Return a list of the servers that should receive requests. `checks` holds the results for all six, such as
# `{"s1": "passed", "s2": "failed", "s3": "silent", ...}`.
#
# Three servers can handle the shop's requests, but two cannot. Any number of servers may lose the database, and up to
# three may crash. Once `checks` reflects these problems, your shop must behave as follows:
#
# - If at least three servers pass their health checks, no request fails.
# - Otherwise, orders may fail, but every page arrives before its user gives up.

# %% name="keep-serving-exercise" tags=["exercise"] points=4 learned="A balancer can remove a few broken servers and still keep enough when all have the same problem."
def usable(checks):
    ### BEGIN SOLUTION
    healthy = [name for name, result in checks.items() if result == "passed"]
    running = [name for name, result in checks.items() if result != "silent"]
    return healthy if len(healthy) >= 3 else running
    ### END SOLUTION

# %% [markdown] name="keep-serving-hints" tags=["hints"]
# 1. Suppose two servers pass, three fail and one is silent. What can a server without the database still do for a user,
#    and what can a silent one do? Which servers do you need here to carry the load? Answer the same questions when
#    three pass, two fail and one is silent.
# 2. Count the servers that pass, and use this number to choose between two lists. As long as they can carry the load on
#    their own, any other server would only cause orders to fail. When there are too few of them, servers without the
#    database must help, because they can still serve pages. A silent server belongs in neither list.

# %% name="keep-serving-mutant-deep" tags=["mutant"] property="no server left" catalogue="T16"
def usable(checks):
    return [s for s in checks if checks[s] == "passed"]

# %% name="keep-serving-mutant-shallow" tags=["mutant"] property="Orders fail at" catalogue="T16"
def usable(checks):
    return [s for s in checks if checks[s] != "silent"]

# %% name="keep-serving-mutant-only-if-empty" tags=["mutant"] property="can't carry the load"
def usable(checks):
    return [s for s in checks if checks[s] == "passed"] or [s for s in checks if checks[s] == "failed"]

# %% name="keep-serving-mutant-also-crashed" tags=["mutant"] property="was silent"
def usable(checks):
    good = [s for s in checks if checks[s] == "passed"]
    return good if len(good) >= 3 else list(checks)

# %% name="keep-serving-mutant-majority" tags=["mutant"] property="3 servers passed"
def usable(checks):
    good = [s for s in checks if checks[s] == "passed"]
    return good if len(good) > 3 else [s for s in checks if checks[s] != "silent"]

# %% name="keep-serving-check" tags=["check"] points=3 title="The shop answers as much as it can"
import dslab
dslab.judge_policy("keep-serving", usable, dslab.balancing.steps.lost_databases(), minutes=10,
                   right="Every page arrived, and no order failed while three servers could reach the database.")

# %% name="keep-serving-hidden" tags=["hidden"] points=1 title="The same holds when other servers are affected"
import dslab
dslab.judge_policy("keep-serving", usable, dslab.balancing.steps.lost_databases(seed=71))

# %% [markdown] name="health-own-task" tags=["play"]
# ### Your own shop
#
# Now A uses `deep`, and B uses your function. Move *Without database* to 6 and *Crashed* to 1. Your shop can no longer
# take orders, but it should still serve its pages.

# %% name="health-own" tags=["play"] fold="Chart: Your shop"
show_policies(scenes.SOME_CUT_OFF, deep, usable)

# %% [markdown] name="health-real-task" tags=["experiment"]
# <details><summary>Why does your shop stay open?</summary>
#
# When too few servers pass, your balancer also uses servers that failed their checks. This is called *failing open*. By
# default, the Envoy load balancer does this when fewer than half of its servers are healthy.
#
# </details>
#
# ### Five policies in a real balancer
#
# A slow server can pass both kinds of check. Its queue then depends on the policy, the rule by which the balancer
# chooses a server. To finish the workshop, compare five of HAProxy's policies on three real servers:
#
# - `roundrobin` is round robin: the servers take turns.
# - `random(1)` picks a random server.
# - `random(2)` picks the less busy of two random servers.
# - `leastconn` picks the least busy of all servers.
# - With `maxconn 1`, each server receives one request at a time, while the other requests wait in the balancer.
#
# s1 and s2 take 10 ms per request, and s3 takes `slow_ms`. `rate` is the number of requests per second. The cell runs
# for about 45 seconds and shows two tables. Look at the *tail latency* p99, the time within which 99% of the replies
# arrived. Why is it so high for the first two policies in the first table?

# %% name="health-real" tags=["experiment", "skip-slow"]
rules = ["roundrobin", "random(1)", "random(2)", "leastconn", "roundrobin, maxconn 1"]
dslab.compare_rules(rules, rate=90, slow_ms=50, seconds=15)
dslab.compare_rules(rules, rate=60, slow_ms=40, seconds=15)

# %% [markdown] name="health-real-answer" tags=["experiment"]
# <details><summary>Answer</summary>
#
# These two policies ignore how busy a server is. They send s3 about 30 requests a second, but it can handle only 20, so
# its queue keeps growing. In the second table, s3 receives about 20 and can handle 25. Even there, `random(1)` does
# badly: it sends s3 more than a third of the requests.
#
# </details>

# %% [markdown] name="health-summary" tags=["reflect"]
# ### In short
#
# A deep health check finds a server that has lost its database, but if the database itself fails, the check removes
# every server at once. A balancer should therefore *fail open*, which means using servers that have failed the check
# when too few pass it. Because a slow server can still pass, the policy should also take into account how busy each
# server is.

# %% [markdown] name="health-reading" tags=["reading"]
# ### Reading
#
# - [Buildkite's report on its failure](https://buildkite.com/blog/outage-post-mortem-for-august-22nd) (2016).
# -
#   [Envoy's "panic threshold"](https://envoyproxy.io/docs/envoy/latest/intro/arch_overview/upstream/load_balancing/panic_threshold).
