apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: dynamo
spec:
  template:
    spec:
      containers:
        - name: dynamo
          env:
            # Permissions, by the name in a client's certificate. Replace SHOP and carts with your application and its stores.
            - { name: DYNAMO_TRANSPORT_GRPC_ACCESS_SHOP_READ, value: carts }
            - { name: DYNAMO_TRANSPORT_GRPC_ACCESS_SHOP_WRITE, value: carts }
            - { name: DYNAMO_TRANSPORT_GRPC_ACCESS_BACKUP_READ, value: "*" }
            - { name: DYNAMO_TRANSPORT_GRPC_ACCESS_RESTORE_READ, value: "*" }
            - { name: DYNAMO_TRANSPORT_GRPC_ACCESS_RESTORE_WRITE, value: "*" }

            - name: DYNAMO_CLUSTER_SECRET
              valueFrom: { secretKeyRef: { name: dynamo-cluster, key: secret } }
            - { name: DYNAMO_TRANSPORT_GRPC_TLS_CERT, value: /tls/cert.pem }
            - { name: DYNAMO_TRANSPORT_GRPC_TLS_KEY, value: /tls/key.pem }
            - { name: DYNAMO_TRANSPORT_GRPC_TLS_TRUST, value: /tls/trust.pem }
            # For the commands that "kubectl exec" runs.
            - { name: DYNAMO_CLIENT_TLS_CERT, value: /tls/cert.pem }
            - { name: DYNAMO_CLIENT_TLS_KEY, value: /tls/key.pem }
            - { name: DYNAMO_CLIENT_TLS_TRUST, value: /tls/trust.pem }
            - { name: DYNAMO_TRANSPORT_GRPC_INSECURE, $patch: delete }
            - { name: JAVA_OPTS, $patch: delete }
          resources:
            requests: { cpu: "1", memory: 2Gi }
            limits: { memory: 2Gi }
          volumeMounts:
            - { name: tls, mountPath: /tls, readOnly: true }
      volumes:
        - { name: tls, secret: { secretName: dynamo-tls-nodes } }
