apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: dynamo-backups
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: { storage: 50Gi }
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: dynamo-backup
spec:
  schedule: "0 3 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      # A job that hangs would forbid all later ones.
      activeDeadlineSeconds: 43200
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
            - name: backup
              image: dynamo:0.1.0
              env:
                - name: DYNAMO_CLIENT_SEEDS
                  value: dynamo:7101
              # Only a complete backup gets its name, and only then do all but the newest seven go.
              # An old file stays if any store has lost more than a quarter of its keys since.
              command:
                - sh
                - -ec
                - |
                  cd /backups
                  new="dynamo-$(date -u +%Y%m%dT%H%M%SZ).jsonl.gz"
                  [ ! -e running ] || touch failed # the last attempt was killed
                  touch running
                  dynamo backup --output "$new" || { mv running failed; exit 1; }
                  rm -f running failed
                  count() { zcat -f "$1" | cut -d '"' -f 2,4 | sed -n "s/^store./$2 /p" | uniq -c; }
                  now=$(count "$new" new)
                  for old in $(ls dynamo-*.jsonl.gz | head -n -7); do
                    shrunk=$( (echo "$now"; count "$old" old) | awk '$2 == "new" { n[$3] = $1 } $2 == "old" && 3 * $1 > 4 * n[$3] { printf " %s", $3 }')
                    if [ -z "$shrunk" ]; then
                      rm "$old"
                    else
                      echo "keeping $old: it has far more keys than $new in:$shrunk. Restore it, or delete it by hand" >&2
                    fi
                  done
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
---
# Serves the metrics for the backup alerts, and lets "kubectl exec" reach the files.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: dynamo-backups
spec:
  strategy: { type: Recreate }
  selector:
    matchLabels: { app: dynamo-backups }
  template:
    metadata:
      labels: { app: dynamo-backups }
      annotations: { prometheus.io/scrape: "true", prometheus.io/port: "7180" }
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        fsGroup: 10001
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: monitor
          image: dynamo:0.1.0
          args: [monitor-backups, /backups, --address, 0.0.0.0, --http-port, "7180"]
          workingDir: /backups
          ports:
            - { name: http, containerPort: 7180 }
          resources:
            requests: { cpu: 10m, memory: 128Mi }
            limits: { memory: 256Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: backups, mountPath: /backups }
      volumes:
        - { name: backups, persistentVolumeClaim: { claimName: dynamo-backups } }
