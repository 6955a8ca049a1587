# Generated from deploy/helm/understudy/values.yaml by `npm run generate`. Do not edit.
image:
  repository: registry.invalid/understudy
  tag: ""
  digest: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []
global:
  imageRegistry: ""
scope: cluster
selector: ""
crds:
  enabled: true
replicaCount: 2
resources:
  requests:
    cpu: 300m
    memory: 384Mi
  limits:
    memory: 768Mi
sentinel:
  enabled: false
  passwordSecret: ""
  service:
    type: ClusterIP
    port: 26379
    annotations: {}
backups:
  enabled: false
  existingClaim: ""
  storageClass: ""
  size: 10Gi
  accessMode: ReadWriteMany
restore:
  hostPort: 0
serviceMonitor:
  enabled: false
  interval: 15s
  labels: {}
serviceAccount:
  create: true
  name: ""
  annotations: {}
rbac:
  create: true
podDisruptionBudget:
  enabled: true
commonLabels: {}
commonAnnotations: {}
deploymentAnnotations: {}
podLabels: {}
podAnnotations: {}
omitUserIds: false
podSecurityContext: {}
securityContext: {}
startupProbe: {}
livenessProbe: {}
readinessProbe: {}
affinity: {}
nodeSelector: {}
topologySpreadConstraints: []
tolerations: []
priorityClassName: ""
runtimeClassName: ""
hostAliases: []
dnsPolicy: ""
dnsConfig: {}
extraArgs: []
extraEnv: []
extraEnvFrom: []
extraVolumes: []
extraVolumeMounts: []
extraContainers: []
initContainers: []
