{{- $deployment := include "understudy.manifest" (list . "base/deployment.yaml") | fromYaml }}
{{- $pod := $deployment.spec.template.spec }}
{{- $container := first $pod.containers }}
{{- $args := $container.args }}
{{- $volumes := concat $pod.volumes .Values.extraVolumes }}
{{- $mounts := concat $container.volumeMounts .Values.extraVolumeMounts }}

{{- if eq .Values.scope "namespace" }}
  {{- $args = append $args "--namespace=$(POD_NAMESPACE)" }}
{{- end }}

{{- with .Values.selector }}
  {{- $args = append $args (print "--selector=" .) }}
{{- end }}

{{- if .Values.sentinel.enabled }}
  {{- $args = append $args "--sentinel=[::]:26379" }}
  {{- $_ := set $container "ports" (append $container.ports (dict "name" "sentinel" "containerPort" 26379 "protocol" "TCP")) }}
  {{- with .Values.sentinel.passwordSecret }}
    {{- $args = append $args "--sentinel-password-from=/etc/understudy/sentinel/password" }}
    {{- $volumes = append $volumes (dict "name" "sentinel" "secret" (dict "secretName" .)) }}
    {{- $mounts = append $mounts (dict "name" "sentinel" "mountPath" "/etc/understudy/sentinel" "readOnly" true) }}
  {{- end }}
{{- end }}

{{- if .Values.backups.enabled }}
  {{- $claim := .Values.backups.existingClaim | default "understudy-backups" }}
  {{- $volumes = append $volumes (dict "name" "backups" "persistentVolumeClaim" (dict "claimName" $claim)) }}
  {{- $mounts = append $mounts (dict "name" "backups" "mountPath" "/var/lib/understudy-controller/backups") }}
  {{- $_ := set $pod.securityContext "fsGroup" $pod.securityContext.runAsGroup }}
  {{- if eq .Values.backups.accessMode "ReadWriteOnce" }}
    {{- $sameNode := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $deployment.spec.selector }}
    {{- $_ := set $pod "affinity" (dict "podAffinity" (dict "requiredDuringSchedulingIgnoredDuringExecution" (list $sameNode))) }}
  {{- end }}
{{- end }}

{{- with int .Values.restore.hostPort }}
  {{- if and $pod.affinity.podAffinity (gt (int $.Values.replicaCount) 1) }}
    {{- fail "restore.hostPort needs a node per replica, but ReadWriteOnce puts them on one. Use ReadWriteMany or replicaCount=1." }}
  {{- end }}
  {{- $hostIp := dict "name" "HOST_IP" "valueFrom" (dict "fieldRef" (dict "fieldPath" "status.hostIP")) }}
  {{- $address := dict "name" "UNDERSTUDY_RESTORE_ADDRESS" "value" (printf "$(HOST_IP):%d" .) }}
  {{- $_ := set $container "env" (concat $container.env (list $hostIp $address)) }}
  {{- $_ := set $container "ports" (append $container.ports (dict "name" "restore" "containerPort" . "hostPort" . "protocol" "TCP")) }}
  {{- /* An additional pod might find no node with the port free. */}}
  {{- $_ := set $deployment.spec.strategy "rollingUpdate" (dict "maxSurge" 0 "maxUnavailable" 1) }}
{{- end }}

{{- $_ := set $container "image" (printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion)) }}
{{- $_ := set $container "imagePullPolicy" .Values.image.pullPolicy }}
{{- $_ := set $container "args" (concat $args .Values.extraArgs) }}
{{- $_ := set $container "resources" .Values.resources }}
{{- $_ := set $container "volumeMounts" $mounts }}
{{- $_ := set $pod "volumes" $volumes }}
{{- $_ := set $pod "tolerations" (concat $pod.tolerations .Values.tolerations) }}
{{- $_ := mergeOverwrite $pod.nodeSelector .Values.nodeSelector }}
{{- $_ := set $deployment.spec "replicas" .Values.replicaCount }}
{{- with .Values.imagePullSecrets }}{{ $_ := set $pod "imagePullSecrets" . }}{{ end }}
{{- with .Values.priorityClassName }}{{ $_ := set $pod "priorityClassName" . }}{{ end }}
{{- with .Values.podAnnotations }}{{ $_ := set $deployment.spec.template.metadata "annotations" . }}{{ end }}
{{ toYaml $deployment }}
