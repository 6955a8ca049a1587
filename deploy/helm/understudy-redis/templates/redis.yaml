{{- $name := .Release.Name }}
{{- $text := include "redis.file" (list . "redis.yaml") }}
{{- $text = $text | replace "secretName: redis-auth" (print "secretName: " (include "redis.secret" . | quote)) }}
{{- $text = regexReplaceAll ": redis-(pods|hooks)" $text (printf ": %s-${1}" $name) }}
{{- $text = regexReplaceAll "(?m)^  name: redis$" $text (printf "  name: %q" $name) }}
{{- $text = $text | replace "app.kubernetes.io/name: redis" (printf "app.kubernetes.io/name: redis, app.kubernetes.io/instance: %q" $name) }}

{{- range splitList "\n---\n" $text }}
  {{- $object := fromYaml . }}
  {{- $_ := set $object.metadata "namespace" $.Release.Namespace }}
  {{- if eq $object.kind "PodDisruptionBudget" }}
    {{- $_ := set $object.spec "minAvailable" (sub $.Values.replicas 1) }}
    {{- $_ := set (first $object.spec.selector.matchExpressions) "values" (include "redis.pods" $ | fromYamlArray) }}
  {{- else if eq $object.kind "StatefulSet" }}
    {{- $pod := $object.spec.template }}
    {{- $claim := (first $object.spec.volumeClaimTemplates).spec }}
    {{- $_ := set $object.spec "replicas" $.Values.replicas }}
    {{- $_ := set $pod.metadata.annotations "checksum/hooks" (include "redis.scripts" $ | sha256sum) }}
    {{- range $pod.spec.containers }}{{ $_ := set . "image" $.Values.image }}{{ end }}
    {{- with $.Values.imagePullSecrets }}{{ $_ := set $pod.spec "imagePullSecrets" . }}{{ end }}
    {{- $_ := set (first $pod.spec.containers) "resources" $.Values.resources }}
    {{- $_ := set $claim.resources.requests "storage" $.Values.storage.size }}
    {{- with $.Values.storage.className }}{{ $_ := set $claim "storageClassName" . }}{{ end }}
  {{- end }}
---
{{ toYaml $object }}
{{- end }}
