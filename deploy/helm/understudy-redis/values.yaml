# The number of pods. Before you lower it, the primary must be on a pod that stays.
replicas: 2

# With an append-only file, a crash of all pods loses about a second of writes instead of a minute.
appendonly: false

# Keep it below half of the memory request, since a snapshot may double it.
maxmemory: 256mb
resources:
  requests: { cpu: 100m, memory: 768Mi }

# For each pod: Redis's files and its preserved snapshots. Kubernetes cannot change these for an existing StatefulSet.
storage:
  size: 2Gi
  # Defaults to the cluster's default class.
  className: ""

image: redis:8
imagePullSecrets: []

# A Secret with the key `password`. Without one, the chart creates RELEASE-auth, which uninstalling keeps.
# Argo CD and `helm template` need one: they would make up a new password each time.
existingSecret: ""

clusterDomain: cluster.local

# More fields of the FailoverGroup's spec, such as primary, backup, notify or redis.config.
spec: {}
