# Three small nodes without TLS, and a nightly backup. See ../../README.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [nodes.yaml, backup.yaml, restore.yaml]
