apiVersion: understudy.dev/v1alpha1
kind: FailoverGroup
metadata: { name: trial }
spec:
  # Edit this line for a switchover.
  primary: redis-a
  nodes:
    - { name: redis-a, redis: { host: redis-a } }
    - { name: redis-b, redis: { host: redis-b } }
  redis:
    auth: { passwordFrom: { env: REDIS_PASSWORD } }
  backup: { to: { directory: /data/backups } }
  failover:
    # Replaces an unreachable primary without proof that it has stopped.
    fencing: BestEffort
    # Does not wait for a stopped Redis to start again.
    stoppedGraceSeconds: 0
