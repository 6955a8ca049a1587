# A copy of stage.yaml in /etc/understudy/repository. While the controller follows that, edit it there.
apiVersion: understudy.dev/v1alpha1
kind: FailoverGroup
metadata:
  name: stage
  annotations:
    source.understudy.dev/git: '{"url":"/etc/understudy/repository","commit":"51a5e317a45913f3c76ee3b797a5bc00f9970aa0","subject":"Add the group","author":"Test","fixedBranch":"main","file":"stage.yaml","blob":"e3db055f2569e2850890fc51f92f8e0b2b315f1d","committed":{"primary":"a","paused":false}}'
spec:
  primary: b
  nodes:
    - name: a
      redis:
        host: 127.0.0.1
        port: 28796
    - name: b
      redis:
        host: 127.0.0.1
        port: 15066
  redis:
    auth:
      passwordFrom:
        env: REDIS_PASSWORD
  failover:
    stoppedGraceSeconds: 0
