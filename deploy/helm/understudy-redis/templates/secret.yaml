{{- $namespace := .Release.Namespace }}
{{- $name := (include "understudy-redis.password" . | fromYaml).name }}
{{- if not (or .Values.existingSecret ((lookup "v1" "Secret" $namespace $name).data).password) }}
{{- /* The volumes outlive the release, and have this password. */}}
{{- $annotations := dict "helm.sh/resource-policy" "keep" }}
{{- $labels := dict }}
{{- /* A hook creates the Secret once, and is no part of a revision. So no rollback or drift correction undoes a rotation. */}}
{{- /* Without a cluster there is not even an empty list. Argo CD would run the hook at every sync. */}}
{{- if lookup "v1" "Secret" $namespace "" }}
  {{- $_ := set $annotations "helm.sh/hook" "pre-install,pre-upgrade" }}
  {{- /* Without its marks of ownership, Helm would refuse a chart that has the Secret in its revisions. */}}
  {{- $_ := set $annotations "meta.helm.sh/release-name" .Release.Name }}
  {{- $_ := set $annotations "meta.helm.sh/release-namespace" $namespace }}
  {{- $_ := set $labels "app.kubernetes.io/managed-by" "Helm" }}
{{- end -}}
apiVersion: v1
kind: Secret
metadata: {{- include "understudy-redis.metadata" (dict "root" . "suffix" "-auth" "labels" $labels "annotations" $annotations) | nindent 2 }}
data:
  password: {{ randAlphaNum 48 | b64enc | quote }}
{{- end }}
