{{/*
The source of the certificates: certManager, secret, job or none. Without a value, an upgrade keeps clear text.
Every URL needs the answer, so the root context caches it.
*/}}
{{- define "raftd.tlsSource" -}}
{{- if not (hasKey . "raftdTlsSource") -}}
{{- $source := "job" -}}
{{- if .Values.tls.certManager.enabled -}}
{{- $source = "certManager" -}}
{{- else if .Values.tls.secret -}}
{{- $source = "secret" -}}
{{- else if kindIs "bool" .Values.tls.enabled -}}
{{- $source = ternary "job" "none" .Values.tls.enabled -}}
{{- else if contains "=http://" (include "raftd.deployedMember" .) -}}
{{- $source = "none" -}}
{{- end -}}
{{- $_ := set . "raftdTlsSource" $source -}}
{{- end -}}
{{- get . "raftdTlsSource" -}}
{{- end -}}

{{/* The first member of the release that is being upgraded, as NAME=URL. Always empty for Argo CD and 'helm template'. */}}
{{- define "raftd.deployedMember" -}}
{{- if .Release.IsUpgrade -}}
{{- dig "data" "members" "" (lookup "v1" "ConfigMap" .Release.Namespace (include "raftd.name" .)) | splitList "," | first -}}
{{- end -}}
{{- end -}}

{{/* The secrets' names; empty without TLS. The job's names differ from those of cert-manager and the manual, so it never takes theirs. */}}
{{- define "raftd.memberSecret" -}}
{{- $name := include "raftd.name" . -}}
{{- get (dict "certManager" (print $name "-member") "secret" .Values.tls.secret "job" (print $name "-tls-member")) (include "raftd.tlsSource" .) -}}
{{- end -}}

{{- define "raftd.rootSecret" -}}
{{- $name := include "raftd.name" . -}}
{{- $names := dict "certManager" (print $name "-client-root") "secret" (.Values.tls.rootSecret | default "") "job" (print $name "-tls-client-root") -}}
{{- get $names (include "raftd.tlsSource" .) -}}
{{- end -}}

{{- define "raftd.scheme" -}}
{{- if include "raftd.memberSecret" . }}https{{ else }}http{{ end -}}
{{- end -}}

{{/* The host names that every certificate of the members needs, separated by commas. */}}
{{- define "raftd.hosts" -}}
{{- $name := include "raftd.name" . -}}
{{- $service := print $name "." .Release.Namespace -}}
{{- list (print "*." (include "raftd.domain" .)) $name $service (print $service ".svc") (print $service ".svc." .Values.clusterDomain) "localhost" | join "," -}}
{{- end -}}

{{/* Not empty if the values themselves admit clients without a certificate. Clear text that an upgrade only keeps does not count. */}}
{{- define "raftd.choosesOpenPort" -}}
{{- if or (eq (toString .Values.tls.enabled) "false") (not .Values.tls.clientAuth) }}true{{ end -}}
{{- end -}}

{{/* Takes a list: the root context and the hook's weight. The job's rights exist only while the hooks run. */}}
{{- define "raftd.tlsHook" -}}
{{- include "raftd.metadata" (list (first .) "-tls") }}
annotations:
  helm.sh/hook: pre-install,pre-upgrade
  helm.sh/hook-weight: {{ last . | quote }}
  helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end -}}
