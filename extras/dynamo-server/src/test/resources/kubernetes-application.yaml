# The pod in which .ci/kubernetes runs KubernetesApplication, set up as deploy/README.md describes.
apiVersion: v1
kind: Pod
metadata:
  name: shop
  labels: { dynamo-client: "true" }
spec:
  restartPolicy: Never
  terminationGracePeriodSeconds: 1
  securityContext: { runAsNonRoot: true, seccompProfile: { type: RuntimeDefault } }
  containers:
    - name: shop
      image: dynamo:0.1.0
      command: [sleep, infinity]
      env:
        - { name: CLASSPATH, value: "/application:/opt/dynamo/dynamo.jar" }
        - { name: DYNAMO_CLIENT_SEEDS, value: "dynamo:7101" }
        - { name: DYNAMO_CLIENT_TLS_CERT, value: /tls/cert.pem }
        - { name: DYNAMO_CLIENT_TLS_KEY, value: /tls/key.pem }
        - { name: DYNAMO_CLIENT_TLS_TRUST, value: /tls/trust.pem }
      resources:
        requests: { cpu: 100m }
      securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
      volumeMounts:
        - { name: classes, mountPath: /application/io/dynamo/server }
        - { name: tls, mountPath: /tls }
  volumes:
    - { name: classes, configMap: { name: shop } }
    - { name: tls, secret: { secretName: dynamo-tls-shop } }
