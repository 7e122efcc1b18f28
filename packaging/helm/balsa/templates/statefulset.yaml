{{- include "balsa.requireSameMembers" . -}}
{{- $scheme := include "balsa.scheme" . -}}
{{- $url := printf "%s://$(POD_NAME).%s" $scheme (include "balsa.domain" .) -}}
{{- $certificates := ternary (list "server" "peer" "client") list .Values.tls.enabled -}}
{{- $restores := or .Values.restore.file .Values.restore.existingClaim -}}
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "balsa.metadata" (list . "") | nindent 2 }}
spec:
  serviceName: {{ include "balsa.fullname" . }}-headless
  replicas: {{ .Values.replicas }}
  podManagementPolicy: Parallel # a single pod would never become ready
  selector:
    matchLabels: {{- include "balsa.memberLabels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- merge (include "balsa.memberLabels" . | fromYaml) .Values.podLabels | toYaml | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "balsa.pod" . | nindent 6 }}
      affinity:
        {{- with .Values.nodeAffinity }}
        nodeAffinity: {{- toYaml . | nindent 10 }}
        {{- end }}
        podAntiAffinity:
          {{- if eq .Values.podAntiAffinity "hard" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- include "balsa.memberLabels" . | nindent 18 }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "balsa.memberLabels" . | nindent 20 }}
          {{- end }}
      topologySpreadConstraints:
        {{- with .Values.topologySpreadConstraints }}
        {{- toYaml . | nindent 8 }}
        {{- else }}
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "balsa.memberLabels" . | nindent 14 }}
        {{- end }}
      {{- if $restores }}
      initContainers:
        - name: restore
          {{- include "balsa.container" . | nindent 10 }}
          # The image's balsa command has a small heap, and a restore needs as much as the member.
          command: [/usr/lib/balsa/runtime/bin/java, "@/usr/lib/balsa/bin/etcd.options"]
          args:
            - restore
            - {{ required "restore.existingClaim requires restore.file" .Values.restore.file | printf "/backups/%s" | quote }}
            - --skip-existing
            - --name=$(POD_NAME)
            - --data-dir=/data
            - --initial-cluster={{ include "balsa.initialCluster" . }}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          resources: {{- toYaml .Values.resources | nindent 12 }}
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - name: data
              mountPath: /data
            - name: tmp
              mountPath: /tmp
            - name: backups
              mountPath: /backups
              readOnly: true
      {{- end }}
      containers:
        - name: balsa
          {{- include "balsa.container" . | nindent 10 }}
          command: [etcd]
          workingDir: /data
          args:
            - --name=$(POD_NAME)
            - --data-dir=/data
            - --initial-cluster={{ include "balsa.initialCluster" . }}
            - --initial-advertise-peer-urls={{ $url }}:2380
            - --advertise-client-urls={{ $url }}:2379
            - --listen-peer-urls={{ $scheme }}://0.0.0.0:2380
            - --listen-client-urls={{ $scheme }}://0.0.0.0:2379
            - --listen-metrics-urls=http://0.0.0.0:2381
            {{- if gt (int .Values.replicas) 1 }}
            # A member whose volume is lost or corrupt copies the data from the others, and a cluster
            # forms only when all its members are present.
            - --rejoin
            {{- end }}
            {{- if .Values.tls.enabled }}
            - --cert-file=/tls/server/tls.crt
            - --key-file=/tls/server/tls.key
            - --trusted-ca-file=/tls/server/ca.crt
            - --client-cert-auth
            - --peer-cert-file=/tls/peer/tls.crt
            - --peer-key-file=/tls/peer/tls.key
            - --peer-trusted-ca-file=/tls/peer/ca.crt
            - --peer-client-cert-auth
            # DNS lags behind the address of a new pod. Only members have certificates of the peers' CA.
            - --peer-skip-client-san-verification
            {{- end }}
            {{- with .Values.extraArgs }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            {{- include "balsa.clientEnv" . | nindent 12 }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - name: client
              containerPort: 2379
            - name: peer
              containerPort: 2380
            - name: metrics
              containerPort: 2381
          # /livez does not depend on a quorum, which a restart would not bring back.
          startupProbe:
            httpGet:
              path: /livez
              port: metrics
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
          livenessProbe:
            httpGet:
              path: /livez
              port: metrics
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # /readyz makes a linearizable read, so a rolling update waits until the member has caught up.
          readinessProbe:
            httpGet:
              path: /readyz
              port: metrics
            periodSeconds: 5
            # By default, a blocked /readyz fails after 7 seconds.
            timeoutSeconds: 10
          resources: {{- toYaml .Values.resources | nindent 12 }}
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - name: data
              mountPath: /data
            - name: tmp
              mountPath: /tmp
            {{- range $certificates }}
            - name: {{ . }}-tls
              mountPath: /tls/{{ . }}
              readOnly: true
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        {{- range $certificates }}
        {{- include "balsa.tlsVolume" (list $ .) | nindent 8 }}
        {{- end }}
        {{- if $restores }}
        - name: backups
          persistentVolumeClaim:
            claimName: {{ required "restore.file requires restore.existingClaim" .Values.restore.existingClaim | quote }}
            readOnly: true
        {{- end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
        annotations:
          # The template is immutable, so the API server also rejects other members from "helm template".
          balsa/initial-cluster: {{ include "balsa.initialCluster" . }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size }}
