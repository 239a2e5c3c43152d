# Three nodes with one configuration. They differ only in their host name and volume.
name: dynamo

x-node: &node
  image: dynamo:0.1.0
  pull_policy: never
  restart: unless-stopped
  mem_limit: 1g
  environment:
    DYNAMO_CLUSTER_SEEDS: a:7101,b:7101,c:7101
    DYNAMO_CLUSTER_READY_TIMEOUT: 1m
    # Without TLS, everything that reaches this network can read and change all data.
    DYNAMO_TRANSPORT_GRPC_INSECURE: "true"

services:
  a: { <<: *node, hostname: a, volumes: ["data-a:/data"] }
  b: { <<: *node, hostname: b, volumes: ["data-b:/data"] }
  c: { <<: *node, hostname: c, volumes: ["data-c:/data"] }

volumes:
  data-a:
  data-b:
  data-c:
