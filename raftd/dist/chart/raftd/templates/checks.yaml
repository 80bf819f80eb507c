{{- /* Rejects combinations of values that values.schema.json cannot explain. Renders nothing. */ -}}
{{- if and (.Values.serviceAccount).annotations (not (.Values.serviceAccount).create) }}
{{- fail "serviceAccount.annotations apply only to an account that the chart creates; set serviceAccount.create=true" }}
{{- end }}

{{- range $section, $key := dict "backup" "to" "restore" "from" }}
{{- $values := get $.Values $section }}
{{- $place := get $values $key }}
{{- if and $values.claim (not (regexMatch (printf "^/%s(/|$)" $section) (clean $place))) }}
{{- fail (printf "%s.claim is mounted at /%s, but %s.%s is %q; set it to a path there" $section $section $section $key $place) }}
{{- end }}
{{- if and $place (not $values.claim) (not (hasPrefix "s3://" $place)) }}
{{- fail (printf "%s.%s is %q, which is not an s3:// URL; set %s.claim to the claim that holds it" $section $key $place $section) }}
{{- end }}
{{- end }}
{{- if and .Values.restore.id (not .Values.restore.from) }}
{{- fail (printf "restore.id is %q, but restore.from names no backup; set it, or clear restore.id" (toString .Values.restore.id)) }}
{{- end }}
{{- if regexMatch (printf "^data-%s-[0-9]+$" (include "raftd.name" .)) (.Values.backup.claim | default "") }}
{{- fail (printf "backup.claim is %s, a member's own claim; name a separate claim that all members can mount" .Values.backup.claim) }}
{{- end }}
{{- range .Values.restore.args }}
{{- if regexMatch "^--?data-dir(=|$)" . }}
{{- fail (printf "restore.args has %s, so the members would not find the restored data; remove it" .) }}
{{- end }}
{{- end }}

{{- $follow := .Values.follow | default dict }}
{{- $ownHost := printf "(?i)://(%s|%[1]s-[0-9]+\\.%[1]s-headless)(\\.%s(\\.svc(\\.%s)?)?)?:" (include "raftd.name" .) .Release.Namespace (regexQuoteMeta .Values.clusterDomain) }}
{{- range $follow.urls }}
{{- /* This comes first, because the other messages repeat the URL. */}}
{{- if contains "@" . }}
{{- fail "follow.urls has a URL with a login; remove the login, and set follow.user and follow.passwordSecret" }}
{{- end }}
{{- $port := regexFind ":[0-9]+/?$" . | trimAll ":/" | atoi }}
{{- if not (and (regexMatch `^(?i)https?://([-._a-z0-9]+|\[[.:0-9a-f]+\]):[0-9]+/?$` .) (le 1 $port) (le $port 65535)) }}
{{- fail (printf "follow.urls has %q, which is no client URL; use https://HOST:PORT or http://HOST:PORT" .) }}
{{- end }}
{{- if regexMatch $ownHost . }}
{{- fail (printf "follow.urls has %q, which is this release; name the source, and give the copy another name or namespace" .) }}
{{- end }}
{{- end }}
{{- if $follow.urls }}
{{- if .Values.restore.from }}
{{- fail "follow.urls and restore.from exclude each other, because restored data is not a copy; while the source runs, clear restore.from and install a new copy; clear follow.urls only when the source is stopped for good" }}
{{- end }}
{{- if and $follow.passwordSecret (not $follow.user) }}
{{- fail "follow.passwordSecret needs a user; set follow.user" }}
{{- end }}
{{- if and $follow.user (not $follow.passwordSecret) }}
{{- fail "follow.user needs a password; set follow.passwordSecret" }}
{{- end }}
{{- if and (or $follow.caSecret $follow.certSecret) (not (include "raftd.followUrls" . | lower | contains "https://")) }}
{{- fail "follow.caSecret and follow.certSecret apply only to TLS; use https:// in follow.urls, or clear them" }}
{{- end }}
{{- range .Values.extraArgs }}
{{- if regexMatch "^--?force-new-cluster(=true)?$" . }}
{{- fail (printf "extraArgs has %s, with which a copy does not start; remove it, or clear follow.urls" .) }}
{{- end }}
{{- end }}
{{- else if and .Release.IsInstall (values $follow | compact) }}
{{- /* An upgrade may keep the credentials, so that clearing the URLs is enough after a promotion. */}}
{{- fail "follow has credentials, but follow.urls names no source; set it, or clear the credentials" }}
{{- end }}

