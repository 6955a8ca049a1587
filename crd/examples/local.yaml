# Two Redis servers and their units on this very machine: to try things out, without SSH or a cluster.
# Each folder holds unit files (NAME.service) that the controller supervises itself.
apiVersion: understudy.dev/v1alpha1
kind: FailoverGroup
metadata:
  name: local
spec:
  primary: a # edit this line, or: understudy switchover b
  nodes:
    - name: a
      redis: { host: 127.0.0.1, port: 6379 }
      local: { directory: /etc/understudy/local/a }
    - name: b
      redis: { host: 127.0.0.1, port: 6380 }
      local: { directory: /etc/understudy/local/b }
  redis:
    auth:
      passwordFrom: { file: /etc/understudy/local/redis-password }
    config: { appendonly: "yes" }
  units:
    - name: bot.service
