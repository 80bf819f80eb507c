{{/* At most 52 characters, because Kubernetes appends a hash to a StatefulSet's name in a label. A service's name has no dots. */}}
{{- define "raftd.name" -}}
{{- $name := ternary .Release.Name (print .Release.Name "-raftd") (contains "raftd" .Release.Name) -}}
{{- $name = ternary $name (print "raftd-" .Release.Name) (regexMatch "^[a-z]" $name) -}}
{{- .Values.fullnameOverride | default $name | replace "." "-" | trunc 52 | trimAll "-" -}}
{{- end -}}

{{- define "raftd.labels" -}}
app.kubernetes.io/name: raftd
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service | quote }}
{{- end -}}

{{/* Takes a list: the root context, the object's name after the common prefix, and optionally further labels. */}}
{{- define "raftd.metadata" -}}
{{- $root := first . -}}
name: {{ print (include "raftd.name" $root) (index . 1) | quote }}
namespace: {{ $root.Release.Namespace | quote }}
labels:
  {{- merge (include "raftd.labels" $root | fromYaml) (index (append . dict) 2) | toYaml | nindent 2 }}
{{- end -}}

{{- define "raftd.memberLabels" -}}
app.kubernetes.io/name: raftd
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/component: member
{{- end -}}

{{/* Takes a list: the root context and the pod's component. */}}
{{- define "raftd.podLabels" -}}
{{- $root := first . -}}
{{- merge (dict "app.kubernetes.io/component" (last .)) (include "raftd.memberLabels" $root | fromYaml) $root.Values.podLabels | toYaml -}}
{{- end -}}

{{- define "raftd.statefulSet" -}}
{{- include (print .Template.BasePath "/statefulset.yaml") . -}}
{{- end -}}

{{/* The object in which Helm records this revision, as RESOURCE/NAME. Empty unless the previous revision shows where that is. */}}
{{- define "raftd.helmRecord" -}}
{{- $prefix := print "sh.helm.release.v1." .Release.Name ".v" -}}
{{- $previous := print $prefix (sub .Release.Revision 1) -}}
{{- if gt .Release.Revision 1 -}}
{{- if lookup "v1" "ConfigMap" .Release.Namespace $previous -}}
configmaps/{{ $prefix }}{{ .Release.Revision }}
{{- else if lookup "v1" "Secret" .Release.Namespace $previous -}}
secrets/{{ $prefix }}{{ .Release.Revision }}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* The rule that lets a job read such a record. */}}
{{- define "raftd.helmRecordRule" -}}
{apiGroups: [""], resources: [{{ ternary (dir .) "secrets, configmaps" (contains "/" .) }}], resourceNames: [{{ base . | quote }}], verbs: [get]}
{{- end -}}

{{/* Changes if an upgrade restarts the members. */}}
{{- define "raftd.podHash" -}}
{{- (include "raftd.statefulSet" . | fromYaml).spec.template | toJson | sha256sum -}}
{{- end -}}

{{/* The value of a quantity such as 1.5Gi, 250m or 1e9. */}}
{{- define "raftd.quantity" -}}
{{- $units := dict "m" 1e-3 "k" 1e3 "K" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "Ki" 0x1p10 "Mi" 0x1p20 "Gi" 0x1p30 "Ti" 0x1p40 "Pi" 0x1p50 "" 1 -}}
{{- $unit := toString . | regexFind "[A-Za-z]*$" -}}
{{- if not (hasKey $units $unit) }}{{ fail (printf "%q is no quantity of Kubernetes; use a unit such as Mi or Gi" .) }}{{ end -}}
{{- mulf (toString . | trimSuffix $unit | float64) (get $units $unit) -}}
{{- end -}}

{{- define "raftd.image" -}}
image: {{ print .Values.image.repository ":" (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy | quote }}
securityContext:
  {{- toYaml .Values.securityContext | nindent 2 }}
{{- end -}}

{{/* What the members' pods and the hooks' pods have in common. */}}
{{- define "raftd.pod" -}}
enableServiceLinks: false
securityContext:
  {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- $selector := deepCopy (.Values.nodeSelector | default dict) }}
{{- with .Values.image.architecture }}
{{- $selector = merge $selector (dict "kubernetes.io/arch" . "kubernetes.io/os" "linux") }}
{{- end }}
{{- with $selector }}
nodeSelector:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- range $key := list "imagePullSecrets" "tolerations" "priorityClassName" }}
{{- with get $.Values $key }}
{{ dict $key . | toYaml }}
{{- end }}
{{- end }}
{{- end -}}

{{/* The domain of the pods' host names. */}}
{{- define "raftd.domain" -}}
{{- include "raftd.name" . }}-headless.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain -}}
{{- end -}}

{{/* Takes a list: the root context, a pod's name, and a key of .Values.ports. */}}
{{- define "raftd.url" -}}
{{- $root := first . -}}
{{- include "raftd.scheme" $root }}://{{ index . 1 }}.{{ include "raftd.domain" $root }}:{{ get $root.Values.ports (last .) | int -}}
{{- end -}}

