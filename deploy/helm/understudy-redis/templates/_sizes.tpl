{{/* The bytes of a Kubernetes quantity; nothing if it is none. */}}
{{- define "understudy-redis.quantity" -}}
{{- $text := include "understudy-redis.setting" . -}}
{{- $number := regexFind "^[0-9]*\\.?[0-9]+([eE][0-9]+)?" $text -}}
{{- $units := dict "" 1 "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 -}}
{{- $unit := get $units (trimPrefix $number $text) -}}
{{- if and $number $unit }}{{ mulf $number $unit | ceil | int64 }}{{ end -}}
{{- end -}}

{{/* The bytes of a size in Redis's units or in those of Kubernetes; nothing if it is none. To Redis, 1m is a million. */}}
{{- define "understudy-redis.bytes" -}}
{{- $text := include "understudy-redis.setting" . | lower -}}
{{- $number := regexFind "^[0-9]+(\\.[0-9]+)?" $text -}}
{{- $units := dict "" "" "b" "" "k" "k" "m" "M" "g" "G" "kb" "Ki" "mb" "Mi" "gb" "Gi" "ki" "Ki" "mi" "Mi" "gi" "Gi" "ti" "Ti" -}}
{{- $unit := trimPrefix $number $text -}}
{{- if hasKey $units $unit }}{{ include "understudy-redis.quantity" (print $number (get $units $unit)) }}{{ end -}}
{{- end -}}

{{/* Bytes in the largest of Redis's units that divides them. */}}
{{- define "understudy-redis.redisSize" -}}
{{- if not (mod . 1073741824) }}{{ div . 1073741824 }}gb
{{- else if not (mod . 1048576) }}{{ div . 1048576 }}mb
{{- else if not (mod . 1024) }}{{ div . 1024 }}kb
{{- else }}{{ . }}
{{- end -}}
{{- end -}}

{{/* maxmemory, the backlog, the Redis container's resources and the volume, as JSON. */}}
{{- define "understudy-redis.sizes" -}}
{{- $config := ((.Values.spec).redis).config | default dict -}}
{{- $field := "maxmemory" -}}
{{- $given := .Values.maxmemory -}}
{{- if not (kindIs "invalid" $config.maxmemory) -}}
  {{- $field = "spec.redis.config.maxmemory" -}}
  {{- $given = $config.maxmemory -}}
{{- end -}}
{{- /* Helm drops the default of an empty value, and either guess could cost data. */ -}}
{{- if or (kindIs "invalid" $given) (eq (toString $given) "") -}}
  {{- fail (printf "%s is empty. Write a size like 512mb or 1Gi, or 0 for no limit, or remove the line to get the default." $field) -}}
{{- end -}}
{{- $maxmemory := include "understudy-redis.setting" $given -}}
{{- $bytes := include "understudy-redis.bytes" $maxmemory -}}
{{- if not $bytes -}}
  {{- fail (printf "%s: %q is not a size. Write it like 512mb or 1Gi, or 0 for no limit." $field $maxmemory) -}}
{{- end -}}
{{- $bytes = int64 $bytes -}}
{{- if not (regexMatch "^(?i)[0-9]+[kmg]?b?$" $maxmemory) -}}
  {{- $maxmemory = include "understudy-redis.redisSize" $bytes -}}
{{- end -}}

{{- /* Without a limit, everything is sized as for the default. */ -}}
{{- $mib := divf ($bytes | default 268435456) 1048576 | ceil | int64 -}}

{{- /* The backlog holds the writes that a pod misses while it restarts, and counts against maxmemory. */ -}}
{{- $backlog := get $config "repl-backlog-size" | default (printf "%dmb" (div $mib 4 | min 64 | max 1)) -}}

{{- /* A snapshot may double the data in memory, and buffers come on top. */ -}}
{{- $resources := .Values.resources | default dict | deepCopy -}}
{{- if and $resources.requests (not (hasKey $resources.requests "memory")) -}}
  {{- $request := printf "%dMi" (add (mul $mib 2) 256) -}}
  {{- with ($resources.limits).memory -}}
    {{- if lt (include "understudy-redis.quantity" . | int64) (include "understudy-redis.quantity" $request | int64) -}}
      {{- $request = . -}}
    {{- end -}}
  {{- end -}}
  {{- $_ := set $resources.requests "memory" $request -}}
{{- else if and $resources.requests (kindIs "invalid" $resources.requests.memory) -}}
  {{- $_ := unset $resources.requests "memory" -}}
{{- end -}}

{{- /* The volume holds a snapshot, the next one while it is written, and preserved ones. Its template cannot change. */ -}}
{{- $gib := le $mib 1024 | ternary 2 (divf $mib 256 | ceil | int64) -}}
{{- /* An AOF adds its base, as much again of appends, and the next base during a rewrite. */ -}}
{{- if ne (include "understudy-redis.wantedAof" .) "no" }}{{ $gib = divf (mul $mib 6) 1024 | ceil | int64 | max 2 }}{{ end -}}
{{- $volume := dict "size" (printf "%dGi" $gib) "className" "" -}}
{{- range ((include "understudy-redis.live" . | fromJson).set.spec).volumeClaimTemplates -}}
  {{- $volume = dict "size" .spec.resources.requests.storage "className" (.spec.storageClassName | default "") -}}
{{- end -}}
{{- range $key, $value := .Values.storage }}{{ with $value }}{{ $_ := set $volume $key . }}{{ end }}{{ end -}}

{{- dict "field" $field "maxmemory" $maxmemory "bytes" (toString $bytes) "backlog" $backlog "resources" $resources "volume" $volume | toJson -}}
{{- end -}}

{{/*
Arguments: root, bytes. The first pod whose volume is smaller, with that size and the remedy, as JSON. Claims can be expanded, so
only they tell the size. Without a cluster, as under Argo CD, there is not even an empty list, and no pod is named.
*/}}
{{- define "understudy-redis.volumeBelow" -}}
{{- $root := first . -}}
{{- $bytes := last . -}}
{{- $first := (include "understudy-redis.sizes" $root | fromJson).volume.size -}}
{{- $found := dict -}}
{{- if lt (include "understudy-redis.quantity" $first | int64) $bytes -}}
  {{- with lookup "v1" "PersistentVolumeClaim" $root.Release.Namespace "" -}}
    {{- $claimed := dict -}}
    {{- range .items }}{{ $_ := set $claimed .metadata.name .spec.resources.requests.storage }}{{ end -}}
    {{- range include "understudy-redis.pods" $root | fromYamlArray | reverse -}}
      {{- $claim := print "data-" . -}}
      {{- $size := get $claimed $claim | default $first -}}
      {{- if lt (include "understudy-redis.quantity" $size | int64) $bytes -}}
        {{- $remedy := hasKey $claimed $claim | ternary (print "Expand the claim " $claim) "Raise storage.size" -}}
        {{- $found = dict "pod" . "size" $size "remedy" $remedy -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- toJson $found -}}
{{- end -}}
