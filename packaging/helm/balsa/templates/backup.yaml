{{- if .Values.backup.enabled }}
apiVersion: batch/v1
kind: CronJob
metadata: {{- include "balsa.metadata" (list . "-backup") | nindent 2 }}
spec:
  schedule: {{ quote .Values.backup.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 3
      activeDeadlineSeconds: 21600 # a job that hangs would prevent all later ones
      template:
        metadata:
          labels:
            {{- include "balsa.releaseLabels" . | nindent 12 }}
            app.kubernetes.io/component: backup
        spec:
          {{- include "balsa.pod" . | nindent 10 }}
          restartPolicy: Never
          containers:
            - name: backup
              {{- include "balsa.container" . | nindent 14 }}
              command: [balsa, snapshot, save, /backups, --keep={{ .Values.backup.keep }}]
              env: {{- include "balsa.clientEnv" . | nindent 16 }}
              resources: {{- toYaml .Values.backup.resources | nindent 16 }}
              terminationMessagePolicy: FallbackToLogsOnError
              volumeMounts:
                - name: backups
                  mountPath: /backups
                - name: tmp
                  mountPath: /tmp
                {{- if .Values.tls.enabled }}
                - name: client-tls
                  mountPath: /tls/client
                  readOnly: true
                {{- end }}
          volumes:
            - name: backups
              persistentVolumeClaim:
                claimName: {{ .Values.backup.existingClaim | default (printf "%s-backup" (include "balsa.fullname" .)) | quote }}
            - name: tmp
              emptyDir: {}
            {{- if .Values.tls.enabled }}
            {{- include "balsa.tlsVolume" (list . "client") | nindent 12 }}
            {{- end }}
{{- if not .Values.backup.existingClaim }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  {{- include "balsa.metadata" (list . "-backup") | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  accessModes: [{{ .Values.backup.accessMode }}]
  {{- with .Values.backup.storageClass }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources:
    requests:
      storage: {{ .Values.backup.size }}
{{- end }}
{{- end }}
