# The configuration, certificate and keys of each node, as a tar file under its name.
apiVersion: v1
kind: Secret
metadata: {name: nodes-$REGION, namespace: sunny}
data: $FILES
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: "$REGION", namespace: sunny}
spec:
  serviceName: peers
  replicas: $COUNT
  podManagementPolicy: Parallel
  # Regions would roll at the same time: sunny cluster upgrade deletes the pods.
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: &labels
      app.kubernetes.io/name: sunny
      app.kubernetes.io/instance: "$REGION"
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 100Gi}}
  template:
    metadata: {labels: *labels}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # Requests in flight take up to 25 seconds.
      terminationGracePeriodSeconds: 45
      nodeSelector: {topology.kubernetes.io/region: "$REGION"}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: *labels}}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          # A region may have one zone, or machines without the label.
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: {matchLabels: *labels}
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        # Otherwise each start would open the keys to the group.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        - name: files
          image: $IMAGE
          # Files follow the secret, except newer ones that the node renews: its data, its vault,
          # and with a signer its certificates. The mark of a first start must never reach a lost
          # disk, so it needs the ConfigMap first-start.
          command:
            - sh
            - -ec
            - |
              unpack() { tar -xf "/run/sunny/nodes/$POD" --warning=none "$@"; }
              unpack node.yaml
              set -- --anchored --exclude=data --exclude=vault
              while read -r line || [ "$line" ]; do
                case ${line%%#*} in
                *signer*) set -- "$@" '--exclude=*.crt' '--exclude=*.key' '--exclude=*.pem' ;;
                esac
              done <node.yaml
              unpack "$@"
              unpack --keep-newer-files
              if [ -e /run/sunny/first-start/yes ] && [ ! -e data/seat ]; then
                : >data/first-start
              fi
          env:
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
          securityContext: &confined
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/sunny}
            - {name: nodes, mountPath: /run/sunny/nodes}
            - {name: first-start, mountPath: /run/sunny/first-start}
      containers:
        - name: sunny
          image: $IMAGE
          args: [node, --config, node.yaml, --log, json]
          env:
            - {name: SUNNY_ADMIN, value: "127.0.0.1:8081"}
            # The node warns while the ConfigMap exists.
            - {name: SUNNY_FIRST_START_OFFER, value: /run/sunny/first-start/yes}
          envFrom:
            - secretRef: {name: backup, optional: true}
          ports:
            - {name: https, containerPort: 8443}
            - {name: peers, containerPort: 7001}
            - {name: monitoring, containerPort: 9464}
          startupProbe:
            httpGet: {path: /livez, port: monitoring}
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /livez, port: monitoring}
            timeoutSeconds: 5
          # Not /readyz: an acquirer or a shard that is down would take every pod out at once.
          readinessProbe:
            httpGet: {path: /healthz, port: monitoring}
            periodSeconds: 2
            timeoutSeconds: 2
          resources:
            requests: {cpu: "2", memory: 4Gi}
            limits: {memory: 4Gi}
          securityContext: *confined
          volumeMounts:
            - {name: data, mountPath: /var/lib/sunny}
            - {name: https, mountPath: /run/sunny/https}
            - {name: monitoring, mountPath: /run/sunny/monitoring}
            - {name: first-start, mountPath: /run/sunny/first-start}
      volumes:
        - {name: nodes, secret: {secretName: nodes-$REGION}}
        - {name: https, secret: {secretName: https}}
        - {name: monitoring, secret: {secretName: monitoring}}
        - {name: first-start, configMap: {name: first-start, optional: true}}