{{- /* An S3 target that a release already runs with stays allowed. */}}
{{- $running := dig "spec" "template" "spec" "containers" (list dict) (lookup "apps/v1" "StatefulSet" .Release.Namespace (include "raftd.name" .)) | first }}
{{- $resources := .Values.resources | default dict }}
{{- with ($resources.limits).memory }}
{{- /* From about 512Mi on, a member runs, and only warns about its heap. */}}
{{- if lt (include "raftd.quantity" . | float64) 5e8 }}
{{- fail (printf "resources.limits.memory is %v, which is too small for a member's heap; set it to 1Gi or more" .) }}
{{- end }}
{{- end }}
{{- range $resource, $limit := $resources.limits }}
{{- $request := get ($resources.requests | default dict) $resource }}
{{- if and $limit $request (gt (include "raftd.quantity" $request | float64) (include "raftd.quantity" $limit | float64)) }}
{{- fail (printf "resources.requests.%s is %v, which exceeds the limit of %v; lower the request or raise the limit" $resource $request $limit) }}
{{- end }}
{{- end }}
{{- if and .Release.IsInstall (lt (include "raftd.quantity" .Values.persistence.size | float64) 25e7) }}
{{- fail (printf "persistence.size is %s, which is too small for a member's log; set it to 1Gi or more" .Values.persistence.size) }}
{{- end }}

{{- $account := .Values.serviceAccount | default dict }}
{{- /* EKS Pod Identity needs no annotation; it refers to the account by its name. */}}
{{- $hasRole := or $account.annotations $account.name }}
{{- range $key, $use := dict "backup.to" (list .Values.backup.to .Values.extraArgs) "restore.from" (list .Values.restore.from .Values.restore.args) }}
{{- $place := first $use | default "" }}
{{- if hasPrefix "s3://" $place }}
{{- if not (regexMatch "^s3://[^/ ]+(/|$)" $place) }}
{{- fail (printf "%s is %q, which names no bucket; use s3://BUCKET/PREFIX" $key $place) }}
{{- end }}
{{- $hasOwnKeys := toJson (list (last $use) $.Values.extraEnv) | regexMatch "(?i)AWS_ACCESS_KEY_ID|AWS_ROLE_ARN|AWS_CONTAINER_CREDENTIALS_FULL_URI|backup.s3.(access.key|credentials.file)" }}
{{- $runsWithoutKeys := and (has (print "--backup-to=" $place) ($running.args | default list)) (not (toJson $running | contains "AWS_")) }}
{{- if not (or $.Values.s3.credentialsSecret $hasRole $hasOwnKeys $runsWithoutKeys) }}
{{- fail (printf "%s is %q, but the pods have no credentials for S3; set s3.credentialsSecret, or serviceAccount.annotations with a role, or serviceAccount.name for an account that has a role or an EKS Pod Identity, even if that name is default" $key $place) }}
{{- end }}
{{- if not (regexMatch "^((?i)https?://.+)?$" ($.Values.s3.endpoint | default "")) }}
{{- fail (printf "s3.endpoint is %q, which is no URL; use https://HOST or http://HOST, optionally with a port" $.Values.s3.endpoint) }}
{{- end }}
{{- end }}
{{- end }}
{{- if and .Values.s3.sse (not (hasPrefix "s3://" (.Values.backup.to | default ""))) }}
{{- fail "s3.sse applies only to an s3:// URL in backup.to; set that, or remove s3.sse" }}
{{- end }}
{{- if and .Values.s3.sseKmsKeyId (not (hasPrefix "aws:kms" (.Values.s3.sse | default ""))) }}
{{- fail "s3.sseKmsKeyId needs encryption with KMS; set s3.sse to aws:kms" }}
{{- end }}
{{- if and .Values.backup.to (not (regexMatch "^([0-9.]+(ns|us|ms|s|m|h|d))*$" (.Values.backup.retention | default ""))) }}
{{- fail (printf "backup.retention is %q, which is no duration; use a value such as 12h or 7d" .Values.backup.retention) }}
{{- end }}

{{- if ne (values .Values.ports | toStrings | uniq | len) 3 }}
{{- fail (printf "ports is %s; use three different ports" (toJson .Values.ports)) }}
{{- end }}
{{- range .Values.extraVolumes }}
{{- with (.persistentVolumeClaim).claimName }}
{{- if has . (list $.Values.backup.claim $.Values.restore.claim) }}
{{- fail (printf "extraVolumes repeats the claim %s, and a pod with one claim in two volumes never starts; remove that volume" .) }}
{{- end }}
{{- end }}
{{- end }}
{{- range .Values.extraArgs }}
{{- if and (gt (int $.Values.replicas) 1) (regexMatch "^--?force-new-cluster(=true)?$" .) }}
{{- fail (printf "extraArgs has %s, which would turn each pod into a cluster of its own; use restore.from instead" .) }}
{{- end }}
{{- if and (regexMatch "^--?data-dir=/" .) (not (contains "=/var/lib/raftd" .)) (not $.Values.extraVolumes) (not $.Values.restore.from) }}
{{- fail (printf "extraArgs has %s, which is not on the member's volume; remove it" .) }}
{{- end }}
{{- if and $.Values.restore.from (regexMatch "^--?data-dir(=|$)" .) }}
{{- fail (printf "extraArgs has %s, so the members would not find the restored data; remove it" .) }}
{{- end }}
{{- end }}
