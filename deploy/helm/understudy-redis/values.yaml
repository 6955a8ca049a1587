# For `condition: ALIAS.enabled` in a parent chart's dependencies.
enabled: true
# The name of the group and its objects. Defaults to the release's name, so a second copy in one release needs it.
# Another name is another group, with empty volumes.
fullnameOverride: ""

# The number of pods.
replicas: 2

# With an append-only file (AOF), a crash of all pods loses about a second of writes instead of a minute.
# By default there is one, unless spec.redis.config.save is "", which makes a cache. true or false overrides that.
appendonly: null

# Like 512mb or 1Gi. A bare number is bytes, and 0 is no limit. A quarter, at most 64mb, goes to the replication backlog.
maxmemory: 256mb
# Of the Redis container. requests.memory defaults to twice maxmemory plus 256Mi, since a snapshot may double the data.
resources:
  requests: { cpu: 100m }

# For each pod: Redis's files and its preserved snapshots. Kubernetes cannot change these for an existing StatefulSet.
storage:
  # Defaults at install to six times maxmemory, and at least 2Gi. Without an AOF, to 2Gi or four times a maxmemory above 1gb.
  # Set it with Argo CD, which cannot see the installed size.
  # To grow the volumes later, expand their claims.
  size: ""
  # Defaults to the cluster's default class.
  className: ""

# With a tag, a digest or both.
image: redis:8
imagePullSecrets: []
global:
  # Replaces the registry of Redis's and the exporter's image: redis:8 becomes REGISTRY/library/redis:8.
  imageRegistry: ""

# A Secret with the password. Without one, the chart creates NAME-auth, which uninstalling keeps.
# Argo CD and `helm template` need one: they would make up a new password each time.
existingSecret: ""
existingSecretKey: password

tls:
  # Redis then accepts only TLS.
  enabled: false
  # A Secret with tls.crt, tls.key and ca.crt, as cert-manager writes it.
  existingSecret: ""
  # Where the CA certificate is, if the issuer writes no ca.crt. caSecret defaults to existingSecret.
  caSecret: ""
  caKey: ca.crt

# More fields of the FailoverGroup's spec, such as primary, backup, notify or redis.config.
spec: {}

# Settings that Redis takes only at start, such as databases or io-threads. A list repeats the directive.
startConfig: {}
# The arguments of each `loadmodule`, or [] for none. By default, Redis loads the modules that come with the image.
modules: null

networkPolicy:
  enabled: false
  # Each of these is a list of NetworkPolicy peers.
  # Defaults to all pods of this namespace.
  clients: []
  # Defaults to the controller's pods in understudy-system and in this namespace.
  controller: []
  # Who may reach the exporter. Defaults to all pods of the cluster.
  scrapers: []

metrics:
  # Runs redis_exporter in each pod, on port 9121.
  enabled: false
  # Defaults to oliver006/redis_exporter:v1.81.0-alpine. The image needs a shell.
  image: ""
  extraArgs: []
  # Defaults to requests of 10m and 32Mi.
  resources: {}
  podMonitor:
    # Needs the Prometheus Operator.
    enabled: false
    # Defaults to Prometheus's own.
    interval: ""
    labels: {}

# The sidecar that stores preserved snapshots.
snapshots:
  # Defaults to requests of 10m and 32Mi, and a limit of 128Mi.
  resources: {}

# For every object but the volumes, and for the pods.
commonLabels: {}
commonAnnotations: {}
podLabels: {}
podAnnotations: {}

# Leaves runAsUser, runAsGroup and fsGroup to the platform, as OpenShift requires.
omitUserIds: false

# Each field that you give replaces the default of that field. The others stay.
podSecurityContext: {}
securityContext: {}
# By default, the pods prefer different nodes.
affinity: {}

# labelSelector defaults to the group's pods.
topologySpreadConstraints: []
nodeSelector: {}
tolerations: []
priorityClassName: ""
runtimeClassName: ""

clusterDomain: cluster.local

# A container that is not ready blocks drains and rollouts.
extraContainers: []
initContainers: []
extraVolumes: []
# Of the Redis container.
extraVolumeMounts: []

# Do not set this. The templates recognize by it whether `helm upgrade --reuse-values` has kept earlier defaults.
defaultsVersion: 2
