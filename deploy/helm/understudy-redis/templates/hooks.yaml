{{- /* A pod that a rollout has not reached still mounts the scripts of its revision, so no upgrade may delete them. */}}
{{- $keep := dict "helm.sh/resource-policy" "keep" "argocd.argoproj.io/sync-options" "Prune=false" "argocd.argoproj.io/compare-options" "IgnoreExtraneous" -}}
apiVersion: v1
kind: ConfigMap
metadata: {{- include "understudy-redis.metadata" (dict "root" . "suffix" (include "understudy-redis.scriptsSuffix" .) "annotations" $keep) | nindent 2 }}
data: {{- include "understudy-redis.scripts" . | nindent 2 }}
