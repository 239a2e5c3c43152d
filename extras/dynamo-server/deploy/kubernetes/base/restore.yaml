# A template for "kubectl create job --from", which gets its image and certificate from the overlay. It never runs by itself.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: dynamo-restore
spec:
  schedule: "@yearly"
  suspend: true
  jobTemplate:
    spec:
      # A failed restore lists keys that need a decision.
      backoffLimit: 0
      template:
        metadata:
          labels: { dynamo-client: "true" }
        spec:
          # Only one machine can mount the volume.
          affinity:
            podAffinity:
              requiredDuringSchedulingIgnoredDuringExecution:
                - topologyKey: kubernetes.io/hostname
                  labelSelector:
                    matchLabels: { app: dynamo-backups }
          restartPolicy: Never
          automountServiceAccountToken: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 10001
            fsGroup: 10001
            seccompProfile: { type: RuntimeDefault }
          containers:
            - name: restore
              image: dynamo:0.1.0
              env:
                - name: DYNAMO_CLIENT_SEEDS
                  value: dynamo:7101
              args: [restore, /backups/restore.gz]
              resources:
                requests: { cpu: 100m, memory: 512Mi }
                limits: { memory: 512Mi }
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: { drop: [ALL] }
              volumeMounts:
                - { name: backups, mountPath: /backups }
                - { name: tmp, mountPath: /tmp }
          volumes:
            - { name: backups, persistentVolumeClaim: { claimName: dynamo-backups } }
            - { name: tmp, emptyDir: {} }
