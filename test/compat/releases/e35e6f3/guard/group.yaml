apiVersion: understudy.dev/v1alpha1
kind: FailoverGroup
metadata:
  name: stage
spec:
  primary: a # who leads
  nodes:
    - name: a
      redis: { host: 127.0.0.1, port: 10315 }
      local: { directory: /etc/understudy/a }
    - name: b
      redis: { host: 127.0.0.1, port: 10845 }
      local: { directory: /etc/understudy/b }
  redis:
    auth: { passwordFrom: { file: /etc/understudy/password } } # kept out of here
  units:
    - name: bot.service
  switchover: { trialSeconds: 0 }
  failover: { stoppedGraceSeconds: 0 }
