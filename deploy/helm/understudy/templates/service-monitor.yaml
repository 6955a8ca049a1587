{{- if .Values.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: understudy
  namespace: {{ quote .Release.Namespace }}
  labels: {{ include "understudy.labels" . | fromYaml | merge (dict) .Values.serviceMonitor.labels | toJson }}
spec:
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels: {{ include "understudy.labels" . }}
  endpoints:
    - port: http
      interval: {{ quote .Values.serviceMonitor.interval }}
      honorLabels: true
{{- end }}
