{{/* A file of deploy/kubernetes, moved to the release's namespace. The chart and the overlays share one source. */}}
{{- define "understudy.manifest" -}}
{{- $root := first . -}}
{{- $text := $root.Files.Get (print "manifests/" (last .)) | required (print "the chart lacks manifests/" (last .) ". Build it with: npm run release -- --only chart") -}}
{{- with $root.Values.selector -}}
  {{- /* A shard has its own Lease and Secret, named as in controller/stores/kubernetes/shards/shard.ts. */ -}}
  {{- $hash := sha256sum . | trunc 10 -}}
  {{- $text = $text | replace "[understudy-controller]" (printf "[understudy-controller-%s]" $hash) | replace "understudy-passwords" (print "understudy-passwords-" $hash) -}}
{{- end -}}
{{- $text | replace "understudy-system" (quote $root.Release.Namespace) -}}
{{- end -}}

{{/* Releases cannot share cluster-wide objects, so a shard's ClusterRole and binding are named after its namespace. */}}
{{- define "understudy.controllerRole" -}}
{{- $text := include "understudy.manifest" (list . (printf "overlays/%s/controller-role.yaml" .Values.scope)) -}}
{{- if and .Values.selector (eq .Values.scope "cluster") -}}
  {{- $text = regexReplaceAll "(?m)(^  |ClusterRole, )name: understudy-controller" $text (print "${0}-" .Release.Namespace) -}}
{{- end -}}
{{- $text -}}
{{- end -}}

{{- define "understudy.labels" -}}
{ app.kubernetes.io/name: understudy, app.kubernetes.io/component: controller }
{{- end -}}
