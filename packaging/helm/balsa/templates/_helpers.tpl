{{/* At most 45 characters, because the name of a CronJob is limited to 52. */}}
{{- define "balsa.fullname" -}}
{{- $name := ternary .Release.Name (printf "%s-balsa" .Release.Name) (contains "balsa" .Release.Name) -}}
{{- .Values.fullnameOverride | default $name | trunc 45 | trimSuffix "-" -}}
{{- end }}

{{- define "balsa.releaseLabels" -}}
app.kubernetes.io/name: balsa
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "balsa.memberLabels" -}}
{{ include "balsa.releaseLabels" . }}
app.kubernetes.io/component: member
{{- end }}

{{- define "balsa.labels" -}}
{{ include "balsa.releaseLabels" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end }}

{{/* Takes (list ROOT SUFFIX [LABELS]). */}}
{{- define "balsa.metadata" -}}
{{- $root := first . -}}
name: {{ include "balsa.fullname" $root }}{{ index . 1 }}
namespace: {{ $root.Release.Namespace | quote }}
labels:
  {{- $extra := ternary (last .) dict (eq (len .) 3) | default dict }}
  {{- merge (include "balsa.labels" $root | fromYaml) $extra | toYaml | nindent 2 }}
{{- end }}

{{- define "balsa.scheme" -}}
{{ ternary "https" "http" .Values.tls.enabled }}
{{- end }}

{{- define "balsa.serviceHost" -}}
{{ include "balsa.fullname" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The DNS domain of the members. */}}
{{- define "balsa.domain" -}}
{{ include "balsa.fullname" . }}-headless.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "balsa.initialCluster" -}}
{{- range $i := until (int .Values.replicas) -}}
{{- $pod := printf "%s-%d" (include "balsa.fullname" $) $i -}}
{{ if $i }},{{ end }}{{ $pod }}={{ include "balsa.scheme" $ }}://{{ $pod }}.{{ include "balsa.domain" $ }}:2380
{{- end -}}
{{- end }}

{{/* Takes (list ROOT server|peer|client|application). */}}
{{- define "balsa.secretName" -}}
{{- $root := first . -}}
{{- if eq $root.Values.tls.source "existing" -}}
{{ get $root.Values.tls.existingSecrets (last .) | required (printf "tls.source is existing, so set tls.existingSecrets.%s" (last .)) }}
{{- else -}}
{{ include "balsa.fullname" $root }}-{{ last . }}-tls
{{- end -}}
{{- end }}

{{/* The certificates that the chart issues. With authentication enabled, a client's common name is its user.
"client" is for backups and commands in the pods. Applications of earlier releases use it too, so it must remain root. */}}
{{- define "balsa.certificates" -}}
{{- $name := include "balsa.fullname" . -}}
{{- $service := printf "%s.%s" $name .Release.Namespace -}}
{{- $members := printf "*.%s" (include "balsa.domain" .) -}}
{{- $names := list $name $service (printf "%s.svc" $service) (include "balsa.serviceHost" .) $members "localhost" -}}
server:
  ca: client
  commonName: {{ $name }}-server
  dnsNames: {{ concat $names .Values.tls.extraDnsNames | toJson }}
  ipAddresses: [127.0.0.1]
  usages: [digital signature, server auth]
peer:
  ca: peer
  commonName: {{ $name }}-peer
  dnsNames: [{{ quote $members }}]
  usages: [digital signature, server auth, client auth]
client:
  ca: client
  commonName: root
  usages: [digital signature, client auth]
application:
  ca: client
  commonName: {{ $name }}-application
  usages: [digital signature, client auth]
{{- end }}

{{/* The settings that all pods share. */}}
{{- define "balsa.pod" -}}
automountServiceAccountToken: false
# A Service named "balsa" or "etcd" would define variables with the prefixes of the server's flags.
enableServiceLinks: false
securityContext: {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- range $key := list "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" }}
{{- with get $.Values $key }}
{{ dict $key . | toYaml }}
{{- end }}
{{- end }}
{{- end }}

{{/* The settings that all containers share. */}}
{{- define "balsa.container" -}}
{{- $repository := required "set image.repository to the repository to which you pushed Balsa's image" .Values.image.repository -}}
image: {{ printf "%s:%s" $repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext: {{- toYaml .Values.securityContext | nindent 2 }}
{{- end }}

{{/* The variables of Balsa's client commands. */}}
{{- define "balsa.clientEnv" -}}
{{- $endpoints := list -}}
{{- range until (int .Values.replicas) -}}
{{- $endpoints = append $endpoints (printf "%s-%d.%s:2379" (include "balsa.fullname" $) . (include "balsa.domain" $)) -}}
{{- end -}}
- name: BALSA_ENDPOINTS
  value: {{ join "," $endpoints }}
{{- if .Values.tls.enabled }}
- name: BALSA_CACERT
  value: /tls/client/ca.crt
- name: BALSA_CERT
  value: /tls/client/tls.crt
- name: BALSA_KEY
  value: /tls/client/tls.key
{{- end }}
{{- end }}

{{/* Takes (list ROOT server|peer|client). */}}
{{- define "balsa.tlsVolume" -}}
- name: {{ last . }}-tls
  secret:
    secretName: {{ include "balsa.secretName" . }}
    defaultMode: 288 # 0440
{{- end }}

{{/* The value of Prometheus' label "job". */}}
{{- define "balsa.job" -}}
{{ .Release.Namespace }}/{{ include "balsa.fullname" . }}
{{- end }}

{{/* Rejects other members than those in the volumes, which outlive the StatefulSet. */}}
{{- define "balsa.requireSameMembers" -}}
{{- $name := include "balsa.fullname" . -}}
{{- $claims := (lookup "apps/v1" "StatefulSet" .Release.Namespace $name) | dig "spec" "volumeClaimTemplates" list -}}
{{- $claims = append $claims (lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-0" $name)) -}}
{{- range $claims -}}
{{- $members := dig "metadata" "annotations" "balsa/initial-cluster" "" . -}}
{{- if and $members (ne $members (include "balsa.initialCluster" $)) -}}
{{- $advice := "Use the previous values, or restore a backup into a new release." -}}
{{- fail (printf "replicas, clusterDomain and tls.enabled cannot change: the volumes belong to the members %s. %s" $members $advice) -}}
{{- end -}}
{{- end -}}
{{- end }}
