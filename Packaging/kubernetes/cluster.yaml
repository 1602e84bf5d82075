apiVersion: v1
kind: Namespace
metadata:
  name: sunny
  labels: {pod-security.kubernetes.io/enforce: restricted}
---
# A node is ready only with its peers, so their names have to resolve before.
apiVersion: v1
kind: Service
metadata: {name: peers, namespace: sunny}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: sunny}
  ports:
    - {name: peers, port: 7001}
    - {name: monitoring, port: 9464}
---
apiVersion: v1
kind: Service
metadata: {name: api, namespace: sunny}
spec:
  type: LoadBalancer
  # Limits by address need the caller's own.
  externalTrafficPolicy: Local
  selector: {app.kubernetes.io/name: sunny}
  ports:
    - {name: https, port: 443, targetPort: https}
---
# One over all regions: a shard's majority spans them.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: sunny, namespace: sunny}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: sunny}
---
# Outgoing connections stay open: webhooks go anywhere.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: sunny, namespace: sunny}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: sunny}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: https}]
    - ports: [{port: peers}]
      from:
        - podSelector:
            matchLabels: {app.kubernetes.io/name: sunny}
    - ports: [{port: monitoring}]
      from:
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: monitoring}
