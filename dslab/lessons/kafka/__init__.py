"""The lab on Kafka: clients that can crash, what the brokers hold, and the checks of a student's application.

Every client is confluent-kafka's own, and reaches the brokers (services/kafka/) only through a relay (relay.py). What
passes it goes into ledger.py, and through events.py into the chart. lab.py and client.py serve a notebook's cells.
What an application must survive is in orders.py and words.py, and its crashes are in trial.py and life.py.
twin.py repeats a run of the model on real brokers, with moves.py, snapshot.py and retrying.py.
After a change to a cell with `show_on_brokers`, run `python -m tests.lessons.kafka.record`.
"""
