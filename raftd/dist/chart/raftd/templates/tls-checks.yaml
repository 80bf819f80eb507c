{{- /* Rejects TLS values that contradict each other or the existing release. Where 'lookup' sees nothing, the hooks refuse. Renders nothing. */ -}}
{{- $tls := .Values.tls }}
{{- $name := include "raftd.name" . }}
{{- $source := include "raftd.tlsSource" . }}
{{- if and $tls.certManager.enabled (or $tls.secret $tls.rootSecret) }}
{{- fail "tls.certManager.enabled creates the secrets; remove tls.secret and tls.rootSecret" }}
{{- end }}
{{- if and $tls.rootSecret (not $tls.secret) }}
{{- fail "tls.rootSecret needs the members' certificate; set tls.secret" }}
{{- end }}
{{- if and $tls.secret $tls.clientAuth (not $tls.rootSecret) }}
{{- fail "raftctl in the pods needs a client certificate; set tls.rootSecret, or tls.clientAuth=false" }}
{{- end }}
{{- if and (eq (toString $tls.enabled) "false") (ne $source "none") }}
{{- fail "tls.enabled=false contradicts tls.secret and tls.certManager.enabled; remove one of them" }}
{{- end }}
{{- if and (or $tls.clients $tls.dnsNames) (ne $source "job") }}
{{- fail (printf "tls.clients and tls.dnsNames apply only to certificates that the chart creates, but this release uses %s; remove them" (get (dict "none" "clear text" "secret" "tls.secret" "certManager" "tls.certManager") $source)) }}
{{- end }}
{{- if and (eq $source "none") (not (include "raftd.choosesOpenPort" .)) (include "raftd.followUrls" . | lower | contains "https://") }}
{{- fail "this release serves in clear text what it copies from a source with TLS; set tls.enabled=false to accept that, or install a new copy" }}
{{- end }}

{{- $deployed := include "raftd.deployedMember" . }}
{{- $wanted := include "raftd.members" . | splitList "," | first }}
{{- if and $deployed (ne $deployed $wanted) }}
{{- fail (printf "this upgrade would change the peer URLs from %s to %s; keep the scheme (tls.enabled), clusterDomain and ports.peer, or uninstall the release and install it with a restore" $deployed $wanted) }}
{{- end }}

{{- $marker := "raftd.dev/certificates" }}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- if $running }}
{{- $hasJob := dig "metadata" "annotations" $marker "" (first $running.spec.volumeClaimTemplates) }}
{{- if and $hasJob (ne $source "job") }}
{{- fail "this release uses certificates that the chart creates; remove the values that choose others, or uninstall the release and install it again on its claims" }}
{{- end }}
{{- if and (not $hasJob) (eq $source "job") }}
{{- $advice := "uses clear text; set tls.enabled=false" }}
{{- range $running.spec.template.spec.volumes }}
{{- if eq .name "member-tls" }}
{{- $advice = printf "has its certificate in the secret %s; set tls.secret and tls.rootSecret, or tls.certManager.enabled, as before" .secret.secretName }}
{{- end }}
{{- end }}
{{- fail (print "this release " $advice) }}
{{- end }}
{{- else if or (and (eq $source "job") (not $tls.enabled)) (and (eq $source "none") .Release.IsInstall) }}
{{- /* The data on a claim holds the peer URLs, and with them the scheme. */}}
{{- range (lookup "v1" "PersistentVolumeClaim" .Release.Namespace "").items }}
{{- if and (regexMatch (printf "^data-%s-[0-9]+$" $name) .metadata.name) (or .spec.volumeName .spec.dataSourceRef .spec.selector) }}
{{- $hasJob := dig "metadata" "annotations" $marker "" . }}
{{- if and (not $hasJob) (eq $source "job") }}
{{- fail (printf "the claim %s may hold the data of a release in clear text; if so, set tls.enabled=false; if that release used TLS, set its TLS values again%s" .metadata.name (ternary "; if the claim is empty or a restore replaces its data, set tls.enabled=true" "" $.Release.IsInstall)) }}
{{- end }}
{{- if and $hasJob (eq $source "none") }}
{{- fail (printf "the claim %s is from a release with TLS; remove tls.enabled=false, or delete the claims and restore a backup" .metadata.name) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
