image:
  # Required. The repository to which you pushed the image "balsa" of the release.
  repository: ""
  # The default is the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# The number of members: 1, 3, 5 or 7. It cannot change after the installation, nor can clusterDomain and tls.enabled.
replicas: 3
clusterDomain: cluster.local
fullnameOverride: ""

# More flags of "balsa etcd", such as --auto-compaction-retention=1h.
extraArgs: []
# More variables, such as {name: JDK_JAVA_OPTIONS, value: -Xmx4g}.
extraEnv: []

tls:
  # Mutual TLS for clients and peers. Without it, every pod that the network policy admits can read and write all keys.
  enabled: true
  # helm: the chart generates the certificates once. This does not work with "helm template" or Argo CD.
  # cert-manager: cert-manager issues and renews them.
  # existing: you supply the Secrets below.
  source: helm
  # More DNS names for the certificate that clients see.
  extraDnsNames: []
  certManager:
    # The issuer of the server and client certificates, such as {kind: ClusterIssuer, name: internal}. Every certificate
    # of its CA grants access. The default is a new CA. Peers always have a separate CA.
    issuerRef: {}
  # The names of Secrets with tls.crt, tls.key and ca.crt. The CA of the peers must issue no other certificates.
  existingSecrets:
    server: ""
    peer: ""
    # For backups and commands in the pods, so its user needs the root role. Give applications other certificates.
    client: ""

persistence:
  # Holds a store of the default quota, 8 GiB. On a smaller volume, the quota is lower.
  size: 16Gi
  # The default is the cluster's default class. Every write waits for the disk, so choose SSDs.
  storageClass: ""

# The heap is half of the memory limit, and at most 1 GiB. The JVM and the page cache use the rest. There is no CPU limit,
# because a throttled leader misses heartbeats. A member needs at least 512Mi.
resources:
  requests:
    cpu: 500m
    memory: 2Gi
  limits:
    memory: 2Gi

# hard: each member needs a different node. soft: members may share a node, as in a test cluster.
podAntiAffinity: hard
nodeAffinity: {}
# The default spreads the members over zones where possible.
topologySpreadConstraints: []
nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}
podLabels: {}

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]

podDisruptionBudget:
  enabled: true

networkPolicy:
  enabled: true
  # Who may connect to the client port, besides the chart's pods. The default is every pod in the namespace.
  clientsFrom:
    - podSelector: {}
  # Who may connect to the metrics port, which serves no keys. The default is every pod in the cluster.
  metricsFrom:
    - namespaceSelector: {}

backup:
  enabled: false
  schedule: "0 2 * * *"
  # The number of snapshots to retain. The volume must hold one more.
  keep: 7
  # The default is a new claim, which "helm uninstall" keeps.
  existingClaim: ""
  size: 64Gi
  storageClass: ""
  # During a restore, all members mount the volume.
  accessMode: ReadWriteMany
  resources:
    requests:
      cpu: 100m
      memory: 256Mi
    limits:
      memory: 256Mi

# Members with empty volumes start from this snapshot. Remove these values once the cluster is ready.
restore:
  # A claim that all members can mount.
  existingClaim: ""
  # The path in that volume of the snapshot, or of a directory from "balsa backup".
  file: ""

monitoring:
  # These two require the Prometheus Operator. Set the labels by which your Prometheus selects them.
  podMonitor:
    enabled: false
    labels: {}
  prometheusRule:
    enabled: false
    labels: {}
  # A ConfigMap for Grafana's dashboard sidecar.
  dashboard:
    enabled: false
    labels:
      grafana_dashboard: "1"
