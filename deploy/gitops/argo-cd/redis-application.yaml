# Redis pods from the chart. Argo CD renders it without a look at the cluster, so the last three values are needed.
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: redis
  namespace: argocd
spec:
  project: default
  source:
    # Put your release's image in place of registry.invalid/understudy. Argo CD wants no oci:// here.
    repoURL: registry.invalid/understudy/charts
    chart: understudy-redis
    targetRevision: 0.9.0
    helm:
      releaseName: redis
      valuesObject:
        maxmemory: 256mb
        # You create it. The chart would make up another password each time it is rendered.
        existingSecret: redis-password
        # Of the first volumes: allow six times maxmemory. To grow them, expand their claims.
        storage: { size: 2Gi }
        # Commit another pod's name to switch over.
        spec: { primary: redis-0 }
  destination:
    server: https://kubernetes.default.svc
    namespace: redis
  # Kubernetes refuses a StatefulSet with other claim templates. A new maxmemory would then apply without its memory request.
  ignoreDifferences:
    - { group: apps, kind: StatefulSet, jsonPointers: [/spec/volumeClaimTemplates] }
  syncPolicy:
    automated: { prune: false, selfHeal: true }
    syncOptions: [CreateNamespace=true, RespectIgnoreDifferences=true]
    # The first sync fails until the controller's application has installed the CRD. Keep this short: a revert
    # waits while Argo CD retries a bad commit.
    retry: { limit: 5, backoff: { duration: 10s, factor: 2, maxDuration: 1m } }
