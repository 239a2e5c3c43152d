apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: dynamo
spec:
  podSelector:
    matchExpressions:
      - { key: app, operator: In, values: [dynamo, dynamo-backups] }
  policyTypes: [Ingress]
  ingress:
    # The nodes. Their preStop hook reads the health checks of the others.
    - from:
        - podSelector:
            matchLabels: { app: dynamo }
      ports: [{ port: 7101 }, { port: 7180 }]
    # Applications and jobs in this namespace.
    - from:
        - podSelector:
            matchLabels: { dynamo-client: "true" }
      ports: [{ port: 7101 }]
    # Prometheus. The kubelet's probes need no rule.
    - from:
        - namespaceSelector:
            matchLabels: { kubernetes.io/metadata.name: monitoring }
      ports: [{ port: 7180 }]
