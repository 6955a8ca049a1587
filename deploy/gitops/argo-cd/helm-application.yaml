# The controller from the chart. Use this in place of the Application `understudy` in applications.yaml.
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
    path: deploy/helm/understudy
    helm:
      valuesObject:
        image: { repository: registry.invalid/understudy }
  destination:
    server: https://kubernetes.default.svc
    namespace: understudy-system
  syncPolicy:
    # Without the controller, no group could be deleted.
    automated: { prune: false, selfHeal: true }
    syncOptions: [CreateNamespace=true]