{{- define "raftd.members" -}}
{{- range $ordinal := until (int .Values.replicas) -}}
{{- $pod := print (include "raftd.name" $) "-" $ordinal -}}
{{- if $ordinal }},{{ end }}{{ $pod }}={{ include "raftd.url" (list $ $pod "peer") -}}
{{- end -}}
{{- end -}}

{{- define "raftd.clientUrls" -}}
{{- range $ordinal := until (int .Values.replicas) -}}
{{- if $ordinal }},{{ end }}{{ include "raftd.url" (list $ (print (include "raftd.name" $) "-" $ordinal) "client") -}}
{{- end -}}
{{- end -}}

{{- define "raftd.s3Env" -}}
{{- with .Values.s3.credentialsSecret }}
{{- $secret := . }}
{{- range list "AWS_ACCESS_KEY_ID" "AWS_SECRET_ACCESS_KEY" }}
- name: {{ . }}
  valueFrom:
    secretKeyRef: {name: {{ $secret | quote }}, key: {{ . }}}
{{- end }}
{{- end }}
{{- end -}}

{{/* A CA's secret may also hold the CA's key. */}}
{{- define "raftd.s3CaVolume" -}}
{{- with .Values.s3.caSecret }}
- name: s3-ca
  secret: {secretName: {{ quote . }}, items: [{key: ca.crt, path: ca.crt}]}
{{- end }}
{{- end -}}

{{/* The flags that 'raftd etcd' and 'raftd restore' must agree on. Takes a list: the root context and a pod's name. */}}
{{- define "raftd.identityArgs" -}}
{{- $root := first . -}}
- --name={{ last . }}
- {{ print "--initial-cluster-token=" $root.Release.Namespace "/" (include "raftd.name" $root) | quote }}
- {{ print "--initial-advertise-peer-urls=" (include "raftd.url" (append . "peer")) | quote }}
{{- end -}}

{{/* Empty for the default account. After 'helm upgrade --reuse-values' from an older chart, the section is missing. */}}
{{- define "raftd.serviceAccount" -}}
{{- with .Values.serviceAccount -}}
{{- if .name }}{{ .name }}{{ else if .create }}{{ include "raftd.name" $ }}{{ end -}}
{{- end -}}
{{- end -}}

{{- define "raftd.s3Args" -}}
{{- with .Values.s3.endpoint }}
- {{ print "--backup-s3-endpoint=" . | quote }}
{{- end }}
{{- with .Values.s3.region }}
- {{ print "--backup-s3-region=" . | quote }}
{{- end }}
{{- if .Values.s3.caSecret }}
- --backup-s3-ca-file=/etc/raftd/s3/ca.crt
{{- end }}
{{- end -}}

{{/* raftctl's certificates. Without a secret for root, it takes only the CA from the members' secret. */}}
{{- define "raftd.clientEnv" -}}
{{- if include "raftd.memberSecret" . }}
- {name: RAFTCTL_CACERT, value: /etc/raftd/client/ca.crt}
{{- if include "raftd.rootSecret" . }}
- {name: RAFTCTL_CERT, value: /etc/raftd/client/tls.crt}
- {name: RAFTCTL_KEY_FILE, value: /etc/raftd/client/tls.key}
{{- end }}
{{- end }}
{{- end -}}

{{/* A line of shell that lets a hook log in. Unlike a variable, the file follows changes of the secret. */}}
{{- define "raftd.login" -}}
{{- if .Values.auth.rootPasswordSecret -}}
IFS= read -r RAFTCTL_PASSWORD </etc/raftd/root/password; export RAFTCTL_PASSWORD RAFTCTL_USER=root
{{- end -}}
{{- end -}}

{{- define "raftd.clientMounts" -}}
- {name: tmp, mountPath: /tmp}
{{- if .Values.auth.rootPasswordSecret }}
- {name: root-password, mountPath: /etc/raftd/root, readOnly: true}
{{- end }}
{{- if include "raftd.memberSecret" . }}
- {name: client-tls, mountPath: /etc/raftd/client, readOnly: true}
{{- end }}
{{- end -}}

{{/* The secrets are optional, because Argo CD runs the hook before it creates them. */}}
{{- define "raftd.clientVolumes" -}}
- name: tmp
  emptyDir: {}
{{- with .Values.auth.rootPasswordSecret }}
- name: root-password
  secret: {secretName: {{ quote . }}, optional: true}
{{- end }}
{{- if include "raftd.memberSecret" . }}
- name: client-tls
  secret:
    optional: true
    secretName: {{ include "raftd.rootSecret" . | default (include "raftd.memberSecret" .) | quote }}
    {{- if not (include "raftd.rootSecret" .) }}
    items: [{key: ca.crt, path: ca.crt}]
    {{- end }}
{{- end }}
{{- end -}}
