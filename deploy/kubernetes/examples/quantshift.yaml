# Two Redis nodes outside the cluster, with two programs that may run only beside the primary. See docs/kubernetes.md;
# every field: kubectl explain fg.spec --recursive
apiVersion: understudy.dev/v1alpha1
kind: FailoverGroup
metadata:
  name: quantshift
  namespace: quantshift
spec:
  paused: true # until you have seen what it finds
  primary: ct100 # a request: edit it to switch over
  nodes:
    - name: ct100
      redis: { host: 10.92.3.27, port: 6379 }
      ssh: { host: 10.92.3.27, user: understudy }
    - name: ct101
      redis: { host: 10.92.3.28, port: 6379 }
      ssh: { host: 10.92.3.28, user: understudy }
  redis:
    auth:
      passwordFrom: { secret: { name: redis-auth, key: password } }
    config: { appendonly: "yes" }
  ssh:
    privateKeyFrom: { secret: { name: understudy-ssh, key: ssh-key } }
    knownHostsFrom: { secret: { name: understudy-ssh, key: known-hosts } }
  units:
    - { name: quantshift-equity.service }
    - { name: quantshift-crypto.service }
