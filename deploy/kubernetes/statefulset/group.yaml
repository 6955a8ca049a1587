# Generated from deploy/helm/understudy-redis by `npm run generate`. Edit a copy, or use patches.
apiVersion: understudy.dev/v1alpha1
kind: FailoverGroup
metadata:
  name: "redis"
  labels:
    app.kubernetes.io/name: redis
spec:
  divergedData:
    sidecarPort: 6380
  failover:
    fencing: BestEffort
    stoppedGraceSeconds: 0
  nodes:
    - name: redis-0
      redis:
        host: redis-0.redis-pods.redis.svc.cluster.local
    - name: redis-1
      redis:
        host: redis-1.redis-pods.redis.svc.cluster.local
  primary: redis-0
  redis:
    auth:
      passwordFrom:
        secret:
          key: password
          name: redis-auth
    config:
      appendonly: "yes"
      maxmemory: 256mb
      repl-backlog-size: 64mb
      save: 60 1
    configRewrite: Always
