# Three nodes and a nightly backup. README.md says what to adapt, and how far this file has been tested.
apiVersion: v1
kind: Service
metadata:
  name: dynamo
spec:
  clusterIP: None
  # The nodes must find each other before any of them is ready.
  publishNotReadyAddresses: true
  selector: { app: dynamo }
  ports:
    - { name: grpc, port: 7101 }
    - { name: http, port: 7180 }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: dynamo
spec:
  serviceName: dynamo
  # To scale down, let the node with the highest number leave first.
  replicas: 3
  # The seeds found the cluster together, so none may wait for another to be ready.
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: dynamo }
  template:
    metadata:
      labels: { app: dynamo }
      annotations: { prometheus.io/scrape: "true", prometheus.io/port: "7180" }
    spec:
      automountServiceAccountToken: false
      # Includes the wait of preStop.
      terminationGracePeriodSeconds: 150
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels: { app: dynamo }
      containers:
        - name: dynamo
          image: dynamo:0.1.0
          env:
            - name: POD
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            - name: DOMAIN
              value: dynamo.$(NAMESPACE).svc
            - name: DYNAMO_TRANSPORT_GRPC_HOST
              value: $(POD).$(DOMAIN)
            - name: DYNAMO_CLUSTER_SEEDS
              value: dynamo-0.$(DOMAIN):7101,dynamo-1.$(DOMAIN):7101,dynamo-2.$(DOMAIN):7101
            - name: DYNAMO_CLUSTER_READY_TIMEOUT
              value: 1m
            # Without TLS, every pod that reaches the port can read and change all data.
            - name: DYNAMO_TRANSPORT_GRPC_INSECURE
              value: "true"
          ports:
            - { name: grpc, containerPort: 7101 }
            - { name: http, containerPort: 7180 }
          livenessProbe:
            httpGet: { path: /health/live, port: http }
            timeoutSeconds: 5
            failureThreshold: 6
          # Not /health/ready: no node is ready while a member is down, so one failure would take all pods out.
          readinessProbe:
            httpGet: { path: /health/recovered, port: http }
            timeoutSeconds: 5
            periodSeconds: 5
          lifecycle:
            # Lets the pod that was replaced before this one catch up. After the timeout, this one stops all the same.
            preStop:
              exec:
                command: [dynamo, wait-ready, --timeout, 2m]
          resources:
            requests: { cpu: "1", memory: 2Gi }
            limits: { memory: 2Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: tmp, emptyDir: {} }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: dynamo
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: dynamo }
---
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
        spec:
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
                  dynamo backup --output "$new"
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
                requests: { cpu: 500m, memory: 512Mi }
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
