{{- if not .Values.existingSecret }}
{{- $name := include "redis.secret" . }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  namespace: {{ quote .Release.Namespace }}
  # The volumes outlive the release, and have this password.
  annotations: { helm.sh/resource-policy: keep }
data:
  password: {{ ((lookup "v1" "Secret" .Release.Namespace $name).data).password | default (randAlphaNum 48 | b64enc) | quote }}
{{- end }}
