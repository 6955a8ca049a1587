apiVersion: v1
kind: ConfigMap
metadata: { name: {{ .Release.Name }}-hooks, namespace: {{ quote .Release.Namespace }} }
data: {{- include "redis.scripts" . | fromYaml | toYaml | nindent 2 }}
