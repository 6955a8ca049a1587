# Two Redis nodes on ordinary machines, with two bots that may run only beside the primary.
# To switch over, edit spec.primary. Nothing else has to be done.
apiVersion: understudy.dev/v1alpha1
kind: FailoverGroup
metadata:
  name: quantshift
spec:
  primary: ct100 # a request: edit it to switch over
  nodes: # 2 or more
    - name: ct100
      redis: { host: 10.92.3.27, port: 6379 }
      ssh: { host: 10.92.3.27, user: root }
      fence: # optional, out of band: run on ANOTHER machine
        ssh: { host: 10.92.3.2, user: root }
        command: [pct, stop, "100"]
        confirm: { command: [pct, status, "100"], stdout: "status: stopped" }
    - name: ct101
      redis: { host: 10.92.3.28, port: 6379 }
      ssh: { host: 10.92.3.28, user: root }
      fence:
        ssh: { host: 10.92.3.2, user: root }
        command: [pct, stop, "101"]
        confirm: { command: [pct, status, "101"], stdout: "status: stopped" }
  redis:
    auth:
      passwordFrom: { secret: { name: redis-auth, key: password } }
    unit: redis-server.service
    config: { appendonly: "yes" } # set on every node; without an AOF, a power cut loses writes
  ssh:
    privateKeyFrom: { secret: { name: understudy-ssh, key: id_ed25519 } }
    knownHostsFrom: { secret: { name: understudy-ssh, key: known_hosts } }
  units: # started in this order, stopped on every other node first
    - { name: quantshift-equity.service }
    - { name: quantshift-crypto.service }
  failover:
    mode: Automatic # Automatic | Manual
    unreachableAfterSeconds: 5 # silence, never proof
    stoppedGraceSeconds: 3 # a clean stop may be a restart
    maxLagBytes: 1000000 # a staler replica is not promoted
    cooldownSeconds: 300
    fencing: Required # Required | BestEffort
    leaseSeconds: 15 # dead-man lease on each node; 0 turns it off
  switchover: { catchUpTimeoutSeconds: 10 }
  failback: { policy: Manual, stableSeconds: 300 } # Manual | Automatic
  paused: false # observe and report, touch nothing
