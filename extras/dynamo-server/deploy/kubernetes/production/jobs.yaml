apiVersion: batch/v1
kind: CronJob
metadata:
  name: dynamo-backup
spec:
  jobTemplate:
    spec:
      template:
        spec:
          containers:
            - name: backup
              env:
                - { name: DYNAMO_CLIENT_TLS_CERT, value: /tls/cert.pem }
                - { name: DYNAMO_CLIENT_TLS_KEY, value: /tls/key.pem }
                - { name: DYNAMO_CLIENT_TLS_TRUST, value: /tls/trust.pem }
              volumeMounts:
                - { name: tls, mountPath: /tls, readOnly: true }
          volumes:
            - { name: tls, secret: { secretName: dynamo-tls-backup } }
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: dynamo-restore
spec:
  jobTemplate:
    spec:
      template:
        spec:
          containers:
            - name: restore
              env:
                - { name: DYNAMO_CLIENT_TLS_CERT, value: /tls/cert.pem }
                - { name: DYNAMO_CLIENT_TLS_KEY, value: /tls/key.pem }
                - { name: DYNAMO_CLIENT_TLS_TRUST, value: /tls/trust.pem }
              volumeMounts:
                - { name: tls, mountPath: /tls, readOnly: true }
          volumes:
            - { name: tls, secret: { secretName: dynamo-tls-restore } }
