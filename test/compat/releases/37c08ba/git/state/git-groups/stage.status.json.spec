# A copy of stage.yaml in /etc/understudy/repository. While the controller follows that, edit it there.
apiVersion: understudy.dev/v1alpha1
kind: FailoverGroup
metadata:
  name: stage
  annotations:
    source.understudy.dev/git: '{"url":"/etc/understudy/repository","commit":"473ad129004bab3c1fcfc2125c3df9126ccd3f1a","subject":"Add the group","author":"Test","fixedBranch":"main","file":"stage.yaml","blob":"90615f9e92c8251233cee301f5fa20c1dccab2c3","committed":{"primary":"a","paused":false}}'
spec:
  primary: b
  nodes:
    - name: a
      redis:
        host: 127.0.0.1
        port: 30154
    - name: b
      redis:
        host: 127.0.0.1
        port: 30469
  redis:
    auth:
      passwordFrom:
        env: REDIS_PASSWORD
  failover:
    stoppedGraceSeconds: 0
