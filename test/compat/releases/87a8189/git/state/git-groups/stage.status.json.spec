# A copy of stage.yaml in /etc/understudy/repository. While the controller follows that, edit it there.
apiVersion: understudy.dev/v1alpha1
kind: FailoverGroup
metadata:
  name: stage
  annotations:
    source.understudy.dev/git: '{"url":"/etc/understudy/repository","commit":"e0ef557390754f9620c0c8c6ff0f3d1be7bb062b","subject":"Add the group","author":"Test","fixedBranch":"main","file":"stage.yaml","blob":"419367ce5246854a7930e154edb24e8a21ddbf7e","committed":{"primary":"a","paused":false}}'
spec:
  primary: b
  nodes:
    - name: a
      redis:
        host: 127.0.0.1
        port: 31207
    - name: b
      redis:
        host: 127.0.0.1
        port: 12626
  redis:
    auth:
      passwordFrom:
        env: REDIS_PASSWORD
  failover:
    stoppedGraceSeconds: 0
