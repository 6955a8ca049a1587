image:
  # Where you have pushed the image.
  repository: registry.invalid/understudy
  # Defaults to the chart's appVersion.
  tag: ""
  # Pins the image: sha256:…
  digest: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []
global:
  # Replaces the registry in image.repository.
  imageRegistry: ""

# cluster: manage groups in all namespaces. namespace: only in the release's namespace.
scope: cluster

# Manage only the groups that match this label selector. Install one release per shard, each in its own namespace.
selector: ""

crds:
  # The CRD and the user roles are cluster-wide: turn this off in all releases but one. Uninstalling keeps the CRD.
  enabled: true

replicaCount: 2

# Enough for about 100 groups. Backups also get a test load if the limit leaves room for the data.
# A CPU limit would delay failure detection.
resources:
  requests: { cpu: 300m, memory: 384Mi }
  limits: { memory: 768Mi }

sentinel:
  # Serves the Sentinel protocol through the Service understudy-sentinel.
  enabled: false
  # A Secret in the release's namespace whose key `password` clients must send.
  passwordSecret: ""
  service:
    type: ClusterIP
    port: 26379
    annotations: {}

backups:
  # Mounts a volume at /var/lib/understudy-controller/backups, for spec.backup.to.directory. S3 and SFTP need none.
  enabled: false
  # Without one, the chart creates a claim, which uninstalling keeps.
  existingClaim: ""
  storageClass: ""
  size: 10Gi
  # With ReadWriteOnce, all replicas run on one node.
  accessMode: ReadWriteMany

restore:
  # In a full restore, the standby connects to the leader. If the Redis hosts cannot reach pod IPs, this port of the
  # pod's node is used instead. Each replica then needs its own node, and Pod Security must allow host ports.
  hostPort: 0

serviceMonitor:
  # Needs the Prometheus Operator.
  enabled: false
  interval: 15s
  labels: {}

serviceAccount:
  create: true
  # Defaults to understudy-controller.
  name: ""
  annotations: {}
rbac:
  # Turn this off if an administrator creates the roles and their bindings.
  create: true
podDisruptionBudget:
  enabled: true

# For every object, and for the pods.
commonLabels: {}
commonAnnotations: {}
deploymentAnnotations: {}
podLabels: {}
podAnnotations: {}

# Leaves runAsUser, runAsGroup and fsGroup to the platform, as OpenShift requires.
omitUserIds: false

# Each field that you give replaces that field of generated/deployment.yaml. The others stay.
podSecurityContext: {}
securityContext: {}
startupProbe: {}
livenessProbe: {}
readinessProbe: {}
affinity: {}
nodeSelector: {}

# Replaces the default, which prefers different zones. labelSelector defaults to the controller's pods.
topologySpreadConstraints: []
tolerations: []
priorityClassName: ""
runtimeClassName: ""

# For Redis hosts whose names the cluster's DNS does not know.
hostAliases: []
dnsPolicy: ""
dnsConfig: {}

# More options of `understudy run`, such as --http-public, with which an Ingress and every pod may open the web UI.
extraArgs: []
extraEnv: []
extraEnvFrom: []
extraVolumes: []
extraVolumeMounts: []
extraContainers: []
initContainers: []
