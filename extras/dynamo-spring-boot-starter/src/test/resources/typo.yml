dynamo:
  quorum.nn: 5
  cluster.readyTimeout: soon
