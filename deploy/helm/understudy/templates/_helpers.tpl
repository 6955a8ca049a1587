{{/* A file of deploy/kubernetes, moved to the release's namespace. The chart and the overlays share one source. */}}
{{- define "understudy.manifest" -}}
{{- $root := first . -}}
{{- $text := $root.Files.Get (print "manifests/" (last .)) | required (print "the chart lacks manifests/" (last .) ". Build it with: npm run release -- --only chart") -}}
{{- $text | replace "understudy-system" (quote $root.Release.Namespace) -}}
{{- end -}}

{{- define "understudy.labels" -}}
{ app.kubernetes.io/name: understudy, app.kubernetes.io/component: controller }
{{- end -}}
