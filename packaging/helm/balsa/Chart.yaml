apiVersion: v2
name: balsa
description: A Balsa cluster that serves the etcd v3 API
type: application
version: 1.0.0-rc.2
appVersion: 1.0.0-rc.2
kubeVersion: ">=1.27.0-0"
keywords:
  - etcd
  - raft
  - key-value
