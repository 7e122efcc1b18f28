{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "balsa.metadata" (list . "") | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "balsa.memberLabels" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: 2380
      from:
        - podSelector:
            matchLabels: {{- include "balsa.memberLabels" . | nindent 14 }}
    - ports:
        - port: 2379
      from:
        - podSelector:
            matchLabels: {{- include "balsa.releaseLabels" . | nindent 14 }}
        {{- with .Values.networkPolicy.clientsFrom }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    {{- /* A rule with an empty list would admit everyone. */}}
    {{- with .Values.networkPolicy.metricsFrom }}
    - ports:
        - port: 2381
      from: {{- toYaml . | nindent 8 }}
    {{- end }}
{{- end }}
