{{- /* Refuses values that do not fit together. Helm applies objects one by one, so the API server's refusal would come too late. */}}
{{- $name := include "understudy-redis.name" . }}
{{- $namespace := .Release.Namespace }}
{{- $live := include "understudy-redis.live" . | fromJson }}
{{- $sizes := include "understudy-redis.sizes" . | fromJson }}
{{- $tls := .Values.tls | default dict }}

{{- /* All charts of a release share .Release. Without a cluster, as in `helm template`, nothing is overwritten. */}}
{{- $mark := print "understudy-redis/" $name }}
{{- $other := get .Release $mark }}
{{- if and $other (ne $other .Template.BasePath) (.Capabilities.APIVersions.Has "understudy.dev/v1alpha1") }}
  {{- fail (printf "%s and %s would both be named %s. Give one of them a fullnameOverride." (base (dir $other)) .Chart.Name $name) }}
{{- end }}
{{- $_ := set .Release $mark .Template.BasePath }}

{{- $pods := include "understudy-redis.pods" . | fromYamlArray }}
{{- with (.Values.spec).primary }}
  {{- if not (has . $pods) }}
    {{- fail (printf "spec.primary: with %d replicas there is no pod %s. Name one of %s, or remove the value." (len $pods) . (join ", " $pods)) }}
  {{- end }}
{{- end }}

{{- range $field := list "commonLabels" "podLabels" }}
  {{- range $key, $value := include "understudy-redis.selector" $ | fromYaml }}
    {{- if ne $value (dig $key $value (index $.Values $field | default dict)) }}
      {{- fail (printf "%s: %s must be %s, because the StatefulSet selects its pods by it. Remove that label." $field $key $value) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- $owned := list "port" "tls-port" "tls-cert-file" "tls-key-file" "tls-ca-cert-file" "tls-replication" "bind" "dir" "dbfilename" "appendfilename" "appenddirname" "aclfile" "daemonize" }}
{{- $owned = concat $owned (list "requirepass" "masterauth" "masteruser" "replicaof" "slaveof" "replica-announce-ip" "min-replicas-to-write" "min-slaves-to-write" "cluster-enabled") }}
{{- $managed := concat (list "maxmemory" "appendonly" "save" "repl-backlog-size") (((.Values.spec).redis).config | default dict | keys) }}
{{- range $key, $_ := .Values.startConfig }}
  {{- if eq $key "loadmodule" }}
    {{- fail "startConfig.loadmodule: list the modules in the value `modules` instead." }}
  {{- else if eq $key "rename-command" }}
    {{- range regexFindAll "(?i)(^|\")(config|info|replicaof|client|acl|ping|psync|replconf|subscribe|pubsub|eval|multi|exec) " (toJson (index $.Values.startConfig $key)) 1 }}
      {{- fail (printf "startConfig.rename-command: the pods and the controller need %s. Remove that entry, and deny the command to an ACL user instead." (trimAll "\" " . | upper)) }}
    {{- end }}
  {{- else if has $key $owned }}
    {{- fail (printf "startConfig.%s: the pods and the controller depend on their own value for it. Remove it." $key) }}
  {{- else if has $key $managed }}
    {{- fail (printf "startConfig.%s: the controller would replace it with the value in spec.redis.config. Set it only there." $key) }}
  {{- end }}
{{- end }}

{{- if and ((.Values.metrics).podMonitor).enabled (not .Values.metrics.enabled) }}
  {{- fail "metrics.podMonitor.enabled: there is no exporter to scrape. Set metrics.enabled=true too." }}
{{- end }}

{{- /* A Secret may come later, as from cert-manager. One that lacks a key would keep a restarted pod down. */}}
{{- $needed := list }}
{{- with .Values.existingSecret }}
  {{- $needed = append $needed (list . ($.Values.existingSecretKey | default "password") "Set existingSecretKey to the key of the password.") }}
{{- end }}
{{- if $tls.enabled }}
  {{- $secret := required "tls.enabled needs tls.existingSecret: the name of a Secret with tls.crt, tls.key and ca.crt." $tls.existingSecret }}
  {{- range list "tls.crt" "tls.key" }}
    {{- $needed = append $needed (list $secret . "Set tls.existingSecret to a Secret of the type kubernetes.io/tls.") }}
  {{- end }}
  {{- $ca := include "understudy-redis.ca" . | fromYaml }}
  {{- $needed = append $needed (list $ca.name $ca.key "Set tls.caSecret and tls.caKey to the issuer's certificate.") }}
{{- end }}
{{- range $needed }}
  {{- $secret := lookup "v1" "Secret" $namespace (index . 0) }}
  {{- if and $secret (not (get ($secret.data | default dict) (index . 1))) }}
    {{- fail (printf "The Secret %s has no key %s. %s" (index . 0) (index . 1) (index . 2)) }}
  {{- end }}
{{- end }}

