apiVersion: understudy.dev/v1alpha1
kind: FailoverGroup
metadata:
  name: stage
spec:
  primary: a # who leads
  nodes:
    - name: a
      redis: { host: 127.0.0.1, port: 24294 }
    - name: b
      redis: { host: 127.0.0.1, port: 13743 }
  redis:
    auth: { passwordFrom: { env: REDIS_PASSWORD } } # kept out of here
  failover: { stoppedGraceSeconds: 0 }
