apiVersion: understudy.dev/v1alpha1
kind: FailoverGroup
metadata:
  name: stage
spec:
  primary: a # who leads
  nodes:
    - name: a
      redis: { host: 127.0.0.1, port: 15145 }
    - name: b
      redis: { host: 127.0.0.1, port: 19116 }
  redis:
    auth: { passwordFrom: { file: /etc/understudy/password } } # kept out of here
  failover: { stoppedGraceSeconds: 0 }
