{{/* The setting appendonly as the values ask for it: yes, no, or default for an AOF that nobody has chosen. */}}
{{- define "understudy-redis.wantedAof" -}}
{{- $config := ((.Values.spec).redis).config | default dict -}}
{{- $live := (((include "understudy-redis.live" . | fromJson).group.spec).redis).config | default dict -}}
{{- if not (kindIs "invalid" $config.appendonly) -}}
  {{- include "understudy-redis.setting" $config.appendonly -}}
{{- else if not (or (kindIs "invalid" .Values.appendonly) (include "understudy-redis.isReusedFalse" .)) -}}
  {{- include "understudy-redis.setting" .Values.appendonly -}}
{{- else if eq ($live.appendonly | toString) "yes" -}}
  {{- /* Only a choice turns an AOF off. */ -}}
  yes
{{- else if and (kindIs "string" $config.save) (eq $config.save "") -}}
  {{- /* A cache without any persistence. */ -}}
  no
{{- else -}}
  default
{{- end -}}
{{- end -}}

{{/* Not empty if `appendonly: false` may be no choice, but the earlier default that --reuse-values has kept. */}}
{{- define "understudy-redis.isReusedFalse" -}}
{{- if and (eq (toString .Values.appendonly) "false") (not .Values.defaultsVersion) }}true{{ end -}}
{{- end -}}

{{/*
The first volume that has no room for the default AOF, as JSON. A full volume would stop all writes. The snapshot, the
AOF's base, its appends and the next base may each be as large as the data.
*/}}
{{- define "understudy-redis.volumeWithoutRoom" -}}
{{- $needed := (include "understudy-redis.sizes" . | fromJson).bytes | int64 | mul 4 -}}
{{- include "understudy-redis.volumeBelow" (list . $needed) -}}
{{- end -}}

{{/* The setting appendonly of the group. */}}
{{- define "understudy-redis.aof" -}}
{{- $wanted := include "understudy-redis.wantedAof" . -}}
{{- if ne $wanted "default" -}}
  {{- $wanted -}}
{{- else -}}
  {{- include "understudy-redis.volumeWithoutRoom" . | fromJson | empty | ternary "yes" "no" -}}
{{- end -}}
{{- end -}}
