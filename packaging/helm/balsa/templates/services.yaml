# Routes clients to the ready members.
apiVersion: v1
kind: Service
metadata: {{- include "balsa.metadata" (list . "") | nindent 2 }}
spec:
  selector: {{- include "balsa.memberLabels" . | nindent 4 }}
  ports:
    - name: client
      port: 2379
      targetPort: client
---
# Gives each member a DNS name, even before it is ready.
apiVersion: v1
kind: Service
metadata: {{- include "balsa.metadata" (list . "-headless") | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "balsa.memberLabels" . | nindent 4 }}
  ports:
    - name: client
      port: 2379
    - name: peer
      port: 2380
