{{- $name := include "understudy-redis.name" . }}
{{- $pods := include "understudy-redis.pods" . | fromYamlArray }}
{{- $sizes := include "understudy-redis.sizes" . | fromJson }}

{{- /* An upgrade does not undo a switchover. If it removes the requested pod, the primary moves only if it must. */}}
{{- $live := (include "understudy-redis.live" . | fromJson).group }}
{{- $primary := first $pods }}
{{- range list ($live.status).currentPrimary ($live.spec).primary }}
  {{- if has . $pods }}{{ $primary = . }}{{ end }}
{{- end }}

{{- $nodes := list }}
{{- range $pods }}
  {{- $host := printf "%s.%s-pods.%s.svc.%s" . $name $.Release.Namespace $.Values.clusterDomain }}
  {{- $nodes = append $nodes (dict "name" . "redis" (dict "host" $host)) }}
{{- end }}

{{- $redis := dict "auth" (dict "passwordFrom" (dict "secret" (include "understudy-redis.password" . | fromYaml))) }}
{{- $_ := set $redis "config" (dict "save" "60 1" "appendonly" (include "understudy-redis.aof" .)) }}
{{- /* The start script keeps every module and user in redis.conf, so a rewrite is safe. */}}
{{- $_ := set $redis "configRewrite" "Always" }}
{{- if (.Values.tls).enabled }}
  {{- $_ := set $redis "tls" (dict "caFrom" (dict "secret" (include "understudy-redis.ca" . | fromYaml))) }}
  {{- range $field, $key := dict "restoreCertFrom" "tls.crt" "restoreKeyFrom" "tls.key" }}
    {{- $_ := set $redis.tls $field (dict "secret" (dict "name" ($.Values.tls.existingSecret | toString) "key" $key)) }}
  {{- end }}
{{- end }}

{{- $spec := dict "primary" $primary "nodes" $nodes "redis" $redis "divergedData" (dict "sidecarPort" 6380) }}
{{- /* Nothing can prove that an unreachable pod is off. Without its replica, it refuses writes by itself. */}}
{{- $_ := set $spec "failover" (dict "fencing" "BestEffort") }}
{{- /* A pod hands over before it stops, so a closed port means a crash. Its restart may load for long, and has older data. */}}
{{- $_ := set $spec.failover "stoppedGraceSeconds" 0 }}
{{- /* A value that was set on the group itself stays. */}}
{{- range ($live.metadata).managedFields }}
  {{- if and (not (hasPrefix "helm" .manager)) (hasKey (dig "fieldsV1" "f:spec" "f:failover" dict .) "f:stoppedGraceSeconds") }}
    {{- $_ := set $spec.failover "stoppedGraceSeconds" $live.spec.failover.stoppedGraceSeconds }}
  {{- end }}
{{- end }}
{{- include "understudy-redis.merge" (list $spec .Values.spec) }}
{{- $_ := set $spec "primary" ($spec.primary | default $primary) }}
{{- $_ := set $spec.redis.config "maxmemory" $sizes.maxmemory }}
{{- $_ := set $spec.redis.config "repl-backlog-size" $sizes.backlog }}
{{- /* The CRD takes strings and integers, but YAML makes booleans of yes and no. */}}
{{- range $key, $value := $spec.redis.config }}
  {{- if or (kindIs "bool" $value) (and (kindIs "float64" $value) (ne $value (floor $value))) }}
    {{- $_ := set $spec.redis.config $key (include "understudy-redis.setting" $value) }}
  {{- end }}
{{- end -}}

apiVersion: understudy.dev/v1alpha1
kind: FailoverGroup
metadata: {{- include "understudy-redis.metadata" (dict "root" . "suffix" "") | nindent 2 }}
spec: {{- toYaml $spec | nindent 2 }}
