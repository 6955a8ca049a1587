{{- if .Values.crds.enabled }}
{{- /* A template, because Helm never upgrades crds/. Kept, because deleting it would delete every group. */}}
{{- $crd := include "understudy.manifest" (list . "base/failovergroups.understudy.dev.yaml") | fromYaml }}
{{- $_ := set $crd.metadata "annotations" (dict "helm.sh/resource-policy" "keep") }}
{{ toYaml $crd }}
---
{{ include "understudy.manifest" (list . "base/user-roles.yaml") }}
{{- end }}
