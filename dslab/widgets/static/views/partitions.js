// Kafka's partitions.
