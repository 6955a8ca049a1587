# The controller from the chart. Use this in place of the Application `understudy` in applications.yaml.
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: understudy
  namespace: argocd
spec:
  project: default
  source:
    # Put your release's image in place of registry.invalid/understudy. Argo CD wants no oci:// here.
    repoURL: registry.invalid/understudy/charts
    chart: understudy
    targetRevision: 0.9.0
  destination:
    server: https://kubernetes.default.svc
    namespace: understudy-system
  syncPolicy:
    # Without the controller, no group could be deleted.
    automated: { prune: false, selfHeal: true }
    syncOptions: [CreateNamespace=true]
