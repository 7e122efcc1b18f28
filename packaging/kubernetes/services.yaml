# Routes clients to any ready member.
apiVersion: v1
kind: Service
metadata:
  name: balsa
spec:
  selector:
    app.kubernetes.io/name: balsa
  ports:
    - name: client
      port: 2379
---
# Lets members find each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: balsa-members
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: balsa
  ports:
    - name: peer
      port: 2380
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: balsa
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: balsa
