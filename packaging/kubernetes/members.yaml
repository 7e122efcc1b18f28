apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: balsa
  labels:
    app.kubernetes.io/name: balsa
spec:
  serviceName: balsa-members
  replicas: 3
  ordinals:
    start: 1 # the pod balsa-1 is member 1
  podManagementPolicy: Parallel # a single pod would never become ready
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels:
      app.kubernetes.io/name: balsa
  template:
    metadata:
      labels:
        app.kubernetes.io/name: balsa
    spec:
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: balsa
          image: balsa
          env:
            - name: MEMBER
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
            - name: BALSA_ENDPOINTS # for commands in this pod
              value: 127.0.0.1:2379
          args:
            - node
            - --id=$(MEMBER)
            - --members=1=balsa-1.balsa-members:2380,2=balsa-2.balsa-members:2380,3=balsa-3.balsa-members:2380
            - --listen=0.0.0.0:2380
            - --client=0.0.0.0:2379
            - --listen-metrics-urls=http://0.0.0.0:2381
            - --data-dir=/data/member
            - --rejoin # ordinals are fixed, so a member that lost its volume or was removed returns with the same ID
            # Any pod that can reach a port is trusted. To enable TLS, see docs/server/security.md.
            - --unsafe-without-tls
          ports:
            - name: client
              containerPort: 2379
            - name: peer
              containerPort: 2380
            - name: metrics
              containerPort: 2381
          startupProbe:
            httpGet:
              path: /livez
              port: metrics
            periodSeconds: 2
            failureThreshold: 150
          livenessProbe:
            httpGet:
              path: /livez
              port: metrics
            periodSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /readyz
              port: metrics
            periodSeconds: 5
          resources:
            requests:
              cpu: 500m
              memory: 1Gi
            limits:
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
          volumeMounts:
            - name: data
              mountPath: /data
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes:
          - ReadWriteOnce
        resources:
          requests:
            storage: 10Gi
