# Two applications: the controller, and the groups of one team. Put your repository's address in place of both repoURLs.
# Nothing has to be ignored in the comparison: the controller never writes spec.
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: understudy
  namespace: argocd
spec:
  project: default
  source:
    repoURL: https://git.example.com/understudy.git
    targetRevision: main
    path: deploy/kubernetes/overlays/cluster
  destination:
    server: https://kubernetes.default.svc
    namespace: understudy-system
  syncPolicy:
    # No prune: without the controller, no group could be deleted.
    automated: { prune: false, selfHeal: true }
---
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: quantshift-redis
  namespace: argocd
spec:
  project: default
  source:
    repoURL: https://git.example.com/understudy.git
    targetRevision: main
    path: deploy/kubernetes/examples
  destination:
    server: https://kubernetes.default.svc
    namespace: quantshift
  syncPolicy:
    automated: { prune: false, selfHeal: true }
    syncOptions: [CreateNamespace=true]
