# A copy of stage.yaml in /etc/understudy/repository. While the controller follows that, edit it there.
apiVersion: understudy.dev/v1alpha1
kind: FailoverGroup
metadata:
  name: stage
  annotations:
    source.understudy.dev/git: '{"url":"/etc/understudy/repository","commit":"8d4fc2812af7eb74a99759e568c7fadcbf720398","subject":"Add the group","author":"Test","fixedBranch":"main","file":"stage.yaml","blob":"81b2f29d7ac2e1ac5ee917d25dcdd163a39299e2","committed":{"primary":"a","paused":false}}'
spec:
  primary: b
  nodes:
    - name: a
      redis:
        host: 127.0.0.1
        port: 23288
    - name: b
      redis:
        host: 127.0.0.1
        port: 26593
  redis:
    auth:
      passwordFrom:
        env: REDIS_PASSWORD
  failover:
    stoppedGraceSeconds: 0
