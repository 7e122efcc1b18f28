{{- /* The rules and the dashboard expect one cluster, so each metric gets a selector for this release.
The dashboard joins its other metrics with balsa_up. */}}
{{- $metric := `\b(balsa|etcd)_[a-z_]+` }}
{{- $job := include "balsa.job" . }}
{{- if .Values.monitoring.podMonitor.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata: {{- include "balsa.metadata" (list . "" .Values.monitoring.podMonitor.labels) | nindent 2 }}
spec:
  selector:
    matchLabels: {{- include "balsa.memberLabels" . | nindent 6 }}
  podMetricsEndpoints:
    - port: metrics
      relabelings:
        - action: replace
          targetLabel: job
          replacement: {{ $job }}
        - action: replace
          sourceLabels: [__meta_kubernetes_pod_name] # the address changes at each restart
          targetLabel: instance
{{- end }}
{{- if .Values.monitoring.prometheusRule.enabled }}
{{- $rules := .Files.Get "files/balsa-rules.yaml" | replace `job="balsa"` (printf `job="%s"` $job) }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: {{- include "balsa.metadata" (list . "" .Values.monitoring.prometheusRule.labels) | nindent 2 }}
spec: {{- regexReplaceAll $metric $rules (printf `${0}{job="%s"}` $job) | fromYaml | toYaml | nindent 2 }}
{{- end }}
{{- if .Values.monitoring.dashboard.enabled }}
{{- $dashboard := regexReplaceAll $metric (.Files.Get "files/balsa-dashboard.json") (printf `${0}{job=\"%s\"}` $job) | mustFromJson }}
{{- $_ := set $dashboard "uid" (printf "balsa-%s" (sha256sum $job | trunc 16)) }}
{{- $_ = set $dashboard "title" (printf "Balsa (%s)" $job) }}
---
apiVersion: v1
kind: ConfigMap
metadata: {{- include "balsa.metadata" (list . "-dashboard" .Values.monitoring.dashboard.labels) | nindent 2 }}
data:
  {{ replace "/" "-" $job }}.json: {{ toJson $dashboard | quote }}
{{- end }}
