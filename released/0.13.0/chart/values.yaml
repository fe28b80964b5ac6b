# docs/operations/helm-and-compose.md explains these values.
image:
  # An image built from the Dockerfile in this repository.
  repository: rocketmq-nest
  # Defaults to the chart's appVersion.
  tag: ''
  pullPolicy: IfNotPresent
  pullSecrets: []

clusterName: DefaultCluster
brokerName: broker-a
clusterDomain: cluster.local
# Use '::' in an IPv6-only cluster.
bindAddress: 0.0.0.0
# Lets the platform assign the user and group ids, as OpenShift requires. Otherwise both ids are 10001.
platformAssignsUser: false

auth:
  # A Secret with the keys admin-password, cluster-secret and, during a rotation, alternate-cluster-secret. If set, it replaces the three values below.
  existingSecret: ''
  # If left empty, these two passwords are generated at installation and preserved across upgrades.
  adminPassword: ''
  clusterSecret: ''
  # Set this only while you are rotating the cluster secret.
  alternateClusterSecret: ''

tls:
  enabled: true
  # A Secret with tls.crt, tls.key and ca.crt, such as one created by cert-manager. If left empty, the chart generates a certificate.
  existingSecret: ''
  # Additional host names for the generated certificate, for example for a load balancer. Changes after installation have no effect.
  extraHosts: []

broker:
  # Broker settings, such as fileReservedTime: 168. See docs/reference/settings.md for the full list.
  config: {}
  # Settings for the name server and the controller in each pod.
  namesrvConfig: {}
  extraEnv: []
  storage:
    size: 50Gi
    # If left empty, the default storage class is used.
    className: ''
  resources:
    requests: { cpu: 500m, memory: 1Gi }
    limits: { memory: 2Gi }
  # `required` needs three nodes. With `preferred`, the loss of one node can make the replica set unavailable.
  antiAffinity: required
  # Minimum time before a restarted pod becomes ready. The pod has a new address, and cluster DNS may return the old one for 30 s.
  readyDelaySeconds: 35
  # With `OnDelete`, an upgrade changes a pod only when you delete it.
  updateStrategy: RollingUpdate
  priorityClassName: ''
  podAnnotations: {}
  nodeSelector: {}
  tolerations: []

grpc:
  enabled: true
  serviceType: ClusterIP
  # Use `None` if your load balancer does not support ClientIP. The load balancer must then route each client to the same pod itself.
  sessionAffinity: ClientIP
  serviceAnnotations: {}

console:
  enabled: true
  readOnly: false
  # Host names that browsers can use to open the console, in addition to localhost and the names of its Service.
  allowedHosts: []
  resources:
    requests: { cpu: 50m, memory: 128Mi }
    limits: { memory: 512Mi }
  nodeSelector: {}
  tolerations: []

backup:
  # A PersistentVolumeClaim for the backups. A restore mounts it in all three pods, so it needs ReadWriteMany.
  existingClaim: ''
  # A cron expression. If left empty, backups run only on demand.
  schedule: ''
  # The time zone for the schedule, such as Asia/Shanghai. If left empty, the cluster's time zone is used, which is usually UTC.
  timeZone: ''
  # A backup fails if it takes longer than this.
  deadlineSeconds: 43200
  # The name of a backup folder on existingClaim. Pods whose volume is empty restore this backup before they start.
  restoreFrom: ''
  resources:
    requests: { cpu: 100m, memory: 256Mi }
    limits: { memory: 1Gi }

networkPolicy:
  # Allows only the replicas to connect to the controller and replication ports.
  enabled: true

monitoring:
  # Labels by which the Prometheus Operator selects the PodMonitor and the rules.
  labels: {}
  podMonitor:
    enabled: false
    # A Secret with the username and password of a user who has the Get permission on the cluster.
    loginSecret: ''
    interval: 30s
  rules:
    enabled: false
    # The URL at which your team reads docs/alerts.md. Each alert links to a section of that page.
    runbookUrl: ''
  dashboard:
    # Creates a ConfigMap from which Grafana's sidecar loads the dashboard.
    enabled: false
