{{- if and .Values.tls.enabled (eq .Values.tls.source "cert-manager") }}
{{- $name := include "balsa.fullname" . }}
{{- $issuer := .Values.tls.certManager.issuerRef }}
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {{- include "balsa.metadata" (list . "-self-signed") | nindent 2 }}
spec:
  selfSigned: {}
{{- range $role := ternary (list "client" "peer") (list "peer") (empty $issuer) }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {{- include "balsa.metadata" (list $ (printf "-%s-ca" $role)) | nindent 2 }}
spec:
  isCA: true
  commonName: {{ $name }}-{{ $role }}-ca
  secretName: {{ $name }}-{{ $role }}-ca
  duration: 87600h
  privateKey:
    algorithm: ECDSA
    rotationPolicy: Never # so that certificates from before and after a renewal trust each other
  issuerRef:
    name: {{ $name }}-self-signed
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {{- include "balsa.metadata" (list $ (printf "-%s-ca" $role)) | nindent 2 }}
spec:
  ca:
    secretName: {{ $name }}-{{ $role }}-ca
{{- end }}
{{- range $role, $spec := include "balsa.certificates" . | fromYaml }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {{- include "balsa.metadata" (list $ (printf "-%s" $role)) | nindent 2 }}
spec:
  secretName: {{ include "balsa.secretName" (list $ $role) }}
  {{- omit $spec "ca" | toYaml | nindent 2 }}
  privateKey:
    algorithm: ECDSA
    rotationPolicy: Always
  issuerRef:
    {{- if and $issuer (eq $spec.ca "client") }}
    {{- toYaml $issuer | nindent 4 }}
    {{- else }}
    name: {{ $name }}-{{ $spec.ca }}-ca
    {{- end }}
{{- end }}
{{- end }}
