{{/* Arguments: root, name. A file of deploy/kubernetes/statefulset. Git on Windows checks files out with CRLF. */}}
{{- define "redis.file" -}}
{{- $file := print "generated/" (last .) -}}
{{- (first .).Files.Get $file | required (print "the chart lacks " $file ". Run: npm run generate") | replace "\r" "" -}}
{{- end -}}

{{- define "redis.secret" -}}
{{ .Values.existingSecret | default (print .Release.Name "-auth") }}
{{- end -}}

{{- define "redis.pods" -}}
{{- range until (int .Values.replicas) }}
- {{ printf "%s-%d" $.Release.Name . | quote }}
{{- end }}
{{- end -}}

{{- define "redis.scripts" -}}
{{- range list "hooks.sh" "snapshots.sh" }}
{{ . }}: {{ include "redis.file" (list $ .) | toJson }}
{{- end }}
{{- end -}}
