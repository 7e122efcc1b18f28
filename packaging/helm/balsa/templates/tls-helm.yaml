{{- /* Existing Secrets are reused, so certificates survive upgrades. A missing one is issued by the existing CA. */}}
{{- if and .Values.tls.enabled (eq .Values.tls.source "helm") }}
{{- $name := include "balsa.fullname" . }}
{{- $authorities := dict }}
{{- range $role := list "client" "peer" }}
{{- $old := (lookup "v1" "Secret" $.Release.Namespace (printf "%s-%s-ca" $name $role)).data }}
{{- $ca := "" }}
{{- if $old }}
{{- $ca = buildCustomCert (get $old "tls.crt") (get $old "tls.key") }}
{{- else }}
{{- $ca = genCA (printf "%s-%s-ca" $name $role) 3650 }}
{{- end }}
{{- $_ := set $authorities $role $ca }}
---
apiVersion: v1
kind: Secret
metadata: {{- include "balsa.metadata" (list $ (printf "-%s-ca" $role)) | nindent 2 }}
type: kubernetes.io/tls
data:
  tls.crt: {{ b64enc $ca.Cert }}
  tls.key: {{ b64enc $ca.Key }}
{{- end }}
{{- range $role, $spec := include "balsa.certificates" . | fromYaml }}
{{- $ca := get $authorities $spec.ca }}
{{- $inputs := list $ca.Cert $spec.commonName $spec.dnsNames $spec.ipAddresses | toJson | sha256sum }}
{{- $old := lookup "v1" "Secret" $.Release.Namespace (include "balsa.secretName" (list $ $role)) }}
{{- $certificate := "" }}
{{- if eq $inputs (dig "metadata" "annotations" "checksum/inputs" "" $old) }}
{{- $certificate = buildCustomCert (get $old.data "tls.crt") (get $old.data "tls.key") }}
{{- else }}
{{- $certificate = genSignedCert $spec.commonName ($spec.ipAddresses | default list) ($spec.dnsNames | default list) 1825 $ca }}
{{- end }}
---
apiVersion: v1
kind: Secret
metadata:
  {{- include "balsa.metadata" (list $ (printf "-%s-tls" $role)) | nindent 2 }}
  annotations:
    checksum/inputs: {{ quote $inputs }}
type: kubernetes.io/tls
data:
  ca.crt: {{ b64enc $ca.Cert }}
  tls.crt: {{ b64enc $certificate.Cert }}
  tls.key: {{ b64enc $certificate.Key }}
{{- end }}
{{- end }}
