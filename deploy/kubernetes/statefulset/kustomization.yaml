# Redis in a StatefulSet: see docs/statefulset.md. The host names in group.yaml repeat the namespace.
# `npm run generate` writes this folder from deploy/helm/understudy-redis.
# The scripts are exact copies of those in its files/ folder, so they carry no such notice. Edit them there.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: redis
resources:
  - redis.yaml
  - group.yaml
configMapGenerator:
  - name: redis-hooks
    files: [common.sh, config.sh, damaged.sh, follow-secrets.sh, hooks.sh, password.sh, snapshots.sh, start.sh, tls-change.sh]
    options:
      annotations:
        # Flux would take the scripts' variables for its own.
        kustomize.toolkit.fluxcd.io/substitute: disabled
        # A pod that a rollout has not reached still mounts the scripts that it began with.
        kustomize.toolkit.fluxcd.io/prune: disabled
        argocd.argoproj.io/sync-options: Prune=false
        argocd.argoproj.io/compare-options: IgnoreExtraneous
