# Three nodes and no units: only the primary moves. Automatic failback, secrets from the environment and files.
apiVersion: understudy.dev/v1alpha1
kind: FailoverGroup
metadata:
  name: sessions
  labels:
    app: sessions
spec:
  primary: redis-1
  nodes:
    - name: redis-1
      redis: { host: redis-1.example.net }
      ssh: { host: redis-1.example.net, user: understudy }
    - name: redis-2
      redis: { host: redis-2.example.net }
      ssh: { host: redis-2.example.net, user: understudy }
    - name: redis-3
      redis: { host: redis-3.example.net }
      ssh: { host: redis-3.example.net, user: understudy }
  redis:
    auth:
      username: understudy
      passwordFrom: { env: REDIS_PASSWORD }
    config:
      appendonly: "yes"
      hz: 20
  ssh:
    privateKeyFrom: { file: /etc/understudy/id_ed25519 }
    knownHostsFrom: { file: /etc/understudy/known_hosts }
  failover:
    unreachableAfterSeconds: 2.5
    fencing: BestEffort
  failback:
    policy: Automatic
    stableSeconds: 600
