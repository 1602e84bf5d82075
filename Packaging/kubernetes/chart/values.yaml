# One release is one region, in a namespace of its own. Keys are never values: each node's folder
# is the Secret member-NAME or edge-NAME, which pack.py writes.

# Required: the image of `make image`, in your registry.
image: ""
imagePullPolicy: IfNotPresent
imagePullSecrets: []

# The members of this region by name, for example
#
#   eu-1: {zone: eu-central-1a}
#   eu-4: {zone: eu-central-1a, set: green, image: "registry.example.com/sunny:0.6.0"}
#
# zone         the machines' label topology.kubernetes.io/zone. It has to match the zone in the
#              node's file, by which replicas are placed. Without it zones are spread if possible
# set          blue by default. Members of one set never share a machine
# image        in place of the one above
# annotations  further ones of the member's Service
members: {}

# Settings of every member.
member:
  storage: {size: 100Gi, className: ""}
  # /readyz while a member runs release 0.2.0, which has no /healthz.
  readinessPath: /healthz
  resources:
    requests: {cpu: "2", memory: 4Gi}
    limits: {memory: 4Gi}
  nodeSelector: {}
  tolerations: []
  podAnnotations: {}
  # Further ones, for an HSM's library or the shared folders of acquirers and banks.
  volumes: []
  volumeMounts: []

edges:
  # The name that `sunny edge issue` was given. Without it there are no edges.
  name: ""
  image: ""
  minReplicas: 2
  # A member takes 256 edges, of all regions together, and a rollout adds a quarter.
  maxReplicas: 10
  # The autoscaler's goal, as a share of the requested CPU.
  cpuPercent: 60
  resources:
    requests: {cpu: 500m, memory: 512Mi}
    limits: {memory: 1Gi}
  nodeSelector: {}
  tolerations: []
  podAnnotations: {}

# The Service for merchants.
api:
  # members or edges.
  target: members
  # Of members, only those of this set.
  set: blue
  type: LoadBalancer
  annotations: {}
  # How long a deleted pod goes on serving, so that the balancer drops it first.
  drainSeconds: 15

# The Service of each member, at which other nodes reach it.
peers:
  # LoadBalancer where there are nodes outside this Kubernetes cluster.
  type: ClusterIP
  annotations: {}
  # The CIDR ranges of all nodes and of the balancers; required for LoadBalancer.
  ranges: []
  # With it, ExternalDNS publishes each member as NAME.DOMAIN.
  domain: ""

# The names of Secrets that you create.
secrets:
  # The certificate for merchants: tls.crt and tls.key.
  https: https
  # The bearer token for metrics: token.
  monitoring: monitoring
  # Optional: members' environment, such as an HSM's PIN or a bucket's keys.
  environment: environment

# With a role, backups exchange the token of the ServiceAccount "member" for short-lived keys.
webIdentity:
  role: ""
  # Required with a role, such as https://sts.eu-central-1.amazonaws.com.
  endpoint: ""
  audience: sts.amazonaws.com

networkPolicy:
  enabled: true
  # The namespace that may read metrics.
  monitoringNamespace: monitoring
