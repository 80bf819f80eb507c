{{/* Empty unless the release follows a source. After 'helm upgrade --reuse-values' from an older chart, the section is missing. */}}
{{- define "raftd.followUrls" -}}
{{- (.Values.follow).urls | default list | join "," -}}
{{- end -}}

{{- define "raftd.followArgs" -}}
{{- with .Values.follow }}
- {{ print "--follow=" (include "raftd.followUrls" $) | quote }}
{{- if include "raftd.choosesOpenPort" $ }}
- --i-accept-plaintext
{{- end }}
{{- if .caSecret }}
- --follow-trusted-ca-file=/etc/raftd/follow/ca.crt
{{- end }}
{{- if .certSecret }}
- --follow-cert-file=/etc/raftd/follow/tls.crt
- --follow-key-file=/etc/raftd/follow/tls.key
{{- end }}
{{- if .user }}
- {{ print "--follow-user=" .user | quote }}
- --follow-password-file=/etc/raftd/follow/password
{{- end }}
{{- end }}
{{- end -}}

{{/* The sources of a projected volume; empty for none. It takes only the keys in use, because a CA's secret may also hold the CA's key. */}}
{{- define "raftd.followSecrets" -}}
{{- if include "raftd.followUrls" . }}
{{- range $value, $keys := dict "caSecret" (list "ca.crt") "certSecret" (list "tls.crt" "tls.key") "passwordSecret" (list "password") }}
{{- with get $.Values.follow $value }}
- secret:
    name: {{ quote . }}
    items:
      {{- range $keys }}
      - {key: {{ . }}, path: {{ . }}}
      {{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}
