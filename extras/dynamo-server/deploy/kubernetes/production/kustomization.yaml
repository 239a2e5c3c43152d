# Adds mutual TLS, permissions and a NetworkPolicy. ../../README.md shows how to create the Secrets.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../base, network-policy.yaml]
images:
  - { name: dynamo, newName: dynamo, newTag: 0.1.0 }
replicas:
  # Before you lower this, decommission the node with the highest number.
  - { name: dynamo, count: 3 }
patches:
  - path: nodes.yaml
  - path: jobs.yaml
