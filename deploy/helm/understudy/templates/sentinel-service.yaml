{{- if .Values.sentinel.enabled }}
apiVersion: v1
kind: Service
metadata:
  name: understudy-sentinel
  namespace: {{ quote .Release.Namespace }}
  labels: {{ include "understudy.labels" . }}
  annotations: {{ toJson .Values.sentinel.service.annotations }}
spec:
  type: {{ .Values.sentinel.service.type }}
  selector: {{ include "understudy.labels" . }}
  ports:
    - { name: sentinel, port: {{ .Values.sentinel.service.port }}, targetPort: sentinel, protocol: TCP }
{{- end }}
