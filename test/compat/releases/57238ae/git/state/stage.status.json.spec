# A copy of stage.yaml in /etc/understudy/repository. While the controller follows that, edit it there.
apiVersion: understudy.dev/v1alpha1
kind: FailoverGroup
metadata:
  name: stage
  annotations:
    source.understudy.dev/git: '{"url":"/etc/understudy/repository","commit":"db913863389463d9bdbeac4302cb2788b42d0868","subject":"Add the group","author":"Test","file":"stage.yaml","blob":"53edc2a542dd69660a5f0f3680324907b97e6354","committed":{"primary":"a","paused":false}}'
spec:
  primary: b
  nodes:
    - name: a
      redis:
        host: 127.0.0.1
        port: 21045
    - name: b
      redis:
        host: 127.0.0.1
        port: 22887
  redis:
    auth:
      passwordFrom:
        env: REDIS_PASSWORD
  failover:
    stoppedGraceSeconds: 0
