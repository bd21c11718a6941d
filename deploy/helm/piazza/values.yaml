image:
  # No image is published: build deploy/Dockerfile, and push it to your registry.
  repository: ''
  # The chart's appVersion if empty.
  tag: ''
  pullPolicy: IfNotPresent
  pullSecrets: []

# Pods: 1, or 3 and more. With one partition, three of them hold the data.
machines: 3

# Further pods, which still run but are no longer in the others' --servers. From five machines to three: machines=3,leaving=2, then
# leaving=1, then leaving=0.
leaving: 0

# OnDelete: an upgrade stops no pod, and a pod gets the new settings when you delete it. For mending one that is down.
updateStrategy: RollingUpdate

# 1: one Redis. 16: the ring, for applications made for Redis Cluster; choose about four for each machine of the
# largest ring that you plan. Fixed when the cluster is created, so every upgrade must keep the number.
partitions: 1

# Other options of piazza-server, such as { min-replicas: 2 }. Leave ports and addresses to the chart.
options: {}

auth:
  # A Secret with the keys `password` (for clients) and `secret` (between servers, 32 characters or more). If empty, the chart makes
  # one and keeps it. That needs `helm install`: tools that run `helm template`, such as Argo CD, would get new values each time.
  existingSecret: ''

tls:
  # A Secret with `tls.crt` and `tls.key`, for the name of the Service. Clients and browsers must then use TLS.
  existingSecret: ''
  # Its key with the authority, for backups and Prometheus. Empty: a public authority.
  caKey: ca.crt

persistence:
  size: 10Gi
  storageClass: ''

# The servers size their caches and buffers by the limit of memory. Set no limit for cpu: a throttled server is declared dead.
resources:
  requests: { cpu: 500m, memory: 1Gi }
  limits: { memory: 1Gi }

# How long a pod that is to stop waits for /safez. Make it longer than copying all data takes: afterwards the pod stops anyway.
safeWaitSeconds: 600

# How long a pod may then take to stop, with its last dump. null: an hour if `options` ask for such a dump, and otherwise 30 seconds.
stopSeconds: null

# required: each pod on a node of its own. preferred: also on fewer nodes, where the loss of one may stop the cluster.
antiAffinity: required
topologyKey: kubernetes.io/hostname

zones:
  # preferred, required or none. With required, a pod whose volume is bound to a crowded zone cannot start.
  spread: preferred
  # Tells each server its zone, so that replicas and votes are spread, too. Set it with more than three machines. It needs Kubernetes
  # 1.35, which copies the label topology.kubernetes.io/zone from the node to the pod: without that, the server does not start.
  fromNode: false

nodeSelector: {}
tolerations: []
priorityClassName: ''
podAnnotations: {}

# Set both to null where the platform chooses the user, as OpenShift does.
runAsUser: 1000
fsGroup: 1000

clusterDomain: cluster.local

service:
  type: ClusterIP
  annotations: {}

backup:
  enabled: false
  schedule: 0 3 * * *
  # At most. The oldest also go when the volume has no room for the next, but never the newest.
  keep: 14
  # Room for two dumps at least.
  size: 50Gi
  storageClass: ''
  # A claim of yours, in place of one with that size and class.
  existingClaim: ''
  # A backup that takes longer is ended, since no other starts meanwhile.
  deadlineSeconds: 21600
  # More arguments for `piazza-client backup`, such as [--without-users] where ACL is hidden.
  extraArgs: []

# Continuous backup, from which any second can be restored.
archive:
  # s3://BUCKET/PREFIX. Empty: there is none. A new prefix begins a new archive, as another cluster, server or key needs.
  # Change it only while the status says that all is archived: the old spool is not uploaded afterwards.
  to: ''
  keep: 7d
  # The URL of another S3 server than that of AWS.
  endpoint: ''
  region: ''
  # `virtual` for a server that wants the bucket in the host's name.
  addressingStyle: ''
  # Credentials: a Secret with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, a service account, or the node's role.
  existingSecret: ''
  serviceAccount:
    # An account that exists, as for EKS Pod Identity.
    name: ''
    # Without a name, the chart makes an account with these, such as { eks.amazonaws.com/role-arn: arn:aws:iam::… }.
    annotations: {}
  useNodeRole: false
  # A Secret whose `ca.crt` has the authority that signs the certificate of the S3 server.
  caSecret: ''
  # Further variables, such as { HTTPS_PROXY: 'http://proxy:3128' }.
  env: {}
  # Replays the whole archive on a volume of its own, which needs room for twice the data. An empty schedule: never.
  verify:
    schedule: '0 4 * * 0'
    size: 20Gi
  # A Secret whose `key` encrypts the archive. Keep a copy outside the cluster.
  keySecret: ''
  # For the spool, which has up to 1 GiB. If its node is lost, or to drop a spool, delete the claim and the pod, and upgrade.
  size: 2Gi
  storageClass: ''

monitoring:
  # Needs the Prometheus Operator, as the alerts do.
  serviceMonitor: false
  # --set-file monitoring.alerts=deploy/monitoring/alerts.yml
  alerts: ''
  # --set-file monitoring.dashboard=deploy/monitoring/grafana-dashboard.json, for the sidecar of Grafana.
  dashboard: ''
  # By which your Prometheus selects them, such as { release: prometheus }.
  labels: {}
