{{/*
`helm upgrade --reuse-values` takes the defaults of the installed chart instead of values.yaml, so the templates must
work without any value that the stored ones lack. Template names are shared with a parent chart, hence the prefix.
*/}}

{{/* The name of the group and the StatefulSet. Kubernetes appends 11 characters to it, for a label of at most 63. */}}
{{- define "understudy-redis.name" -}}
{{- $name := .Values.fullnameOverride | default .Release.Name -}}
{{- if or (gt (len $name) 52) (contains "." $name) -}}
  {{- if not ((lookup "apps/v1" "StatefulSet" .Release.Namespace $name).status).replicas -}}
    {{- $name = printf "%s-%s" (regexReplaceAll "-+$" ($name | replace "." "-" | trunc 43) "") (sha256sum $name | trunc 8) -}}
  {{- end -}}
{{- end -}}
{{- $name -}}
{{- end -}}

{{- define "understudy-redis.pods" -}}
{{- $name := include "understudy-redis.name" . -}}
{{- range until (int .Values.replicas) }}
- {{ printf "%s-%d" $name . | quote }}
{{- end }}
{{- end -}}

{{/* What is installed, as JSON. Both are empty for `helm template` and Argo CD. */}}
{{- define "understudy-redis.live" -}}
{{- $name := include "understudy-redis.name" . -}}
{{- $group := dict -}}
{{- if .Capabilities.APIVersions.Has "understudy.dev/v1alpha1" -}}
  {{- $group = lookup "understudy.dev/v1alpha1" "FailoverGroup" .Release.Namespace $name -}}
{{- end -}}
{{- toJson (dict "group" $group "set" (lookup "apps/v1" "StatefulSet" .Release.Namespace $name)) -}}
{{- end -}}

{{/* A StatefulSet's selector cannot change. */}}
{{- define "understudy-redis.selector" -}}
app.kubernetes.io/name: redis
app.kubernetes.io/instance: {{ include "understudy-redis.name" . | quote }}
{{- end -}}

{{/* Arguments: maps. A later one replaces each field that it has, and removes it for a null. */}}
{{- define "understudy-redis.layers" -}}
{{- $result := dict -}}
{{- range . -}}
  {{- range $key, $value := . -}}
    {{- $_ := set $result $key $value -}}
    {{- if kindIs "invalid" $value }}{{ $_ := unset $result $key }}{{ end -}}
  {{- end -}}
{{- end -}}
{{- toYaml $result -}}
{{- end -}}

{{/* Arguments: root, suffix, and optionally labels and annotations. */}}
{{- define "understudy-redis.metadata" -}}
{{- $selector := include "understudy-redis.selector" .root | fromYaml -}}
name: {{ print (include "understudy-redis.name" .root) .suffix | quote }}
namespace: {{ quote .root.Release.Namespace }}
labels: {{- include "understudy-redis.layers" (list $selector .root.Values.commonLabels .labels) | nindent 2 }}
{{- with include "understudy-redis.layers" (list .root.Values.commonAnnotations .annotations) | fromYaml }}
annotations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{/* The Secret and the key of the password. */}}
{{- define "understudy-redis.password" -}}
{{- if .Values.existingSecret -}}
name: {{ quote .Values.existingSecret }}
key: {{ .Values.existingSecretKey | default "password" | quote }}
{{- else -}}
name: {{ print (include "understudy-redis.name" .) "-auth" | quote }}
key: password
{{- end -}}
{{- end -}}

{{/* The Secret and the key of the CA certificate, for the pods and the controller. */}}
{{- define "understudy-redis.ca" -}}
name: {{ .Values.tls.caSecret | default .Values.tls.existingSecret | default "" | quote }}
key: {{ .Values.tls.caKey | default "ca.crt" | quote }}
{{- end -}}

{{/* Arguments: root, image. global.imageRegistry replaces the image's registry. Docker Hub's own images are in library/. */}}
{{- define "understudy-redis.image" -}}
{{- $image := last . -}}
{{- with ((first .).Values.global).imageRegistry | default "" | trimSuffix "/" -}}
  {{- if not (hasPrefix (print . "/") $image) -}}
    {{- $path := regexReplaceAll "^([^/]*[.:][^/]*|localhost)/" $image "" -}}
    {{- if regexMatch "^(docker\\.io/)?[^/]*$" $image }}{{ $path = print "library/" $path }}{{ end -}}
    {{- $image = printf "%s/%s" . $path -}}
  {{- end -}}
{{- end -}}
{{- quote $image -}}
{{- end -}}

{{/* A value as Redis reads it. YAML makes booleans of yes and no, and Helm makes floats of integers. */}}
{{- define "understudy-redis.setting" -}}
{{- if kindIs "bool" . }}{{ ternary "yes" "no" . }}{{ else if kindIs "string" . }}{{ . }}{{ else }}{{ toJson . }}{{ end -}}
{{- end -}}
