# A copy of stage.yaml in /etc/understudy/repository. While the controller follows that, edit it there.
apiVersion: understudy.dev/v1alpha1
kind: FailoverGroup
metadata:
  name: stage
  annotations:
    source.understudy.dev/git: '{"url":"/etc/understudy/repository","commit":"966a484f3c42479424d30219de616aa1efb35435","subject":"Add the group","author":"Test","fixedBranch":"main","file":"stage.yaml","blob":"6a6197bb26e28c8492befc824a5799d30a4c2df6","committed":{"primary":"a","paused":false}}'
spec:
  primary: b
  nodes:
    - name: a
      redis:
        host: 127.0.0.1
        port: 30936
    - name: b
      redis:
        host: 127.0.0.1
        port: 25186
  redis:
    auth:
      passwordFrom:
        env: REDIS_PASSWORD
  failover:
    stoppedGraceSeconds: 0
