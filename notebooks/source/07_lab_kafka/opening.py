# %% [markdown] name="kafka-title"
# # Lab: Kafka
#
# Kafka is a service that passes messages from some programs to others. It stores the messages on several servers, which
# it calls brokers, so a program can read them later, or read them again. In this lab, you will find out what Kafka
# guarantees, and what your own program must do.
#
# <!-- parts -->
#
# Each part opens with a model of Kafka, which needs no Java.
#
# The first cell that uses real Kafka starts three brokers on your computer. This takes about 15 seconds and 0.5 GB of
# memory. A busy computer can need a minute or two. The very first time, it also downloads 42 MB. If you will have no
# network in the lecture, run `python3 -m dslab fetch kafka` beforehand.
#
# If your computer has little memory, you get only one broker. If Kafka can't run at all, a stand-in takes its place.
# This is the mock broker of librdkafka, the C library inside our client. In both cases, a check in which a broker
# crashes ends early, and cells with `show_on_brokers` play a recording of three real brokers. In such a cell, only
# the choice in the last line has an effect. Every cell tells you if it uses one of these replacements. A check that
# uses a broker gives points only with real Kafka.
#
# You will use confluent-kafka, a common client for Python. Its requests pass through the lab, which can
# delay or drop them. The lab also silences the client's log. In your own programs, that log reports each broken
# connection.

# %% name="kafka-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("07-lab-kafka")
