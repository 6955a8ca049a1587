# Redis pods from the chart. It needs helm-release.yaml. Put your release's image in place of registry.invalid/understudy.
apiVersion: source.toolkit.fluxcd.io/v1
kind: OCIRepository
metadata:
  name: understudy-redis
  namespace: flux-system
spec:
  interval: 10m
  url: oci://registry.invalid/understudy/charts/understudy-redis
  ref: { tag: 0.9.0 }
  layerSelector: { mediaType: application/vnd.cncf.helm.chart.content.v1.tar+gzip, operation: copy }
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata:
  name: redis
  namespace: flux-system
spec:
  interval: 10m
  # A rollout restarts one pod after the other, and each has to load its data.
  timeout: 15m
  dependsOn:
    - name: understudy
  releaseName: redis
  targetNamespace: redis
  install: { createNamespace: true }
  chartRef: { kind: OCIRepository, name: understudy-redis }
  values:
    maxmemory: 256mb
    # Commit another pod's name to switch over.
    spec: { primary: redis-0 }
