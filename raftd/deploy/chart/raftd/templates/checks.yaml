{{- /* Rejects combinations of values that values.schema.json cannot explain. Renders nothing. */ -}}
{{- $tls := .Values.tls }}
{{- if and $tls.certManager.enabled (or $tls.secret $tls.rootSecret) }}
{{- fail "tls.certManager.enabled creates the secrets; remove tls.secret and tls.rootSecret" }}
{{- end }}
{{- if and $tls.rootSecret (not $tls.secret) }}
{{- fail "tls.rootSecret needs the members' certificate; set tls.secret" }}
{{- end }}
{{- if and $tls.secret $tls.clientAuth (not $tls.rootSecret) }}
{{- fail "raftctl in the pods needs a client certificate; set tls.rootSecret, or tls.clientAuth=false" }}
{{- end }}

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

{{- if and .Values.restore.from .Release.IsUpgrade }}
{{- fail "restore.from works only with 'helm install'; upgrade with --set restore.from= --set restore.claim=" }}
{{- end }}
{{- if and .Values.restore.from (ne (int .Values.replicas) 1) }}
{{- fail "restore.from restores one member; install with replicas=1, then upgrade to more" }}
{{- end }}

{{- if .Release.IsUpgrade }}
{{- $deployed := dig "data" "members" "" (lookup "v1" "ConfigMap" .Release.Namespace (include "raftd.name" .)) | splitList "," | first }}
{{- $wanted := include "raftd.members" . | splitList "," | first }}
{{- if and $deployed (ne $deployed $wanted) }}
{{- fail (printf "this upgrade would change the peer URLs from %s to %s; keep the scheme, clusterDomain and ports.peer, or restore a backup into a new release" $deployed $wanted) }}
{{- end }}
{{- end }}
