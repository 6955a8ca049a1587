# Generated from deploy/kubernetes/statefulset/group.yaml by `npm run generate`. Do not edit.
apiVersion: understudy.dev/v1alpha1
kind: FailoverGroup
metadata:
  name: redis
spec:
  primary: redis-0
  nodes:
    - { name: redis-0, redis: { host: redis-0.redis-pods.redis.svc.cluster.local } }
    - { name: redis-1, redis: { host: redis-1.redis-pods.redis.svc.cluster.local } }
  redis:
    auth: { passwordFrom: { secret: { name: redis-auth, key: password } } }
    config:
      save: "60 1"
      maxmemory: 256mb
      # Holds the writes that a pod misses while it restarts.
      repl-backlog-size: 64mb
  # Nothing can prove that an unreachable pod is off. Without its replica, it refuses writes by itself.
  failover: { fencing: BestEffort }
  divergedData: { sidecarPort: 6380 }
