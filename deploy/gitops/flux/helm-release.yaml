# The controller from the chart. In understudy.yaml, use this in place of the Kustomization `understudy`, and remove the
# dependsOn that names it: Flux retries the groups until their CRD exists.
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
  chart:
    spec:
      chart: ./deploy/helm/understudy
      sourceRef: { kind: GitRepository, name: understudy }
      # By default, Flux ignores a commit that leaves the chart's version as it is.
      reconcileStrategy: Revision
  values:
    image: { repository: registry.invalid/understudy }
