{{- if .Values.tls.certManager.enabled }}
{{- $name := include "raftd.name" . }}
{{- $issuer := .Values.tls.certManager.issuerRef | default (dict "name" (print $name "-ca") "kind" "Issuer") }}
{{- if not .Values.tls.certManager.issuerRef }}
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  {{- include "raftd.metadata" (list . "-self-signed") | nindent 2 }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "raftd.metadata" (list . "-ca") | nindent 2 }}
spec:
  secretName: {{ print $name "-ca" | quote }}
  commonName: {{ print $name " CA" | quote }}
  isCA: true
  duration: 87600h
  # A new key would invalidate the certificates that are in use.
  privateKey: {algorithm: ECDSA, rotationPolicy: Never}
  issuerRef: {name: {{ print $name "-self-signed" | quote }}, kind: Issuer}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  {{- include "raftd.metadata" (list . "-ca") | nindent 2 }}
spec:
  ca: {secretName: {{ print $name "-ca" | quote }}}
---
{{- end }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "raftd.metadata" (list . "-member") | nindent 2 }}
spec:
  secretName: {{ include "raftd.memberSecret" . | quote }}
  commonName: raftd member
  dnsNames:
    {{- concat (include "raftd.hosts" . | splitList ",") .Values.tls.certManager.dnsNames | uniq | toYaml | nindent 4 }}
  ipAddresses: [127.0.0.1]
  usages: [digital signature, server auth, client auth]
  # Earlier than raftd's warning, which begins 30 days before the end.
  duration: 2160h
  renewBefore: 1080h
  privateKey: {algorithm: ECDSA}
  issuerRef:
    {{- toYaml $issuer | nindent 4 }}
{{- range $user := prepend .Values.tls.certManager.clients "root" | uniq }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "raftd.metadata" (list $ (print "-client-" $user)) | nindent 2 }}
spec:
  secretName: {{ print $name "-client-" $user | quote }}
  commonName: {{ quote $user }}
  usages: [digital signature, client auth]
  privateKey: {algorithm: ECDSA}
  issuerRef:
    {{- toYaml $issuer | nindent 4 }}
{{- end }}
{{- end }}