{{- $liveLimit := "" }}
{{- with $live.set.spec }}
  {{- $liveLimit = (((first .template.spec.containers).resources).limits).memory | default "" }}
  {{- $hasTls := false }}
  {{- range .template.spec.volumes }}{{ if eq .name "tls" }}{{ $hasTls = true }}{{ end }}{{ end }}
  {{- if and (lt (len $pods) (int .replicas)) (ne $hasTls ($tls.enabled | default false)) }}
    {{- fail "replicas: no pod can hand over while tls.enabled changes, so this could remove the primary. Change one of them, wait for Ready, and then change the other." }}
  {{- end }}
  {{- $claim := (first .volumeClaimTemplates).spec }}
  {{- $size := $claim.resources.requests.storage }}
  {{- $class := $claim.storageClassName | default "" }}
  {{- if or (ne $class $sizes.volume.className) (ne (include "understudy-redis.quantity" $size) (include "understudy-redis.quantity" $sizes.volume.size)) }}
    {{- fail (printf "storage: the StatefulSet has size %s and className %q, which Kubernetes cannot change. To grow the volumes, keep these values and expand the claims. To use other values for new volumes, remove the StatefulSet without its pods, and upgrade again: kubectl -n %s delete statefulset %s --cascade=orphan" $size $class $namespace $name) }}
  {{- end }}
{{- end }}

{{- /* A combination of sizes that already runs is never refused. */}}
{{- $bytes := int64 $sizes.bytes }}
{{- $liveConfig := (($live.group.spec).redis).config | default dict }}
{{- $isNew := ne $sizes.bytes (include "understudy-redis.bytes" (get $liveConfig "maxmemory")) }}
{{- $subject := printf "%s is %s" $sizes.field $sizes.maxmemory }}
{{- if $bytes }}
  {{- if and $isNew (lt $bytes 4194304) }}
    {{- fail (printf "%s, which is %d bytes and leaves Redis no room for data. Give at least 4mb, with a unit: 512mb or 1Gi." $subject $bytes) }}
  {{- end }}

  {{- $backlog := include "understudy-redis.bytes" $sizes.backlog }}
  {{- if and (ge (int64 $backlog) $bytes) (or $isNew (ne $backlog (include "understudy-redis.bytes" (get $liveConfig "repl-backlog-size")))) }}
    {{- fail (printf "%s, and spec.redis.config.repl-backlog-size would take all of it. Lower the backlog, or remove it to get a size that fits." $subject) }}
  {{- end }}

  {{- /* Advice that makes room for maxmemory must not leave Redis with more than it requests. */}}
  {{- $andRequest := "" }}
  {{- with ((.Values.resources).requests).memory }}
    {{- if lt (include "understudy-redis.quantity" . | int64) $bytes }}
      {{- $andRequest = printf " and raise resources.requests.memory from %s to twice maxmemory" (include "understudy-redis.setting" .) }}
    {{- end }}
  {{- end }}

  {{- with ($sizes.resources.limits).memory }}
    {{- $limit := include "understudy-redis.quantity" . }}
    {{- if and $limit (le (int64 $limit) $bytes) (or $isNew (ne $limit (include "understudy-redis.quantity" $liveLimit))) }}
      {{- fail (printf "%s, but resources.limits.memory is %s, so the kernel would kill Redis before it is full. Allow twice maxmemory%s, or lower maxmemory." $subject (include "understudy-redis.setting" .) $andRequest) }}
    {{- end }}
  {{- end }}

  {{- if $isNew }}
    {{- with include "understudy-redis.volumeBelow" (list . $bytes) | fromJson }}
      {{- fail (printf "%s, but the volume of %s has %s and could not hold a snapshot. %s to six times maxmemory%s, or lower maxmemory." $subject .pod .size .remedy $andRequest) }}
    {{- end }}
  {{- end }}
{{- end }}
