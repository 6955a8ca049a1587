{{- $name := .Release.Name }}
{{- $pods := include "redis.pods" . | fromYamlArray }}
{{- $group := include "redis.file" (list . "group.yaml") | fromYaml }}

{{- $live := dict }}
{{- if .Capabilities.APIVersions.Has $group.apiVersion }}
  {{- $live = lookup $group.apiVersion $group.kind .Release.Namespace $name }}
{{- end }}
{{- with ($live.status).currentPrimary }}
  {{- if not (has . $pods) }}
    {{- fail (printf "replicas: this would remove the primary, %s. First run: kubectl understudy switchover %s --wait -n %s --group %s" . (first $pods) $.Release.Namespace $name) }}
  {{- end }}
{{- end }}

{{- $nodes := list }}
{{- range $pods }}
  {{- $host := printf "%s.%s-pods.%s.svc.%s" . $name $.Release.Namespace $.Values.clusterDomain }}
  {{- $nodes = append $nodes (dict "name" . "redis" (dict "host" $host)) }}
{{- end }}
{{- $_ := set $group "metadata" (dict "name" $name "namespace" .Release.Namespace) }}
{{- $_ := set $group.spec "nodes" $nodes }}
{{- /* An upgrade does not undo a switchover. */}}
{{- $requested := ($live.spec).primary | default "" }}
{{- $_ := set $group.spec "primary" (has $requested $pods | ternary $requested (first $pods)) }}
{{- $_ := set $group.spec.redis.auth.passwordFrom.secret "name" (include "redis.secret" .) }}
{{- $_ := set $group.spec.redis.config "maxmemory" (kindIs "string" .Values.maxmemory | ternary .Values.maxmemory (int64 .Values.maxmemory) | toString) }}
{{- $_ := set $group.spec.redis.config "appendonly" (.Values.appendonly | ternary "yes" "no") }}
{{- $_ := mergeOverwrite $group.spec .Values.spec }}
{{ toYaml $group }}
