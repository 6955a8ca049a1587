# The controller from the chart, for Flux 2.6 or newer. Put your release's image in place of registry.invalid/understudy.
# In understudy.yaml, use this in place of the Kustomization `understudy`, and remove the dependsOn that names it: Flux
# retries the groups until their CRD exists.
apiVersion: source.toolkit.fluxcd.io/v1
kind: OCIRepository
metadata:
  name: understudy
  namespace: flux-system
spec:
  interval: 10m
  url: oci://registry.invalid/understudy/charts/understudy
  ref: { tag: 0.9.0 }
  layerSelector: { mediaType: application/vnd.cncf.helm.chart.content.v1.tar+gzip, operation: copy }
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata:
  name: understudy
  namespace: flux-system
spec:
  interval: 10m
  releaseName: understudy
  targetNamespace: understudy-system
  install: { createNamespace: true }
  chartRef: { kind: OCIRepository, name: understudy }
