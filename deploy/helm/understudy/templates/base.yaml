{{ include "understudy.controllerRole" . }}
{{- /* Every resource of the base that has no template of its own. */}}
{{- $base := include "understudy.manifest" (list . "base/kustomization.yaml") | fromYaml }}
{{- range without $base.resources "failovergroups.understudy.dev.yaml" "user-roles.yaml" "deployment.yaml" }}
---
{{ include "understudy.manifest" (list $ (print "base/" .)) }}
{{- end }}
