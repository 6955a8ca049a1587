# Generated from crd/*.ts by `npm run generate`. Do not edit.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: failovergroups.understudy.dev
  annotations:
    argocd.argoproj.io/ignore-healthcheck: "true"
    kustomize.toolkit.fluxcd.io/prune: disabled
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
spec:
  group: understudy.dev
  names:
    kind: FailoverGroup
    listKind: FailoverGroupList
    plural: failovergroups
    singular: failovergroup
    shortNames:
      - fg
    categories:
      - understudy
  scope: Namespaced
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Primary
          type: string
          jsonPath: .status.currentPrimary
          description: Node that is primary now
        - name: Requested
          type: string
          jsonPath: .spec.primary
          description: Node that should be primary
        - name: Ready
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].status
          description: Whether the group is healthy
        - name: Lag
          type: integer
          jsonPath: .status.replicaLagBytes
          description: "Bytes by which the slowest replica is behind: 0 up to maxLagBytes, a power of ten above that"
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
        - name: Reason
          type: string
          priority: 1
          jsonPath: .status.conditions[?(@.type=="Ready")].reason
          description: The reason of the condition Ready
        - name: FailoverReady
          type: string
          priority: 1
          jsonPath: .status.conditions[?(@.type=="FailoverReady")].status
          description: The status of the condition FailoverReady
        - name: Paused
          type: string
          priority: 1
          jsonPath: .status.conditions[?(@.type=="Paused")].status
          description: The status of the condition Paused
        - name: Checked
          type: date
          jsonPath: .status.lastCheckTime
          description: Age of Ready. Well above 5 minutes, no controller checks the group
        - name: Status
          type: string
          jsonPath: .status.headline
          description: Healthy, or the worst problem
      schema:
        openAPIV3Schema:
          description: A FailoverGroup keeps one Redis primary running and a standby ready to take over.
          type: object
          required:
            - spec
          properties:
            apiVersion:
              description: Version of the schema of this object.
              type: string
            kind:
              description: Kind of this object.
              type: string
            metadata:
              type: object
            spec:
              description: The desired state. The controller never changes it.
              type: object
              required:
                - primary
                - nodes
              properties:
                primary:
                  description: Name of the node that should be primary. To switch over, edit it.
                  type: string
                  maxLength: 63
                  pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?$
                nodes:
                  description: The Redis nodes of the group, at least two.
                  type: array
                  items:
                    type: object
                    required:
                      - name
                      - redis
                    properties:
                      name:
                        description: Name of the node, unique in the group.
                        type: string
                        maxLength: 63
                        pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?$
                      redis:
                        description: Address of the Redis on this node.
                        type: object
                        required:
                          - host
                        properties:
                          host:
                            description: Host name or IP address of its Redis, as the controller and the other nodes reach it.
                            type: string
                            maxLength: 253
                            pattern: ^([A-Za-z0-9_][A-Za-z0-9._-]*|[0-9A-Fa-f.]*:[0-9A-Fa-f.]*:[0-9A-Fa-f:.]*(%[A-Za-z0-9._-]+)?)$
                          port:
                            description: Port of its Redis.
                            type: integer
                            format: int32
                            default: 6379
                            minimum: 1
                            maximum: 65535
                          unit:
                            description: The systemd unit of its Redis, if that is not spec.redis.unit.
                            type: string
                            maxLength: 255
                            pattern: ^[A-Za-z0-9_]([A-Za-z0-9:_.\\@-]*[A-Za-z0-9:_.\\-])?\.service$
                      ssh:
                        description: SSH access to the node's host, used to manage its units and check its Redis process.
                        type: object
                        required:
                          - host
                          - user
                        properties:
                          host:
                            description: Host name or IP address that SSH connects to.
                            type: string
                            maxLength: 253
                            pattern: ^([A-Za-z0-9_][A-Za-z0-9._-]*|[0-9A-Fa-f.]*:[0-9A-Fa-f.]*:[0-9A-Fa-f:.]*(%[A-Za-z0-9._-]+)?)$
                          port:
                            description: Port of the SSH server.
                            type: integer
                            format: int32
                            default: 22
                            minimum: 1
                            maximum: 65535
                          user:
                            description: User on that host. On a node, it must be able to manage the units without a password prompt.
                            type: string
                            maxLength: 64
                            pattern: ^[A-Za-z_][A-Za-z0-9_.-]*$
                      local:
                        description: Instead of ssh, when the node is on the machine of the controller.
                        type: object
                        required:
                          - directory
                        properties:
                          directory:
                            description: Absolute path of the folder that holds the unit files (NAME.service) which the controller itself supervises.
                            type: string
                            maxLength: 4096
                            pattern: ^\/[^\x00-\x1f\x7f]*$
                      fence:
                        description: "Power fencing (STONITH): how the node is powered off when it is unreachable. Give agent, or ssh with command and confirm."
                        type: object
                        properties:
                          agent:
                            description: A fence agent, as Pacemaker uses them. The controller runs it.
                            type: object
                            required:
                              - name
                            properties:
                              name:
                                description: Name of a standard fence agent in /usr/sbin or /usr/local/sbin of the controller's machine.
                                type: string
                                maxLength: 64
                                pattern: ^fence_[a-z0-9_]+$
                              parameters:
                                description: The agent's parameters, as its manual page names them under STDIN PARAMETERS. Write 1 for true. Those that run programs or open files are refused (docs/security.md).
                                type: object
                                maxProperties: 32
                                x-kubernetes-validations:
                                  - rule: self.all(k, k in ['baremetalsolution', 'disable_http_filter', 'disable_ssl', 'force', 'inet4_only', 'inet6_only', 'load_on_activate', 'msi', 'notls', 'pve_node_auto', 'skip_race_check', 'ssh', 'ssl', 'ssl_insecure', 'ssl_secure', 'tls1.0', 'access_key', 'api_path', 'api_type', 'api_url', 'api_version', 'apitimeout', 'apiversion', 'auth', 'auth_url', 'boot_option', 'cipher', 'cloud', 'connect_retries', 'connect_timeout', 'crn', 'drac_version', 'hmc_version', 'host_os', 'instance', 'ip', 'ipmitool_timeout', 'ipport', 'lanplus', 'limit', 'login_timeout', 'managed', 'metadata_endpoint', 'namespace', 'operation_timeout', 'page', 'plug', 'plugzonemap', 'power_timeout', 'power_wait', 'privlvl', 'project', 'project_domain_name', 'project_name', 'proxy', 'proxyhost', 'proxyport', 'pve_node', 'ram_role', 'read_retries', 'read_timeout', 'redfish_uri', 'region', 'resourceGroup', 'retries', 'retry_on', 'retrysleep', 'ribcl_version', 'session_url', 'shell_timeout', 'skip_os_shutdown', 'snmp_auth_prot', 'snmp_priv_prot', 'snmp_sec_level', 'snmp_version', 'stonith_status_sleep', 'suborg', 'subscriptionId', 'sw_id', 'switch', 'systems_uri', 'target', 'tenantId', 'tenant_name', 'user_domain_name', 'username', 'vmtype', 'vmware_datacenter', 'vmware_type', 'zone'])
                                    message: "a parameter is not allowed, or is a secret that belongs in parametersFrom: understudy validate names it"
                                additionalProperties:
                                  x-kubernetes-int-or-string: true
                                  maxLength: 255
                                  pattern: ^[A-Za-z0-9_/:\[][A-Za-z0-9_/:.@=+\[\]-]*(,[A-Za-z0-9_/:\[][A-Za-z0-9_/:.@=+\[\]-]*)*$
                              parametersFrom:
                                description: Parameters whose values are secret, such as password, each with its source.
                                type: object
                                maxProperties: 32
                                x-kubernetes-validations:
                                  - rule: self.all(k, k in ['baremetalsolution', 'disable_http_filter', 'disable_ssl', 'force', 'inet4_only', 'inet6_only', 'load_on_activate', 'msi', 'notls', 'pve_node_auto', 'skip_race_check', 'ssh', 'ssl', 'ssl_insecure', 'ssl_secure', 'tls1.0', 'access_key', 'api_path', 'api_type', 'api_url', 'api_version', 'apitimeout', 'apiversion', 'auth', 'auth_url', 'boot_option', 'cipher', 'cloud', 'connect_retries', 'connect_timeout', 'crn', 'drac_version', 'hmc_version', 'host_os', 'instance', 'ip', 'ipmitool_timeout', 'ipport', 'lanplus', 'limit', 'login_timeout', 'managed', 'metadata_endpoint', 'namespace', 'operation_timeout', 'page', 'plug', 'plugzonemap', 'power_timeout', 'power_wait', 'privlvl', 'project', 'project_domain_name', 'project_name', 'proxy', 'proxyhost', 'proxyport', 'pve_node', 'ram_role', 'read_retries', 'read_timeout', 'redfish_uri', 'region', 'resourceGroup', 'retries', 'retry_on', 'retrysleep', 'ribcl_version', 'session_url', 'shell_timeout', 'skip_os_shutdown', 'snmp_auth_prot', 'snmp_priv_prot', 'snmp_sec_level', 'snmp_version', 'stonith_status_sleep', 'suborg', 'subscriptionId', 'sw_id', 'switch', 'systems_uri', 'target', 'tenantId', 'tenant_name', 'user_domain_name', 'username', 'vmtype', 'vmware_datacenter', 'vmware_type', 'zone', 'api_token', 'apikey', 'community', 'password', 'secret_key', 'snmp_priv_passwd', 'token', 'hexadecimal_kg'])
                                    message: "a parameter is not allowed: understudy validate names it"
                                additionalProperties:
                                  type: object
                                  properties:
                                    secret:
                                      description: A key of a Kubernetes Secret.
                                      type: object
                                      required:
                                        - name
                                        - key
                                      properties:
                                        name:
                                          description: Name of the Secret, in the namespace of the group.
                                          type: string
                                          maxLength: 253
                                          pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$
                                        key:
                                          description: Key in the data of the Secret.
                                          type: string
                                          maxLength: 253
                                          pattern: ^[-._a-zA-Z0-9]+$
                                    file:
                                      description: Absolute path of a file on the controller's machine; one trailing newline is removed.
                                      type: string
                                      maxLength: 4096
                                      pattern: ^\/[^\x00-\x1f\x7f]*$
                                    env:
                                      description: Name of an environment variable of the controller.
                                      type: string
                                      maxLength: 255
                                      pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                                  x-kubernetes-validations:
                                    - rule: "(has(self.secret) ? 1 : 0) + (has(self.file) ? 1 : 0) + (has(self.env) ? 1 : 0) == 1"
                                      message: exactly one of secret, file and env must be given
                              powerOn:
                                description: Powers the node on after a failover. Without it, you must power the node on yourself.
                                type: boolean
                            x-kubernetes-validations:
                              - rule: "!(self.name in ['fence_ack_manual', 'fence_aws_vpc_net', 'fence_brocade', 'fence_cisco_mds', 'fence_compute', 'fence_crosslink', 'fence_dummy', 'fence_evacuate', 'fence_heuristics_ping', 'fence_ifmib', 'fence_kdump', 'fence_kdump_send', 'fence_legacy', 'fence_mpath', 'fence_node', 'fence_ovh', 'fence_rcd_serial', 'fence_sanbox2', 'fence_sbd', 'fence_scsi', 'fence_tool', 'fence_virtd', 'fence_watchdog'])"
                                message: this agent cannot confirm that a machine is powered off
                              - rule: "!has(self.parameters) || !has(self.parametersFrom) || self.parameters.all(k, !(k in self.parametersFrom))"
                                message: a parameter is in parameters or in parametersFrom, not both
                          ssh:
                            description: The other machine (the hypervisor, say) that the command runs on.
                            type: object
                            required:
                              - host
                              - user
                            properties:
                              host:
                                description: Host name or IP address that SSH connects to.
                                type: string
                                maxLength: 253
                                pattern: ^([A-Za-z0-9_][A-Za-z0-9._-]*|[0-9A-Fa-f.]*:[0-9A-Fa-f.]*:[0-9A-Fa-f:.]*(%[A-Za-z0-9._-]+)?)$
                              port:
                                description: Port of the SSH server.
                                type: integer
                                format: int32
                                default: 22
                                minimum: 1
                                maximum: 65535
                              user:
                                description: User on that host. On a node, it must be able to manage the units without a password prompt.
                                type: string
                                maxLength: 64
                                pattern: ^[A-Za-z_][A-Za-z0-9_.-]*$
                          command:
                            description: Command and arguments that power the node off; run without a shell, and must be idempotent.
                            type: array
                            items:
                              type: string
                              maxLength: 4096
                              pattern: ^[^\x00-\x1f\x7f]*$
                            minItems: 1
                            maxItems: 64
                          confirm:
                            description: How to check that the node is off. It counts as off only when this command confirms it.
                            type: object
                            required:
                              - command
                              - stdout
                            properties:
                              command:
                                description: Command and arguments that report whether the node is off; run on the same machine.
                                type: array
                                items:
                                  type: string
                                  maxLength: 4096
                                  pattern: ^[^\x00-\x1f\x7f]*$
                                minItems: 1
                                maxItems: 64
                              stdout:
                                description: What it prints, without surrounding white space, when the node is off.
                                type: string
                                minLength: 1
                                maxLength: 4096
                                pattern: ^[^\x00-\x1f\x7f]*$
                          powerOn:
                            description: Command and arguments that power the node on after a failover. Without it, you must power the node on yourself.
                            type: array
                            items:
                              type: string
                              maxLength: 4096
                              pattern: ^[^\x00-\x1f\x7f]*$
                            minItems: 1
                            maxItems: 64
                          timeoutSeconds:
                            description: "How long a power-off may take until it is confirmed. Default: 15. The failover does not wait for it if the lease proves the same sooner."
                            type: integer
                            format: int32
                            minimum: 1
                            maximum: 600
                        x-kubernetes-validations:
                          - rule: "!has(self.agent) || !(has(self.ssh) || has(self.command) || has(self.confirm) || has(self.powerOn))"
                            message: a fence with agent has no ssh, command, confirm or powerOn beside it
                          - rule: has(self.agent) || (has(self.ssh) && has(self.command) && has(self.confirm))
                            message: a fence needs agent, or ssh with command and confirm
                      drain:
                        description: "Drains the node for maintenance: the primary and the programs move away. It is promoted only to hand back data that would otherwise be lost. For a temporary drain, run understudy drain instead."
                        type: boolean
                    x-kubernetes-validations:
                      - rule: "!(has(self.ssh) && has(self.local))"
                        message: a node has ssh or local, not both
                      - rule: "!has(self.ssh) || !has(self.fence) || !has(self.fence.ssh) || self.ssh.host != self.fence.ssh.host || self.ssh.port != self.fence.ssh.port"
                        message: fence must run on another machine than the node itself
                  minItems: 2
                  maxItems: 16
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                redis:
                  description: Redis settings for every node.
                  type: object
                  default: {}
                  properties:
                    auth:
                      description: Redis credentials; omit them if Redis has no password.
                      type: object
                      required:
                        - passwordFrom
                      properties:
                        username:
                          description: ACL user of the controller and of the replicas; without it, the default user.
                          type: string
                          maxLength: 255
                          pattern: ^[^\s'"\\]+$
                        passwordFrom:
                          description: Source of the password, which is the same on every node. When it changes, the controller sets the new one on the nodes.
                          type: object
                          properties:
                            secret:
                              description: A key of a Kubernetes Secret.
                              type: object
                              required:
                                - name
                                - key
                              properties:
                                name:
                                  description: Name of the Secret, in the namespace of the group.
                                  type: string
                                  maxLength: 253
                                  pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$
                                key:
                                  description: Key in the data of the Secret.
                                  type: string
                                  maxLength: 253
                                  pattern: ^[-._a-zA-Z0-9]+$
                            file:
                              description: Absolute path of a file on the controller's machine; one trailing newline is removed.
                              type: string
                              maxLength: 4096
                              pattern: ^\/[^\x00-\x1f\x7f]*$
                            env:
                              description: Name of an environment variable of the controller.
                              type: string
                              maxLength: 255
                              pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                          x-kubernetes-validations:
                            - rule: "(has(self.secret) ? 1 : 0) + (has(self.file) ? 1 : 0) + (has(self.env) ? 1 : 0) == 1"
                              message: exactly one of secret, file and env must be given
                        formerPasswordFrom:
                          description: The previous password, for nodes that do not accept the new one yet. Only needed while the password is being changed.
                          type: object
                          properties:
                            secret:
                              description: A key of a Kubernetes Secret.
                              type: object
                              required:
                                - name
                                - key
                              properties:
                                name:
                                  description: Name of the Secret, in the namespace of the group.
                                  type: string
                                  maxLength: 253
                                  pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$
                                key:
                                  description: Key in the data of the Secret.
                                  type: string
                                  maxLength: 253
                                  pattern: ^[-._a-zA-Z0-9]+$
                            file:
                              description: Absolute path of a file on the controller's machine; one trailing newline is removed.
                              type: string
                              maxLength: 4096
                              pattern: ^\/[^\x00-\x1f\x7f]*$
                            env:
                              description: Name of an environment variable of the controller.
                              type: string
                              maxLength: 255
                              pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                          x-kubernetes-validations:
                            - rule: "(has(self.secret) ? 1 : 0) + (has(self.file) ? 1 : 0) + (has(self.env) ? 1 : 0) == 1"
                              message: exactly one of secret, file and env must be given
                        keepFormerSeconds:
                          description: After a change of the password, how long the nodes accept the previous one too, so that clients have time to change. With 0 they stop accepting it as soon as all nodes use the new one.
                          type: integer
                          format: int32
                          default: 86400
                          minimum: 0
                          maximum: 2592000
                    masterName:
                      description: "Name by which Sentinel clients ask for the group. Default: metadata.name."
                      type: string
                      maxLength: 253
                      pattern: ^[A-Za-z0-9_.:@-]+$
                    unit:
                      description: The systemd unit of Redis itself, on each node that does not name its own.
                      type: string
                      default: redis-server.service
                      maxLength: 255
                      pattern: ^[A-Za-z0-9_]([A-Za-z0-9:_.\\@-]*[A-Za-z0-9:_.\\-])?\.service$
                    config:
                      description: "Redis settings that the controller keeps on every node, by name. Values are strings or integers; quote yes, no and fractions. replica-read-only is always yes, whatever is set here. repl-diskless-sync-delay is 5 unless it is set here: with less, a primary that restarts without its data can wipe its replica before that is promoted."
                      type: object
                      default: {}
                      maxProperties: 64
                      x-kubernetes-validations:
                        - rule: self.all(k, k.matches('^[a-z][a-z0-9-]*$'))
                          message: names of Redis settings are lower-case letters, digits and hyphens
                        - rule: self.all(k, !(k in ['replicaof', 'slaveof', 'requirepass', 'masterauth', 'masteruser', 'min-replicas-to-write', 'min-slaves-to-write', 'min-replicas-max-lag', 'min-slaves-max-lag', 'repl-ping-replica-period', 'repl-ping-slave-period', 'dir', 'dbfilename', 'port', 'bind']))
                          message: a setting that the controller owns (role, passwords, min-replicas, files, addresses) cannot be set
                      additionalProperties:
                        x-kubernetes-int-or-string: true
                        maxLength: 4096
                        pattern: ^[^\x00-\x1f\x7f]*$
                    configRewrite:
                      description: When the controller runs CONFIG REWRITE. WhenSafe (the default) skips it if an ACL user or a module may be declared outside redis.conf, because Redis 7 and later would not start again. Always confirms that none is, where the controller cannot check. The redis:8 entry point declares modules. A visible conflict still prevents the rewrite.
                      type: string
                      enum:
                        - WhenSafe
                        - Always
                    tls:
                      description: Connect to Redis over TLS.
                      type: object
                      properties:
                        caFrom:
                          description: "Source of the CA certificate (PEM). Default: the system's trusted CAs."
                          type: object
                          properties:
                            secret:
                              description: A key of a Kubernetes Secret.
                              type: object
                              required:
                                - name
                                - key
                              properties:
                                name:
                                  description: Name of the Secret, in the namespace of the group.
                                  type: string
                                  maxLength: 253
                                  pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$
                                key:
                                  description: Key in the data of the Secret.
                                  type: string
                                  maxLength: 253
                                  pattern: ^[-._a-zA-Z0-9]+$
                            file:
                              description: Absolute path of a file on the controller's machine; one trailing newline is removed.
                              type: string
                              maxLength: 4096
                              pattern: ^\/[^\x00-\x1f\x7f]*$
                            env:
                              description: Name of an environment variable of the controller.
                              type: string
                              maxLength: 255
                              pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                          x-kubernetes-validations:
                            - rule: "(has(self.secret) ? 1 : 0) + (has(self.file) ? 1 : 0) + (has(self.env) ? 1 : 0) == 1"
                              message: exactly one of secret, file and env must be given
                        clientCertFrom:
                          description: Source of the client certificate (PEM) that the controller and the nodes present to Redis, which asks for one by default. A renewed one is used without a restart.
                          type: object
                          properties:
                            secret:
                              description: A key of a Kubernetes Secret.
                              type: object
                              required:
                                - name
                                - key
                              properties:
                                name:
                                  description: Name of the Secret, in the namespace of the group.
                                  type: string
                                  maxLength: 253
                                  pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$
                                key:
                                  description: Key in the data of the Secret.
                                  type: string
                                  maxLength: 253
                                  pattern: ^[-._a-zA-Z0-9]+$
                            file:
                              description: Absolute path of a file on the controller's machine; one trailing newline is removed.
                              type: string
                              maxLength: 4096
                              pattern: ^\/[^\x00-\x1f\x7f]*$
                            env:
                              description: Name of an environment variable of the controller.
                              type: string
                              maxLength: 255
                              pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                          x-kubernetes-validations:
                            - rule: "(has(self.secret) ? 1 : 0) + (has(self.file) ? 1 : 0) + (has(self.env) ? 1 : 0) == 1"
                              message: exactly one of secret, file and env must be given
                        clientKeyFrom:
                          description: "Source of the private key (PEM) of clientCertFrom. Default: the same source."
                          type: object
                          properties:
                            secret:
                              description: A key of a Kubernetes Secret.
                              type: object
                              required:
                                - name
                                - key
                              properties:
                                name:
                                  description: Name of the Secret, in the namespace of the group.
                                  type: string
                                  maxLength: 253
                                  pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$
                                key:
                                  description: Key in the data of the Secret.
                                  type: string
                                  maxLength: 253
                                  pattern: ^[-._a-zA-Z0-9]+$
                            file:
                              description: Absolute path of a file on the controller's machine; one trailing newline is removed.
                              type: string
                              maxLength: 4096
                              pattern: ^\/[^\x00-\x1f\x7f]*$
                            env:
                              description: Name of an environment variable of the controller.
                              type: string
                              maxLength: 255
                              pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                          x-kubernetes-validations:
                            - rule: "(has(self.secret) ? 1 : 0) + (has(self.file) ? 1 : 0) + (has(self.env) ? 1 : 0) == 1"
                              message: exactly one of secret, file and env must be given
                        serverName:
                          description: Name that the certificates are issued for, when that is not the host of the node.
                          type: string
                          maxLength: 253
                          pattern: ^[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?$
                        restoreCertFrom:
                          description: "Source of the server certificate (PEM) with which a full restore sends the backup to the standby. That of any node will do. Default: the files of a node on the controller's machine."
                          type: object
                          properties:
                            secret:
                              description: A key of a Kubernetes Secret.
                              type: object
                              required:
                                - name
                                - key
                              properties:
                                name:
                                  description: Name of the Secret, in the namespace of the group.
                                  type: string
                                  maxLength: 253
                                  pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$
                                key:
                                  description: Key in the data of the Secret.
                                  type: string
                                  maxLength: 253
                                  pattern: ^[-._a-zA-Z0-9]+$
                            file:
                              description: Absolute path of a file on the controller's machine; one trailing newline is removed.
                              type: string
                              maxLength: 4096
                              pattern: ^\/[^\x00-\x1f\x7f]*$
                            env:
                              description: Name of an environment variable of the controller.
                              type: string
                              maxLength: 255
                              pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                          x-kubernetes-validations:
                            - rule: "(has(self.secret) ? 1 : 0) + (has(self.file) ? 1 : 0) + (has(self.env) ? 1 : 0) == 1"
                              message: exactly one of secret, file and env must be given
                        restoreKeyFrom:
                          description: "Source of the private key (PEM) of restoreCertFrom. Default: the same source."
                          type: object
                          properties:
                            secret:
                              description: A key of a Kubernetes Secret.
                              type: object
                              required:
                                - name
                                - key
                              properties:
                                name:
                                  description: Name of the Secret, in the namespace of the group.
                                  type: string
                                  maxLength: 253
                                  pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$
                                key:
                                  description: Key in the data of the Secret.
                                  type: string
                                  maxLength: 253
                                  pattern: ^[-._a-zA-Z0-9]+$
                            file:
                              description: Absolute path of a file on the controller's machine; one trailing newline is removed.
                              type: string
                              maxLength: 4096
                              pattern: ^\/[^\x00-\x1f\x7f]*$
                            env:
                              description: Name of an environment variable of the controller.
                              type: string
                              maxLength: 255
                              pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                          x-kubernetes-validations:
                            - rule: "(has(self.secret) ? 1 : 0) + (has(self.file) ? 1 : 0) + (has(self.env) ? 1 : 0) == 1"
                              message: exactly one of secret, file and env must be given
                ssh:
                  description: SSH credentials of the controller; required if a node has ssh or fence.
                  type: object
                  required:
                    - privateKeyFrom
                    - knownHostsFrom
                  properties:
                    privateKeyFrom:
                      description: Source of the private key (OpenSSH or PEM, without a passphrase).
                      type: object
                      properties:
                        secret:
                          description: A key of a Kubernetes Secret.
                          type: object
                          required:
                            - name
                            - key
                          properties:
                            name:
                              description: Name of the Secret, in the namespace of the group.
                              type: string
                              maxLength: 253
                              pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$
                            key:
                              description: Key in the data of the Secret.
                              type: string
                              maxLength: 253
                              pattern: ^[-._a-zA-Z0-9]+$
                        file:
                          description: Absolute path of a file on the controller's machine; one trailing newline is removed.
                          type: string
                          maxLength: 4096
                          pattern: ^\/[^\x00-\x1f\x7f]*$
                        env:
                          description: Name of an environment variable of the controller.
                          type: string
                          maxLength: 255
                          pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                      x-kubernetes-validations:
                        - rule: "(has(self.secret) ? 1 : 0) + (has(self.file) ? 1 : 0) + (has(self.env) ? 1 : 0) == 1"
                          message: exactly one of secret, file and env must be given
                    knownHostsFrom:
                      description: Source of the known_hosts lines. The controller refuses a host that is not listed.
                      type: object
                      properties:
                        secret:
                          description: A key of a Kubernetes Secret.
                          type: object
                          required:
                            - name
                            - key
                          properties:
                            name:
                              description: Name of the Secret, in the namespace of the group.
                              type: string
                              maxLength: 253
                              pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$
                            key:
                              description: Key in the data of the Secret.
                              type: string
                              maxLength: 253
                              pattern: ^[-._a-zA-Z0-9]+$
                        file:
                          description: Absolute path of a file on the controller's machine; one trailing newline is removed.
                          type: string
                          maxLength: 4096
                          pattern: ^\/[^\x00-\x1f\x7f]*$
                        env:
                          description: Name of an environment variable of the controller.
                          type: string
                          maxLength: 255
                          pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                      x-kubernetes-validations:
                        - rule: "(has(self.secret) ? 1 : 0) + (has(self.file) ? 1 : 0) + (has(self.env) ? 1 : 0) == 1"
                          message: exactly one of secret, file and env must be given
                units:
                  description: Units that run only on the node of the primary, never on two nodes at once. They start in this order. The controller stops a unit that you remove from this list, and starts a new one only after that.
                  type: array
                  default: []
                  items:
                    type: object
                    required:
                      - name
                    properties:
                      name:
                        description: Name of the systemd unit, with .service or .timer. A timer includes the service that it triggers (docs/programs.md).
                        type: string
                        maxLength: 255
                        pattern: ^[A-Za-z0-9_]([A-Za-z0-9:_.\\@-]*[A-Za-z0-9:_.\\-])?\.(service|timer)$
                      hold:
                        description: While this is true, the unit is kept stopped on every node. To stop one for a while, run understudy hold instead.
                        type: boolean
                      check:
                        description: "A Type=oneshot unit that checks whether the program could run: its packages, files and credentials. It runs on the standby; while it fails there, FailoverReady is False."
                        type: string
                        maxLength: 255
                        pattern: ^[A-Za-z0-9_]([A-Za-z0-9:_.\\@-]*[A-Za-z0-9:_.\\-])?\.service$
                      checkEverySeconds:
                        description: Interval between runs of the check; one hour by default. It also runs after one of sameFiles has changed on the standby.
                        type: integer
                        format: int32
                        minimum: 60
                        maximum: 2592000
                      sameFiles:
                        description: "Files and folders that must be the same on every node: the commit that runs, a lock file. Only hashes of them leave a node."
                        type: array
                        items:
                          type: string
                          maxLength: 4096
                          pattern: ^\/[A-Za-z0-9_./@+-]*$
                        maxItems: 16
                      standby:
                        description: "Warm: the program also runs on the standby. It loads everything there, and waits at its gate until that node is primary (docs/programs.md). Cold (the default): it is stopped there."
                        type: string
                        enum:
                          - Cold
                          - Warm
                      heartbeat:
                        description: Liveness check, with exactly one of postgres, redis, file and http. A hung program is restarted twice; then the group switches over once, without loss, if the trouble is tied to the node.
                        type: object
                        properties:
                          postgres:
                            description: A row that the program updates in a PostgreSQL database.
                            type: object
                            required:
                              - connectionFrom
                              - query
                            properties:
                              connectionFrom:
                                description: Source of the connection string, such as postgres://reader:password@10.92.3.2/quantshift.
                                type: object
                                properties:
                                  secret:
                                    description: A key of a Kubernetes Secret.
                                    type: object
                                    required:
                                      - name
                                      - key
                                    properties:
                                      name:
                                        description: Name of the Secret, in the namespace of the group.
                                        type: string
                                        maxLength: 253
                                        pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$
                                      key:
                                        description: Key in the data of the Secret.
                                        type: string
                                        maxLength: 253
                                        pattern: ^[-._a-zA-Z0-9]+$
                                  file:
                                    description: Absolute path of a file on the controller's machine; one trailing newline is removed.
                                    type: string
                                    maxLength: 4096
                                    pattern: ^\/[^\x00-\x1f\x7f]*$
                                  env:
                                    description: Name of an environment variable of the controller.
                                    type: string
                                    maxLength: 255
                                    pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                                x-kubernetes-validations:
                                  - rule: "(has(self.secret) ? 1 : 0) + (has(self.file) ? 1 : 0) + (has(self.env) ? 1 : 0) == 1"
                                    message: exactly one of secret, file and env must be given
                              query:
                                description: "Query that returns one row: how many seconds ago the program last wrote, by the database's own clock. A second column may name the node that it runs on."
                                type: string
                                minLength: 1
                                maxLength: 4096
                          redis:
                            description: A key that the program writes in the group's Redis.
                            type: object
                            required:
                              - key
                            properties:
                              key:
                                description: Key with a Unix time or an ISO 8601 time; or any key that expires unless the program renews it.
                                type: string
                                minLength: 1
                                maxLength: 1024
                          file:
                            description: A file that the program touches on its own machine.
                            type: object
                            required:
                              - path
                            properties:
                              path:
                                description: Absolute path of the file; its modification time is the heartbeat.
                                type: string
                                maxLength: 4096
                                pattern: ^\/[A-Za-z0-9_./@+-]*$
                          http:
                            description: An HTTP health endpoint that the program serves on its own machine.
                            type: object
                            required:
                              - url
                            properties:
                              url:
                                description: URL on the program's machine; a response with status 200 is a heartbeat.
                                type: string
                                maxLength: 512
                                pattern: ^http:\/\/(localhost|127\.0\.0\.1)(:[1-9][0-9]{0,4})?(\/[A-Za-z0-9_.,/=%+-]*)?$
                          staleAfterSeconds:
                            description: Without a heartbeat for this long, the program counts as hung.
                            type: integer
                            format: int32
                            default: 60
                            minimum: 15
                            maximum: 2592000
                          startupSeconds:
                            description: Time allowed from the program's start to its first heartbeat.
                            type: integer
                            format: int32
                            default: 120
                            minimum: 0
                            maximum: 2592000
                        x-kubernetes-validations:
                          - rule: "(has(self.postgres) ? 1 : 0) + (has(self.redis) ? 1 : 0) + (has(self.file) ? 1 : 0) + (has(self.http) ? 1 : 0) == 1"
                            message: exactly one of postgres, redis, file, http must be given
                    x-kubernetes-validations:
                      - rule: "!self.name.endsWith('.timer') || (!has(self.heartbeat) && (!has(self.standby) || self.standby != 'Warm'))"
                        message: "a timer can have neither standby: Warm nor a heartbeat: its job is idle between runs"
                      - rule: "!has(self.standby) || self.standby != 'Warm' || !has(self.heartbeat) || !has(self.heartbeat.startupSeconds) || self.heartbeat.startupSeconds > 0"
                        message: "with standby: Warm, heartbeat.startupSeconds must be above 0: the program needs time to load"
                  maxItems: 64
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                address:
                  description: A virtual IP that moves with the primary, for clients on other machines (docs/clients.md). After changing it, run understudy setup, or node install for each node.
                  type: object
                  required:
                    - ip
                    - interface
                  properties:
                    ip:
                      description: The virtual IP in CIDR notation. An IPv4 address in a network of the node is added as /32, so that it never becomes the interface's primary address. In any other network, its length adds a route.
                      type: string
                      maxLength: 43
                      pattern: ^[0-9A-Fa-f.:]+\/[0-9]{1,3}$
                    also:
                      description: Additional virtual IPs that move with it, such as an IPv6 address.
                      type: array
                      items:
                        type: string
                        maxLength: 43
                        pattern: ^[0-9A-Fa-f.:]+\/[0-9]{1,3}$
                      maxItems: 8
                    interface:
                      description: Network interface for the virtual IP, the same on every node.
                      type: string
                      maxLength: 15
                      pattern: ^[A-Za-z0-9_][A-Za-z0-9_.-]*$
                failover:
                  description: When and how to fail over.
                  type: object
                  default: {}
                  properties:
                    mode:
                      description: "Automatic: the controller fails over once it has proof that the primary is down. Manual: it reports that, and fails over when you ask for it, or when the primary has restarted with less data than its replica."
                      type: string
                      default: Automatic
                      enum:
                        - Automatic
                        - Manual
                    unreachableAfterSeconds:
                      description: How long a node must fail to respond before it counts as unreachable. A timeout alone never proves that its units have stopped.
                      type: number
                      default: 5
                      minimum: 0
                      maximum: 86400
                    blockedAfterSeconds:
                      description: How long one command may block Redis before the controller fails over. Half of that while Redis answers BUSY (a script) or LOADING.
                      type: number
                      default: 30
                      minimum: 0
                      maximum: 86400
                    stoppedGraceSeconds:
                      description: How long to wait before a failover when Redis was stopped cleanly, since it may be restarting.
                      type: number
                      default: 3
                      minimum: 0
                      maximum: 86400
                    maxLagBytes:
                      description: A replica that is further behind than this, in bytes, is not promoted.
                      type: integer
                      format: int64
                      default: 1000000
                      minimum: 0
                    waitForReplicaSeconds:
                      description: "With three or more nodes: how long a failover waits for an unreachable replica that may have writes which the others lack. Absent: 10. 0 turns the wait off. Failovers that you ask for are not delayed."
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 2592000
                    cooldownSeconds:
                      description: For this long after a failover, or until a switchover, an unresponsive primary gets twice the usual wait, and automatic failback and scheduled drills wait. A crashed primary is replaced at once. Requests are not delayed.
                      type: integer
                      format: int32
                      default: 300
                      minimum: 0
                      maximum: 2592000
                    fencing:
                      description: "Required: units start on a node only when they are proved stopped on every other one. BestEffort: a long timeout is enough, so units may run on two nodes at once."
                      type: string
                      default: Required
                      enum:
                        - Required
                        - BestEffort
                    lease:
                      description: "Always: nodes with ssh have a lease even if the group has no units or address, so that a lost machine fails over. setup writes this for a new group. WithUnits, or absent: such a group has no lease."
                      type: string
                      enum:
                        - WithUnits
                        - Always
                    leaseSeconds:
                      description: A node that has not heard from the controller for this many seconds, and has no connected replica, stops its units and refuses writes. 0 turns this off; otherwise at least 5.
                      type: integer
                      format: int32
                      default: 15
                      x-kubernetes-validations:
                        - rule: self == 0 || self >= 5
                          message: leaseSeconds must be 0 (off) or at least 5
                      minimum: 0
                      maximum: 2592000
                    killAfterSeconds:
                      description: "When a lease has expired, units that have not stopped after this many seconds are killed. 2 or 3; absent: 3."
                      type: integer
                      format: int32
                      minimum: 2
                      maximum: 3
                switchover:
                  description: How to switch over on request.
                  type: object
                  default: {}
                  properties:
                    catchUpTimeoutSeconds:
                      description: How long the new primary may take to catch up before the switchover is rolled back.
                      type: integer
                      format: int32
                      default: 10
                      minimum: 0
                      maximum: 2592000
                    trialSeconds:
                      description: How long the programs must stay up on the new primary before a switchover is complete. If one exits sooner, the switchover is rolled back. With Type=notify, being ready is enough.
                      type: integer
                      format: int32
                      default: 20
                      minimum: 0
                      maximum: 2592000
                    shutdownHoldSeconds:
                      description: Maximum time by which a shutdown of the primary's host or Redis is delayed until another node is primary. 0 disables the delay. After changing it, run understudy setup, or node install for each node.
                      type: integer
                      format: int32
                      default: 30
                      minimum: 0
                      maximum: 300
                    window:
                      description: "When a switchover, failback, drain, rollout or drill may begin, unless it has --force. Absent: at any time. Failovers, and moves away from a primary that fails or shuts down, are not delayed."
                      type: object
                      required:
                        - from
                        - to
                      properties:
                        days:
                          description: "Days on which the window opens. Absent: every day."
                          type: array
                          items:
                            description: A day of the week.
                            type: string
                            enum:
                              - Mon
                              - Tue
                              - Wed
                              - Thu
                              - Fri
                              - Sat
                              - Sun
                          minItems: 1
                          maxItems: 7
                        from:
                          description: Local time at which the window opens.
                          type: string
                          maxLength: 5
                          pattern: ^([01][0-9]|2[0-3]):[0-5][0-9]$
                        to:
                          description: Local time at which it closes. A time before from is on the next day.
                          type: string
                          maxLength: 5
                          pattern: ^(([01][0-9]|2[0-3]):[0-5][0-9]|24:00)$
                        timeZone:
                          description: "IANA time zone of the window. Absent: UTC."
                          type: string
                          minLength: 1
                          maxLength: 64
                      x-kubernetes-validations:
                        - rule: self.from != self.to
                          message: 'from and to must differ: for whole days, write from: "00:00" and to: "24:00"'
                failback:
                  description: Whether to move back after a failover.
                  type: object
                  default: {}
                  properties:
                    policy:
                      description: "After a failover. Manual: the new primary stays primary until you ask for a failback. Automatic: the node in spec.primary becomes primary again after stableSeconds."
                      type: string
                      default: Manual
                      enum:
                        - Manual
                        - Automatic
                    stableSeconds:
                      description: How long the node in spec.primary must have been in sync before an automatic failback.
                      type: integer
                      format: int32
                      default: 300
                      minimum: 0
                      maximum: 2592000
                    window:
                      description: "When an automatic failback may begin. Absent: within switchover.window, or else at any time. Failovers and requests are not delayed."
                      type: object
                      required:
                        - from
                        - to
                      properties:
                        days:
                          description: "Days on which the window opens. Absent: every day."
                          type: array
                          items:
                            description: A day of the week.
                            type: string
                            enum:
                              - Mon
                              - Tue
                              - Wed
                              - Thu
                              - Fri
                              - Sat
                              - Sun
                          minItems: 1
                          maxItems: 7
                        from:
                          description: Local time at which the window opens.
                          type: string
                          maxLength: 5
                          pattern: ^([01][0-9]|2[0-3]):[0-5][0-9]$
                        to:
                          description: Local time at which it closes. A time before from is on the next day.
                          type: string
                          maxLength: 5
                          pattern: ^(([01][0-9]|2[0-3]):[0-5][0-9]|24:00)$
                        timeZone:
                          description: "IANA time zone of the window. Absent: UTC."
                          type: string
                          minLength: 1
                          maxLength: 64
                      x-kubernetes-validations:
                        - rule: self.from != self.to
                          message: 'from and to must differ: for whole days, write from: "00:00" and to: "24:00"'
                divergedData:
                  description: What becomes of data that only one node has, before that node resyncs.
                  type: object
                  properties:
                    policy:
                      description: "Preserve: take a snapshot first. Discard: overwrite it and report that, for caches. Absent: Preserve."
                      type: string
                      enum:
                        - Preserve
                        - Discard
                    sidecarPort:
                      description: Port of the sidecar that keeps snapshots on each pod's own volume (docs/statefulset.md). A controller with group files uses its state directory instead.
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 65535
                repair:
                  description: What the controller repairs by itself. Each kind is on unless you set it to false.
                  type: object
                  properties:
                    crashedRedis:
                      description: "Start a standby's Redis that has crashed, with backoff. One that a person stopped, or on a drained node, stays stopped. Absent: true."
                      type: boolean
                    refusedWrites:
                      description: "Switch over when the primary refuses all writes, and a standby would accept them. Absent: true."
                      type: boolean
                    pausedWrites:
                      description: "End a leftover state that holds all writes on the primary, such as a CLIENT PAUSE. Absent: true."
                      type: boolean
                    failedPrograms:
                      description: "Move the primary once when a program cannot run, and the trouble is tied to the primary's host. Absent: true."
                      type: boolean
                    outdatedPrograms:
                      description: "Restart a waiting warm program whose code is older than its files. Absent: true."
                      type: boolean
                    failedSaves:
                      description: "Run BGSAVE where the last snapshot failed, and BGREWRITEAOF where a write to the AOF failed, with backoff, once the disk has room. Absent: true."
                      type: boolean
                    failedResyncs:
                      description: "Raise the primary's output buffer for replicas while a full resync keeps failing. Absent: true."
                      type: boolean
                    incompleteData:
                      description: "Force a full resync of a standby that has dropped writes, or may have. Absent: true."
                      type: boolean
                    failedChecks:
                      description: "Run a failed check on a standby again, up to four times, before its next turn. Absent: true."
                      type: boolean
                    failedBackups:
                      description: "Repeat a scheduled backup that stored nothing, up to four times. Absent: true."
                      type: boolean
                drill:
                  description: Scheduled drills, which verify that a standby can take over (docs/maintenance.md). A drill begins only when the group is healthy.
                  type: object
                  required:
                    - schedule
                  properties:
                    schedule:
                      description: "Five-field cron expression: minute, hour, day, month and weekday."
                      type: string
                      maxLength: 100
                    timeZone:
                      description: IANA time zone of the schedule.
                      type: string
                      default: UTC
                      maxLength: 64
                    kind:
                      description: What to test. switchover moves the primary to a standby and back, without loss. kill-redis, kill-programs and power-off kill the primary's Redis, programs or machine without warning.
                      type: string
                      default: switchover
                      enum:
                        - switchover
                        - kill-redis
                        - kill-programs
                        - power-off
                    maxSeconds:
                      description: Time limit. A drill that exceeds it fails, and stops at a safe point.
                      type: integer
                      format: int32
                      default: 120
                      minimum: 30
                      maximum: 2592000
                backup:
                  description: Backups. Each is read back and verified (docs/backups.md).
                  type: object
                  required:
                    - to
                  properties:
                    schedule:
                      description: Five-field cron expression. Without it, backups are made only on request.
                      type: string
                      maxLength: 100
                    timeZone:
                      description: IANA time zone of the schedule.
                      type: string
                      default: UTC
                      maxLength: 64
                    keep:
                      description: Number of verified backups to retain. One that failed verification does not count.
                      type: integer
                      format: int32
                      default: 7
                      minimum: 1
                      maximum: 1000
                    to:
                      description: "Where backups are stored: exactly one of directory, ssh and s3."
                      type: object
                      properties:
                        directory:
                          description: A directory on the controller's machine, such as a mounted share.
                          type: string
                          maxLength: 4096
                          pattern: ^\/[^\x00-\x1f\x7f]*$
                        ssh:
                          description: A directory on another machine, written over SFTP with the key in spec.ssh.
                          type: object
                          required:
                            - host
                            - user
                            - directory
                          properties:
                            host:
                              description: Host name or IP address that SSH connects to.
                              type: string
                              maxLength: 253
                              pattern: ^([A-Za-z0-9_][A-Za-z0-9._-]*|[0-9A-Fa-f.]*:[0-9A-Fa-f.]*:[0-9A-Fa-f:.]*(%[A-Za-z0-9._-]+)?)$
                            port:
                              description: Port of the SSH server.
                              type: integer
                              format: int32
                              default: 22
                              minimum: 1
                              maximum: 65535
                            user:
                              description: User on that host. On a node, it must be able to manage the units without a password prompt.
                              type: string
                              maxLength: 64
                              pattern: ^[A-Za-z_][A-Za-z0-9_.-]*$
                            directory:
                              description: Directory on that machine.
                              type: string
                              maxLength: 4096
                              pattern: ^\/[^\x00-\x1f\x7f]*$
                        s3:
                          description: A bucket in any S3-compatible store.
                          type: object
                          required:
                            - endpoint
                            - accessKeyIdFrom
                            - secretAccessKeyFrom
                          properties:
                            endpoint:
                              description: URL of the bucket, with its name as the path or at the start of the host name.
                              type: string
                              maxLength: 512
                              pattern: ^https?:\/\/[A-Za-z0-9.-]+(:[1-9][0-9]{0,4})?(\/[a-z0-9][a-z0-9.-]+)?\/?$
                            region:
                              description: Region of the bucket.
                              type: string
                              default: auto
                              maxLength: 64
                              pattern: ^[a-z0-9-]+$
                            accessKeyIdFrom:
                              description: Source of the access key ID.
                              type: object
                              properties:
                                secret:
                                  description: A key of a Kubernetes Secret.
                                  type: object
                                  required:
                                    - name
                                    - key
                                  properties:
                                    name:
                                      description: Name of the Secret, in the namespace of the group.
                                      type: string
                                      maxLength: 253
                                      pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$
                                    key:
                                      description: Key in the data of the Secret.
                                      type: string
                                      maxLength: 253
                                      pattern: ^[-._a-zA-Z0-9]+$
                                file:
                                  description: Absolute path of a file on the controller's machine; one trailing newline is removed.
                                  type: string
                                  maxLength: 4096
                                  pattern: ^\/[^\x00-\x1f\x7f]*$
                                env:
                                  description: Name of an environment variable of the controller.
                                  type: string
                                  maxLength: 255
                                  pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                              x-kubernetes-validations:
                                - rule: "(has(self.secret) ? 1 : 0) + (has(self.file) ? 1 : 0) + (has(self.env) ? 1 : 0) == 1"
                                  message: exactly one of secret, file and env must be given
                            secretAccessKeyFrom:
                              description: Source of the secret access key.
                              type: object
                              properties:
                                secret:
                                  description: A key of a Kubernetes Secret.
                                  type: object
                                  required:
                                    - name
                                    - key
                                  properties:
                                    name:
                                      description: Name of the Secret, in the namespace of the group.
                                      type: string
                                      maxLength: 253
                                      pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$
                                    key:
                                      description: Key in the data of the Secret.
                                      type: string
                                      maxLength: 253
                                      pattern: ^[-._a-zA-Z0-9]+$
                                file:
                                  description: Absolute path of a file on the controller's machine; one trailing newline is removed.
                                  type: string
                                  maxLength: 4096
                                  pattern: ^\/[^\x00-\x1f\x7f]*$
                                env:
                                  description: Name of an environment variable of the controller.
                                  type: string
                                  maxLength: 255
                                  pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                              x-kubernetes-validations:
                                - rule: "(has(self.secret) ? 1 : 0) + (has(self.file) ? 1 : 0) + (has(self.env) ? 1 : 0) == 1"
                                  message: exactly one of secret, file and env must be given
                      x-kubernetes-validations:
                        - rule: "(has(self.directory) ? 1 : 0) + (has(self.ssh) ? 1 : 0) + (has(self.s3) ? 1 : 0) == 1"
                          message: exactly one of directory, ssh and s3 must be given
                notify:
                  description: Where notifications go. Each entry is one sink, such as a chat, a mailbox or a database (docs/monitoring.md).
                  type: array
                  items:
                    type: object
                    properties:
                      name:
                        description: "Name of the sink in status. Default: its kind, such as slack."
                        type: string
                        maxLength: 63
                        pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?$
                      "on":
                        description: "Kinds of notification to send. Default: all."
                        type: array
                        items:
                          type: string
                          enum:
                            - PrimaryChanged
                            - ProtectionLost
                            - ProgramTrouble
                            - ActionNeeded
                        minItems: 1
                        maxItems: 4
                      "true":
                        description: Alias of on, because kubectl reads an unquoted on as true.
                        type: array
                        items:
                          type: string
                          enum:
                            - PrimaryChanged
                            - ProtectionLost
                            - ProgramTrouble
                            - ActionNeeded
                        minItems: 1
                        maxItems: 4
                      afterSeconds:
                        description: "How long a warning must last before it is sent. Default: 60."
                        type: integer
                        format: int32
                        minimum: 0
                        maximum: 2592000
                      remind:
                        description: "Reminds people of a problem that stands: daily if it is critical, otherwise weekly. Default: true, except for a webhook."
                        type: boolean
                      webhook:
                        description: A generic webhook that receives CloudEvents.
                        type: object
                        required:
                          - urlFrom
                        properties:
                          urlFrom:
                            description: "Source of the URL: your own program, which gets each message as JSON (docs/monitoring.md)."
                            type: object
                            properties:
                              secret:
                                description: A key of a Kubernetes Secret.
                                type: object
                                required:
                                  - name
                                  - key
                                properties:
                                  name:
                                    description: Name of the Secret, in the namespace of the group.
                                    type: string
                                    maxLength: 253
                                    pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$
                                  key:
                                    description: Key in the data of the Secret.
                                    type: string
                                    maxLength: 253
                                    pattern: ^[-._a-zA-Z0-9]+$
                              file:
                                description: Absolute path of a file on the controller's machine; one trailing newline is removed.
                                type: string
                                maxLength: 4096
                                pattern: ^\/[^\x00-\x1f\x7f]*$
                              env:
                                description: Name of an environment variable of the controller.
                                type: string
                                maxLength: 255
                                pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                            x-kubernetes-validations:
                              - rule: "(has(self.secret) ? 1 : 0) + (has(self.file) ? 1 : 0) + (has(self.env) ? 1 : 0) == 1"
                                message: exactly one of secret, file and env must be given
                          secretFrom:
                            description: Source of the secret that signs each notification (Standard Webhooks).
                            type: object
                            properties:
                              secret:
                                description: A key of a Kubernetes Secret.
                                type: object
                                required:
                                  - name
                                  - key
                                properties:
                                  name:
                                    description: Name of the Secret, in the namespace of the group.
                                    type: string
                                    maxLength: 253
                                    pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$
                                  key:
                                    description: Key in the data of the Secret.
                                    type: string
                                    maxLength: 253
                                    pattern: ^[-._a-zA-Z0-9]+$
                              file:
                                description: Absolute path of a file on the controller's machine; one trailing newline is removed.
                                type: string
                                maxLength: 4096
                                pattern: ^\/[^\x00-\x1f\x7f]*$
                              env:
                                description: Name of an environment variable of the controller.
                                type: string
                                maxLength: 255
                                pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                            x-kubernetes-validations:
                              - rule: "(has(self.secret) ? 1 : 0) + (has(self.file) ? 1 : 0) + (has(self.env) ? 1 : 0) == 1"
                                message: exactly one of secret, file and env must be given
                      slack:
                        description: A channel in Slack.
                        type: object
                        required:
                          - urlFrom
                        properties:
                          urlFrom:
                            description: "Source of the URL: a Slack or Mattermost incoming webhook."
                            type: object
                            properties:
                              secret:
                                description: A key of a Kubernetes Secret.
                                type: object
                                required:
                                  - name
                                  - key
                                properties:
                                  name:
                                    description: Name of the Secret, in the namespace of the group.
                                    type: string
                                    maxLength: 253
                                    pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$
                                  key:
                                    description: Key in the data of the Secret.
                                    type: string
                                    maxLength: 253
                                    pattern: ^[-._a-zA-Z0-9]+$
                              file:
                                description: Absolute path of a file on the controller's machine; one trailing newline is removed.
                                type: string
                                maxLength: 4096
                                pattern: ^\/[^\x00-\x1f\x7f]*$
                              env:
                                description: Name of an environment variable of the controller.
                                type: string
                                maxLength: 255
                                pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                            x-kubernetes-validations:
                              - rule: "(has(self.secret) ? 1 : 0) + (has(self.file) ? 1 : 0) + (has(self.env) ? 1 : 0) == 1"
                                message: exactly one of secret, file and env must be given
                      discord:
                        description: A channel in Discord.
                        type: object
                        required:
                          - urlFrom
                        properties:
                          urlFrom:
                            description: "Source of the URL: a Discord webhook."
                            type: object
                            properties:
                              secret:
                                description: A key of a Kubernetes Secret.
                                type: object
                                required:
                                  - name
                                  - key
                                properties:
                                  name:
                                    description: Name of the Secret, in the namespace of the group.
                                    type: string
                                    maxLength: 253
                                    pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$
                                  key:
                                    description: Key in the data of the Secret.
                                    type: string
                                    maxLength: 253
                                    pattern: ^[-._a-zA-Z0-9]+$
                              file:
                                description: Absolute path of a file on the controller's machine; one trailing newline is removed.
                                type: string
                                maxLength: 4096
                                pattern: ^\/[^\x00-\x1f\x7f]*$
                              env:
                                description: Name of an environment variable of the controller.
                                type: string
                                maxLength: 255
                                pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                            x-kubernetes-validations:
                              - rule: "(has(self.secret) ? 1 : 0) + (has(self.file) ? 1 : 0) + (has(self.env) ? 1 : 0) == 1"
                                message: exactly one of secret, file and env must be given
                      telegram:
                        description: A chat in Telegram.
                        type: object
                        required:
                          - tokenFrom
                          - chatId
                        properties:
                          tokenFrom:
                            description: Source of the bot token, from @BotFather.
                            type: object
                            properties:
                              secret:
                                description: A key of a Kubernetes Secret.
                                type: object
                                required:
                                  - name
                                  - key
                                properties:
                                  name:
                                    description: Name of the Secret, in the namespace of the group.
                                    type: string
                                    maxLength: 253
                                    pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$
                                  key:
                                    description: Key in the data of the Secret.
                                    type: string
                                    maxLength: 253
                                    pattern: ^[-._a-zA-Z0-9]+$
                              file:
                                description: Absolute path of a file on the controller's machine; one trailing newline is removed.
                                type: string
                                maxLength: 4096
                                pattern: ^\/[^\x00-\x1f\x7f]*$
                              env:
                                description: Name of an environment variable of the controller.
                                type: string
                                maxLength: 255
                                pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                            x-kubernetes-validations:
                              - rule: "(has(self.secret) ? 1 : 0) + (has(self.file) ? 1 : 0) + (has(self.env) ? 1 : 0) == 1"
                                message: exactly one of secret, file and env must be given
                          chatId:
                            description: The chat that the bot writes to, in quotes.
                            type: string
                            maxLength: 64
                            pattern: ^(-?[0-9]+|@[A-Za-z0-9_]+)$
                          server:
                            description: The Bot API server.
                            type: string
                            default: https://api.telegram.org
                            maxLength: 512
                            pattern: ^https?:\/\/[A-Za-z0-9.-]+(:[1-9][0-9]{0,4})?$
                      ntfy:
                        description: An ntfy topic, for push notifications to a phone.
                        type: object
                        required:
                          - urlFrom
                        properties:
                          urlFrom:
                            description: "Source of the URL: an ntfy topic, such as https://ntfy.sh/a-name-that-nobody-guesses."
                            type: object
                            properties:
                              secret:
                                description: A key of a Kubernetes Secret.
                                type: object
                                required:
                                  - name
                                  - key
                                properties:
                                  name:
                                    description: Name of the Secret, in the namespace of the group.
                                    type: string
                                    maxLength: 253
                                    pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$
                                  key:
                                    description: Key in the data of the Secret.
                                    type: string
                                    maxLength: 253
                                    pattern: ^[-._a-zA-Z0-9]+$
                              file:
                                description: Absolute path of a file on the controller's machine; one trailing newline is removed.
                                type: string
                                maxLength: 4096
                                pattern: ^\/[^\x00-\x1f\x7f]*$
                              env:
                                description: Name of an environment variable of the controller.
                                type: string
                                maxLength: 255
                                pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                            x-kubernetes-validations:
                              - rule: "(has(self.secret) ? 1 : 0) + (has(self.file) ? 1 : 0) + (has(self.env) ? 1 : 0) == 1"
                                message: exactly one of secret, file and env must be given
                          tokenFrom:
                            description: Source of the access token, if the topic needs one.
                            type: object
                            properties:
                              secret:
                                description: A key of a Kubernetes Secret.
                                type: object
                                required:
                                  - name
                                  - key
                                properties:
                                  name:
                                    description: Name of the Secret, in the namespace of the group.
                                    type: string
                                    maxLength: 253
                                    pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$
                                  key:
                                    description: Key in the data of the Secret.
                                    type: string
                                    maxLength: 253
                                    pattern: ^[-._a-zA-Z0-9]+$
                              file:
                                description: Absolute path of a file on the controller's machine; one trailing newline is removed.
                                type: string
                                maxLength: 4096
                                pattern: ^\/[^\x00-\x1f\x7f]*$
                              env:
                                description: Name of an environment variable of the controller.
                                type: string
                                maxLength: 255
                                pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                            x-kubernetes-validations:
                              - rule: "(has(self.secret) ? 1 : 0) + (has(self.file) ? 1 : 0) + (has(self.env) ? 1 : 0) == 1"
                                message: exactly one of secret, file and env must be given
                      pagerduty:
                        description: A service in PagerDuty. Alerts resolve automatically. A one-time event, such as a change of primary, is a change event and pages nobody.
                        type: object
                        required:
                          - routingKeyFrom
                        properties:
                          routingKeyFrom:
                            description: Source of the integration key (Events API v2).
                            type: object
                            properties:
                              secret:
                                description: A key of a Kubernetes Secret.
                                type: object
                                required:
                                  - name
                                  - key
                                properties:
                                  name:
                                    description: Name of the Secret, in the namespace of the group.
                                    type: string
                                    maxLength: 253
                                    pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$
                                  key:
                                    description: Key in the data of the Secret.
                                    type: string
                                    maxLength: 253
                                    pattern: ^[-._a-zA-Z0-9]+$
                              file:
                                description: Absolute path of a file on the controller's machine; one trailing newline is removed.
                                type: string
                                maxLength: 4096
                                pattern: ^\/[^\x00-\x1f\x7f]*$
                              env:
                                description: Name of an environment variable of the controller.
                                type: string
                                maxLength: 255
                                pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                            x-kubernetes-validations:
                              - rule: "(has(self.secret) ? 1 : 0) + (has(self.file) ? 1 : 0) + (has(self.env) ? 1 : 0) == 1"
                                message: exactly one of secret, file and env must be given
                          server:
                            description: The Events API server. In the EU, use https://events.eu.pagerduty.com instead.
                            type: string
                            default: https://events.pagerduty.com
                            maxLength: 512
                            pattern: ^https?:\/\/[A-Za-z0-9.-]+(:[1-9][0-9]{0,4})?$
                      alertmanager:
                        description: An Alertmanager. A problem is repeated every minute until it is resolved, and a one-time event expires after 15 minutes.
                        type: object
                        required:
                          - urlFrom
                        properties:
                          urlFrom:
                            description: "Source of the URL: an Alertmanager, such as http://10.92.3.2:9093."
                            type: object
                            properties:
                              secret:
                                description: A key of a Kubernetes Secret.
                                type: object
                                required:
                                  - name
                                  - key
                                properties:
                                  name:
                                    description: Name of the Secret, in the namespace of the group.
                                    type: string
                                    maxLength: 253
                                    pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$
                                  key:
                                    description: Key in the data of the Secret.
                                    type: string
                                    maxLength: 253
                                    pattern: ^[-._a-zA-Z0-9]+$
                              file:
                                description: Absolute path of a file on the controller's machine; one trailing newline is removed.
                                type: string
                                maxLength: 4096
                                pattern: ^\/[^\x00-\x1f\x7f]*$
                              env:
                                description: Name of an environment variable of the controller.
                                type: string
                                maxLength: 255
                                pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                            x-kubernetes-validations:
                              - rule: "(has(self.secret) ? 1 : 0) + (has(self.file) ? 1 : 0) + (has(self.env) ? 1 : 0) == 1"
                                message: exactly one of secret, file and env must be given
                      email:
                        description: E-mail.
                        type: object
                        required:
                          - smtpFrom
                          - to
                        properties:
                          smtpFrom:
                            description: "Source of the SMTP URL, such as smtps://user:password@mail.example.org, percent-encoded. For STARTTLS, use smtp: instead."
                            type: object
                            properties:
                              secret:
                                description: A key of a Kubernetes Secret.
                                type: object
                                required:
                                  - name
                                  - key
                                properties:
                                  name:
                                    description: Name of the Secret, in the namespace of the group.
                                    type: string
                                    maxLength: 253
                                    pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$
                                  key:
                                    description: Key in the data of the Secret.
                                    type: string
                                    maxLength: 253
                                    pattern: ^[-._a-zA-Z0-9]+$
                              file:
                                description: Absolute path of a file on the controller's machine; one trailing newline is removed.
                                type: string
                                maxLength: 4096
                                pattern: ^\/[^\x00-\x1f\x7f]*$
                              env:
                                description: Name of an environment variable of the controller.
                                type: string
                                maxLength: 255
                                pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                            x-kubernetes-validations:
                              - rule: "(has(self.secret) ? 1 : 0) + (has(self.file) ? 1 : 0) + (has(self.env) ? 1 : 0) == 1"
                                message: exactly one of secret, file and env must be given
                          to:
                            description: Recipients.
                            type: array
                            items:
                              type: string
                              maxLength: 254
                              pattern: ^[^\s<>,;:"]+@[^\s<>,;:"]+$
                            minItems: 1
                            maxItems: 16
                          from:
                            description: "Sender address. Default: the SMTP user."
                            type: string
                            maxLength: 254
                            pattern: ^[^\s<>,;:"]+@[^\s<>,;:"]+$
                      postgres:
                        description: A table that shows where the programs run.
                        type: object
                        required:
                          - connectionFrom
                          - statement
                        properties:
                          connectionFrom:
                            description: Source of the connection string, such as postgres://writer:password@10.92.3.2/quantshift.
                            type: object
                            properties:
                              secret:
                                description: A key of a Kubernetes Secret.
                                type: object
                                required:
                                  - name
                                  - key
                                properties:
                                  name:
                                    description: Name of the Secret, in the namespace of the group.
                                    type: string
                                    maxLength: 253
                                    pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$
                                  key:
                                    description: Key in the data of the Secret.
                                    type: string
                                    maxLength: 253
                                    pattern: ^[-._a-zA-Z0-9]+$
                              file:
                                description: Absolute path of a file on the controller's machine; one trailing newline is removed.
                                type: string
                                maxLength: 4096
                                pattern: ^\/[^\x00-\x1f\x7f]*$
                              env:
                                description: Name of an environment variable of the controller.
                                type: string
                                maxLength: 255
                                pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                            x-kubernetes-validations:
                              - rule: "(has(self.secret) ? 1 : 0) + (has(self.file) ? 1 : 0) + (has(self.env) ? 1 : 0) == 1"
                                message: exactly one of secret, file and env must be given
                          statement:
                            description: "Run whenever a program has moved: once for each program, or for each program and node if it uses $node. $role is PRIMARY where the program runs, and STANDBY elsewhere."
                            type: string
                            minLength: 1
                            maxLength: 4096
                      ping:
                        description: A URL that is called as long as the controller works.
                        type: object
                        required:
                          - urlFrom
                        properties:
                          urlFrom:
                            description: "Source of the URL: a dead man's switch that alerts when the pings stop, such as healthchecks.io or Uptime Kuma."
                            type: object
                            properties:
                              secret:
                                description: A key of a Kubernetes Secret.
                                type: object
                                required:
                                  - name
                                  - key
                                properties:
                                  name:
                                    description: Name of the Secret, in the namespace of the group.
                                    type: string
                                    maxLength: 253
                                    pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$
                                  key:
                                    description: Key in the data of the Secret.
                                    type: string
                                    maxLength: 253
                                    pattern: ^[-._a-zA-Z0-9]+$
                              file:
                                description: Absolute path of a file on the controller's machine; one trailing newline is removed.
                                type: string
                                maxLength: 4096
                                pattern: ^\/[^\x00-\x1f\x7f]*$
                              env:
                                description: Name of an environment variable of the controller.
                                type: string
                                maxLength: 255
                                pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                            x-kubernetes-validations:
                              - rule: "(has(self.secret) ? 1 : 0) + (has(self.file) ? 1 : 0) + (has(self.env) ? 1 : 0) == 1"
                                message: exactly one of secret, file and env must be given
                          everySeconds:
                            description: How often it is called.
                            type: integer
                            format: int32
                            default: 60
                            minimum: 10
                            maximum: 2592000
                          onlyWhenReady:
                            description: Also stop calling it while the group is not healthy, or a failover would not succeed.
                            type: boolean
                            default: false
                    x-kubernetes-validations:
                      - rule: "(has(self.webhook) ? 1 : 0) + (has(self.slack) ? 1 : 0) + (has(self.discord) ? 1 : 0) + (has(self.telegram) ? 1 : 0) + (has(self.ntfy) ? 1 : 0) + (has(self.pagerduty) ? 1 : 0) + (has(self.alertmanager) ? 1 : 0) + (has(self.email) ? 1 : 0) + (has(self.postgres) ? 1 : 0) + (has(self.ping) ? 1 : 0) == 1"
                        message: exactly one of webhook, slack, discord, telegram, ntfy, pagerduty, alertmanager, email, postgres, ping must be given
                  maxItems: 16
                acknowledge:
                  description: Lasting warnings that you accept. They stay listed, but send no notification and do not fail doctor. Critical findings cannot be acknowledged (docs/monitoring.md).
                  type: array
                  items:
                    description: An accepted warning.
                    type: object
                    required:
                      - reason
                    properties:
                      reason:
                        description: Reason of the finding, as status or doctor prints it.
                        type: string
                        maxLength: 64
                        pattern: ^[A-Za-z][A-Za-z0-9-]*$
                      subject:
                        description: Limits it to one subject. The name of a node also covers NODE/DETAIL.
                        type: string
                        minLength: 1
                        maxLength: 512
                  maxItems: 64
                paused:
                  description: While this is true, the controller watches the group and changes nothing. It does not fail over either.
                  type: boolean
                  default: false
              x-kubernetes-validations:
                - rule: self.nodes.exists(n, n.name == self.primary)
                  message: primary must be the name of one of the nodes
                  messageExpression: "'primary is ' + self.primary + ', which is none of the nodes'"
                - rule: self.nodes.all(n, self.nodes.exists_one(m, m.name == n.name))
                  message: node names must differ
                - rule: self.nodes.all(n, self.nodes.exists_one(m, m.redis.host == n.redis.host && m.redis.port == n.redis.port))
                  message: "every node has its own Redis: redis host and port must differ"
                - rule: self.nodes.all(n, !has(n.ssh) || self.nodes.exists_one(m, has(m.ssh) && m.ssh.host == n.ssh.host && m.ssh.port == n.ssh.port))
                  message: ssh host and port must differ from node to node
                - rule: size(self.units) == 0 || self.nodes.all(n, has(n.ssh) || has(n.local))
                  message: "units need a host on every node: give each node ssh or local"
                - rule: "!has(self.address) || self.nodes.all(n, has(n.ssh))"
                  message: "an address needs a host on every node: give each node ssh"
                - rule: self.units.all(u, u.name != self.redis.unit)
                  message: the unit of Redis itself cannot be a unit of the group
                - rule: self.nodes.all(n, !has(n.redis.unit) || self.units.all(u, u.name != n.redis.unit && (!has(u.check) || u.check != n.redis.unit)))
                  message: the unit of a node's Redis cannot be a unit of the group, or its check
                - rule: self.units.all(u, !has(u.check) || (u.check != self.redis.unit && self.units.all(v, v.name != u.check)))
                  message: a check is a unit of its own, not one that runs beside the primary
                - rule: "!has(self.notify) || self.notify.all(n, !has(n.name) || self.notify.exists_one(m, has(m.name) && m.name == n.name))"
                  message: the names of sinks must differ
                - rule: "!has(self.notify) || (self.notify.filter(n, !has(n.name) && has(n.webhook)).size() <= 1 && self.notify.filter(n, !has(n.name) && has(n.slack)).size() <= 1 && self.notify.filter(n, !has(n.name) && has(n.discord)).size() <= 1 && self.notify.filter(n, !has(n.name) && has(n.telegram)).size() <= 1 && self.notify.filter(n, !has(n.name) && has(n.ntfy)).size() <= 1 && self.notify.filter(n, !has(n.name) && has(n.pagerduty)).size() <= 1 && self.notify.filter(n, !has(n.name) && has(n.alertmanager)).size() <= 1 && self.notify.filter(n, !has(n.name) && has(n.email)).size() <= 1 && self.notify.filter(n, !has(n.name) && has(n.postgres)).size() <= 1 && self.notify.filter(n, !has(n.name) && has(n.ping)).size() <= 1)"
                  message: of several sinks of a kind, each but one needs a name
                - rule: has(self.ssh) || !self.nodes.exists(n, has(n.ssh) || (has(n.fence) && has(n.fence.ssh)))
                  message: ssh {privateKeyFrom, knownHostsFrom} is needed when a node has ssh or fence
            status:
              default:
                observedGeneration: 0
              description: The observed state. Only the controller writes it.
              type: object
              properties:
                observedGeneration:
                  description: The generation of the spec that was last acted on
                  type: integer
                  format: int64
                  minimum: 0
                epoch:
                  description: +1 for every change of primary
                  type: integer
                  format: int64
                  minimum: 0
                groupId:
                  description: Marks the servers of this group. The controller changes no server with another ID
                  type: string
                currentPrimary:
                  description: Node that is primary now
                  type: string
                primaryReplicationId:
                  description: Replication ID of the current primary
                  type: string
                primaryLastSeen:
                  description: Replication position of the current primary when this status was last written. Writes lost in a power cut are counted from here
                  type: object
                  required:
                    - replicationId
                    - offset
                    - time
                  properties:
                    replicationId:
                      description: Its replication ID
                      type: string
                    offset:
                      description: Its replication offset
                      type: integer
                      format: int64
                      minimum: 0
                    aofBytes:
                      description: Size of its AOF, if it has one
                      type: integer
                      format: int64
                      minimum: 0
                    replicaFiles:
                      description: The replicas' append-only files then. Their growth shows whether the primary's lost its tail
                      type: array
                      items:
                        description: The append-only file of a replica
                        type: object
                        required:
                          - runId
                          - offset
                          - aofBytes
                          - aofBaseBytes
                        properties:
                          node:
                            description: Name of the replica
                            type: string
                          runId:
                            description: run_id of the replica
                            type: string
                          offset:
                            description: Its replication offset
                            type: integer
                            format: int64
                            minimum: 0
                          aofBytes:
                            description: Size of its AOF, if it has one
                            type: integer
                            format: int64
                            minimum: 0
                          aofBaseBytes:
                            description: Size of that file after its last rewrite
                            type: integer
                            format: int64
                            minimum: 0
                    previousReplicationId:
                      description: Its previous replication ID
                      type: string
                    previousEndOffset:
                      description: First offset that does not belong to the previous replication ID
                      type: integer
                      format: int64
                      minimum: 0
                    keys:
                      description: How many keys it held
                      type: integer
                      format: int64
                      minimum: 0
                    persistentKeys:
                      description: How many of them had no TTL, if some had one
                      type: integer
                      format: int64
                      minimum: 0
                    expiringHashes:
                      description: How many were hashes with a TTL on a field, if any
                      type: integer
                      format: int64
                      minimum: 0
                    syncedOffset:
                      description: Its replication offset when a replica was last in sync
                      type: integer
                      format: int64
                      minimum: 0
                    idleFrom:
                      description: "If it was idle: the offset at which its writes had ended"
                      type: integer
                      format: int64
                      minimum: 0
                    bytesPerSecond:
                      description: Peak growth of its replication stream in the preceding minute
                      type: number
                      minimum: 0
                    refusesAlone:
                      description: It refuses writes without a replica that acknowledges
                      type: boolean
                    time:
                      description: Timestamp (RFC 3339, UTC)
                      type: string
                lineage:
                  description: Where the latest replication IDs came from, newest first. Redis itself remembers only two
                  type: array
                  items:
                    description: A replication ID, its origin and its end
                    type: object
                    required:
                      - replicationId
                      - node
                    properties:
                      replicationId:
                        description: The replication ID
                        type: string
                      node:
                        description: The node that was its primary or, if none was seen, that had it
                        type: string
                      parent:
                        description: Where it branched off by a promotion or a restart. Its offsets continue from there
                        type: object
                        required:
                          - replicationId
                          - offset
                        properties:
                          replicationId:
                            description: The previous replication ID
                            type: string
                          offset:
                            description: The last offset that both share
                            type: integer
                            format: int64
                            minimum: 0
                      includes:
                        description: Data that it was proved to have, although Redis names no shared history
                        type: array
                        items:
                          description: Data of another replication ID
                          type: object
                          required:
                            - replicationId
                            - offset
                            - since
                          properties:
                            replicationId:
                              description: The other replication ID
                              type: string
                            offset:
                              description: Up to which offset its data is included
                              type: integer
                              format: int64
                              minimum: 0
                            since:
                              description: From which offset of this ID on
                              type: integer
                              format: int64
                              minimum: 0
                      restart:
                        description: The restart that began this ID, if Redis does not name the previous one. It proves nothing
                        type: object
                        required:
                          - replicationId
                          - offset
                          - lostBytes
                        properties:
                          replicationId:
                            description: The replication ID that the node had before
                            type: string
                          offset:
                            description: Its offset at the last probe, plus what its AOF has grown since
                            type: integer
                            format: int64
                            minimum: 0
                          lostBytes:
                            description: An estimate of how much of that data it lacked when it was back
                            type: integer
                            format: int64
                            minimum: 0
                          aofBytes:
                            description: Size of its AOF when it was back
                            type: integer
                            format: int64
                            minimum: 0
                          keys:
                            description: Number of its keys when it was back
                            type: integer
                            format: int64
                            minimum: 0
                      endedBy:
                        description: How its primary stopped extending it
                        type: string
                        enum:
                          - Restart
                          - Demotion
                      last:
                        description: The last probe of its primary, once it has ended
                        type: object
                        required:
                          - replicationId
                          - offset
                          - time
                        properties:
                          replicationId:
                            description: Its replication ID
                            type: string
                          offset:
                            description: Its replication offset
                            type: integer
                            format: int64
                            minimum: 0
                          aofBytes:
                            description: Size of its AOF, if it has one
                            type: integer
                            format: int64
                            minimum: 0
                          replicaFiles:
                            description: The replicas' append-only files then. Their growth shows whether the primary's lost its tail
                            type: array
                            items:
                              description: The append-only file of a replica
                              type: object
                              required:
                                - runId
                                - offset
                                - aofBytes
                                - aofBaseBytes
                              properties:
                                node:
                                  description: Name of the replica
                                  type: string
                                runId:
                                  description: run_id of the replica
                                  type: string
                                offset:
                                  description: Its replication offset
                                  type: integer
                                  format: int64
                                  minimum: 0
                                aofBytes:
                                  description: Size of its AOF, if it has one
                                  type: integer
                                  format: int64
                                  minimum: 0
                                aofBaseBytes:
                                  description: Size of that file after its last rewrite
                                  type: integer
                                  format: int64
                                  minimum: 0
                          previousReplicationId:
                            description: Its previous replication ID
                            type: string
                          previousEndOffset:
                            description: First offset that does not belong to the previous replication ID
                            type: integer
                            format: int64
                            minimum: 0
                          keys:
                            description: How many keys it held
                            type: integer
                            format: int64
                            minimum: 0
                          persistentKeys:
                            description: How many of them had no TTL, if some had one
                            type: integer
                            format: int64
                            minimum: 0
                          expiringHashes:
                            description: How many were hashes with a TTL on a field, if any
                            type: integer
                            format: int64
                            minimum: 0
                          syncedOffset:
                            description: Its replication offset when a replica was last in sync
                            type: integer
                            format: int64
                            minimum: 0
                          idleFrom:
                            description: "If it was idle: the offset at which its writes had ended"
                            type: integer
                            format: int64
                            minimum: 0
                          bytesPerSecond:
                            description: Peak growth of its replication stream in the preceding minute
                            type: number
                            minimum: 0
                          refusesAlone:
                            description: It refuses writes without a replica that acknowledges
                            type: boolean
                          time:
                            description: Timestamp (RFC 3339, UTC)
                            type: string
                      lastOnReplica:
                        description: The last probe of a replica that had it when its primary did not
                        type: object
                        required:
                          - replicationId
                          - offset
                          - time
                        properties:
                          replicationId:
                            description: Its replication ID
                            type: string
                          offset:
                            description: Its replication offset
                            type: integer
                            format: int64
                            minimum: 0
                          previousReplicationId:
                            description: Its previous replication ID
                            type: string
                          previousEndOffset:
                            description: First offset that does not belong to the previous replication ID
                            type: integer
                            format: int64
                            minimum: 0
                          keys:
                            description: How many keys it held
                            type: integer
                            format: int64
                            minimum: 0
                          persistentKeys:
                            description: How many of them had no TTL, if some had one
                            type: integer
                            format: int64
                            minimum: 0
                          expiringHashes:
                            description: How many were hashes with a TTL on a field, if any
                            type: integer
                            format: int64
                            minimum: 0
                          aofBytes:
                            description: Size of its AOF, if it has one
                            type: integer
                            format: int64
                            minimum: 0
                          idleFrom:
                            description: "If it was idle: the offset at which its writes had ended"
                            type: integer
                            format: int64
                            minimum: 0
                          time:
                            description: Timestamp (RFC 3339, UTC)
                            type: string
                keyCollapse:
                  description: The primary has lost most of its keys without a restart or a change of primary
                  type: object
                  required:
                    - time
                    - keys
                  properties:
                    time:
                      description: Timestamp (RFC 3339, UTC)
                      type: string
                    keys:
                      description: How many keys the primary had before
                      type: integer
                      format: int64
                      minimum: 0
                    backup:
                      description: The newest known backup or preserved snapshot from before
                      type: string
                lastRequestedPrimary:
                  description: The last value of spec.primary that was carried out, or overruled by a failover. A different value in spec.primary asks for a switchover
                  type: string
                handledPrimary:
                  description: Former name of lastRequestedPrimary, which is only read
                  type: string
                replicaLagBytes:
                  description: "Bytes by which the slowest replica is behind: 0 up to maxLagBytes, a power of ten above that. The metrics have the exact number"
                  type: integer
                  format: int64
                  minimum: 0
                transition:
                  description: A change of primary under way; recorded before its first irreversible step
                  type: object
                  required:
                    - kind
                    - to
                    - epoch
                    - fromEpoch
                    - step
                    - cause
                    - startTime
                  properties:
                    kind:
                      description: "Switchover and Failback: planned. Failover: the primary was lost. Adoption: it happened without the controller, such as a promotion by hand"
                      type: string
                      enum:
                        - Switchover
                        - Failover
                        - Failback
                        - Adoption
                    from:
                      description: Node that was primary before, when one was
                      type: string
                    to:
                      description: Node that becomes primary
                      type: string
                    epoch:
                      description: The epoch that begins with it
                      type: integer
                      format: int64
                      minimum: 0
                    fromEpoch:
                      description: "The epoch before it: annotations that name it still hold"
                      type: integer
                      format: int64
                      minimum: 0
                    step:
                      description: The next step to do
                      type: string
                      enum:
                        - StopUnits
                        - Fence
                        - HandOver
                        - Promote
                        - StartUnits
                        - Repoint
                    cause:
                      description: The reason that led to it
                      type: string
                    startTime:
                      description: Timestamp (RFC 3339, UTC)
                      type: string
                    lastSeen:
                      description: Last observation of the old primary; lost bytes are counted from it
                      type: object
                      required:
                        - replicationId
                        - offset
                        - time
                      properties:
                        replicationId:
                          description: Its replication ID
                          type: string
                        offset:
                          description: Its replication offset
                          type: integer
                          format: int64
                          minimum: 0
                        aofBytes:
                          description: Size of its AOF, if it has one
                          type: integer
                          format: int64
                          minimum: 0
                        replicaFiles:
                          description: The replicas' append-only files then. Their growth shows whether the primary's lost its tail
                          type: array
                          items:
                            description: The append-only file of a replica
                            type: object
                            required:
                              - runId
                              - offset
                              - aofBytes
                              - aofBaseBytes
                            properties:
                              node:
                                description: Name of the replica
                                type: string
                              runId:
                                description: run_id of the replica
                                type: string
                              offset:
                                description: Its replication offset
                                type: integer
                                format: int64
                                minimum: 0
                              aofBytes:
                                description: Size of its AOF, if it has one
                                type: integer
                                format: int64
                                minimum: 0
                              aofBaseBytes:
                                description: Size of that file after its last rewrite
                                type: integer
                                format: int64
                                minimum: 0
                        previousReplicationId:
                          description: Its previous replication ID
                          type: string
                        previousEndOffset:
                          description: First offset that does not belong to the previous replication ID
                          type: integer
                          format: int64
                          minimum: 0
                        keys:
                          description: How many keys it held
                          type: integer
                          format: int64
                          minimum: 0
                        persistentKeys:
                          description: How many of them had no TTL, if some had one
                          type: integer
                          format: int64
                          minimum: 0
                        expiringHashes:
                          description: How many were hashes with a TTL on a field, if any
                          type: integer
                          format: int64
                          minimum: 0
                        syncedOffset:
                          description: Its replication offset when a replica was last in sync
                          type: integer
                          format: int64
                          minimum: 0
                        idleFrom:
                          description: "If it was idle: the offset at which its writes had ended"
                          type: integer
                          format: int64
                          minimum: 0
                        bytesPerSecond:
                          description: Peak growth of its replication stream in the preceding minute
                          type: number
                          minimum: 0
                        refusesAlone:
                          description: It refuses writes without a replica that acknowledges
                          type: boolean
                        time:
                          description: Timestamp (RFC 3339, UTC)
                          type: string
                    lastReplicated:
                      description: The latest probed position of the old primary that the new one has reached
                      type: object
                      required:
                        - replicationId
                        - offset
                        - time
                      properties:
                        replicationId:
                          description: Its replication ID
                          type: string
                        offset:
                          description: Its replication offset
                          type: integer
                          format: int64
                          minimum: 0
                        time:
                          description: Timestamp (RFC 3339, UTC)
                          type: string
                    unreplicatedSeconds:
                      description: How long the old primary may have accepted further writes that the new one did not receive
                      type: number
                      minimum: 0
                    unheardSeconds:
                      description: Former name of unreplicatedSeconds, which is only read
                      type: number
                      minimum: 0
                    lostBytes:
                      description: Bytes that only the old primary has, counted when it came back during the change
                      type: integer
                      format: int64
                      minimum: 0
                    lostBytesExact:
                      description: "false: more may be lost"
                      type: boolean
                    userDifferences:
                      description: What ACL users of the old primary lack on the new one, in words
                      type: array
                      items:
                        description: One user, and what it lacks
                        type: string
                    isRestart:
                      description: The recorded primary has only restarted as a replica of `from`, which is fenced in case it was promoted
                      type: boolean
                failedAttempt:
                  description: The last switchover that failed and was rolled back
                  type: object
                  required:
                    - to
                    - count
                    - reason
                    - message
                    - time
                    - retryTime
                  properties:
                    to:
                      description: Node that becomes primary
                      type: string
                    back:
                      description: The old primary, until it is primary again
                      type: string
                    count:
                      description: How often it was tried
                      type: integer
                      format: int64
                      minimum: 1
                    reason:
                      description: Why it failed, in one word
                      type: string
                    message:
                      description: Why it failed, and what to do
                      type: string
                    remedies:
                      description: The commands that the message names, in its order
                      type: array
                      items:
                        description: A command that helps
                        type: object
                        required:
                          - "on"
                          - args
                        properties:
                          "on":
                            description: 'Where to run it: the name of a node, or "the controller"'
                            type: string
                          args:
                            description: The command as an argument list, without shell quoting
                            type: array
                            items:
                              description: The program, or one argument
                              type: string
                          andThen:
                            description: A second command, to run if the first one succeeds
                            type: array
                            items:
                              description: The program, or one argument
                              type: string
                    unitResult:
                      description: How the program ended that did not stay up, if that was seen
                      type: string
                    time:
                      description: Timestamp (RFC 3339, UTC)
                      type: string
                    fromEpoch:
                      description: "The epoch that the attempt began in: a failback asked for it is still asked for"
                      type: integer
                      format: int64
                      minimum: 0
                    retryTime:
                      description: Timestamp (RFC 3339, UTC)
                      type: string
                demoting:
                  description: Former primaries whose demotion may not be complete yet
                  type: array
                  items:
                    description: Name of a node
                    type: string
                configNotSaved:
                  description: Nodes whose config file may lack the latest settings
                  type: array
                  items:
                    description: Name of a node
                    type: string
                unsaved:
                  description: Former name of configNotSaved, which is only read
                  type: array
                  items:
                    description: Name of a node
                    type: string
                settings:
                  description: The settings of spec.redis.config on each node, kept to notice an edit or a removal
                  type: array
                  items:
                    description: One setting on one node
                    type: object
                    required:
                      - node
                      - name
                    properties:
                      node:
                        description: Name of a node
                        type: string
                      name:
                        description: Name of the Redis setting
                        type: string
                      previous:
                        description: The value that the spec replaced, if it is known
                        type: string
                      wanted:
                        description: The value in the spec, if a change of it can have a cost
                        type: string
                      edit:
                        description: The value was edited in the spec, and is yet to be applied whatever it costs
                        type: object
                        properties:
                          from:
                            description: The value that the spec had before
                            type: string
                          replaces:
                            description: The value that Redis had at the edit
                            type: string
                      leftOver:
                        description: The setting has left the spec, which is reported until this time
                        type: object
                        required:
                          - value
                          - until
                        properties:
                          value:
                            description: The value that Redis still has
                            type: string
                          until:
                            description: Timestamp (RFC 3339, UTC)
                            type: string
                stoppedRedis:
                  description: Nodes whose Redis the controller or a watchdog stopped to fence it. The controller starts it again
                  type: array
                  items:
                    description: Name of a node
                    type: string
                passwordRotation:
                  description: The password was changed, and the nodes accept both the new and the previous one
                  type: object
                  required:
                    - startTime
                  properties:
                    startTime:
                      description: Timestamp (RFC 3339, UTC)
                      type: string
                    formerUntil:
                      description: Set when every node uses the new password. Until this time the previous one works too
                      type: string
                preserved:
                  description: Preserved snapshots of diverged data, newest first; at most 50 for each node
                  type: array
                  items:
                    description: A preserved snapshot of diverged data
                    type: object
                    required:
                      - node
                      - path
                      - bytes
                      - epoch
                    properties:
                      node:
                        description: Name of a node
                        type: string
                      path:
                        description: "Path of the snapshot on the node's host, on the controller's machine, or after volume:, backups: or database: in that store"
                        type: string
                      onController:
                        description: "The node had no host, so the controller keeps the snapshot: in its state directory, or in a store"
                        type: boolean
                      bytes:
                        description: Size of the preserved snapshot
                        type: integer
                        format: int64
                        minimum: 0
                      epoch:
                        description: The epoch in which the snapshot was preserved
                        type: integer
                        format: int64
                        minimum: 0
                      pruning:
                        description: Its disk is short, so it is deleted if a new comparison finds nothing to restore
                        type: boolean
                      comparison:
                        description: How the snapshot differed from the primary when the controller compared them
                        type: object
                        required:
                          - time
                          - result
                          - missingKeys
                          - changedKeys
                        properties:
                          time:
                            description: Timestamp (RFC 3339, UTC)
                            type: string
                          result:
                            description: "PrimaryHasMore: no key differs, but the primary may have lost deletions. Incomplete: some data cannot be compared. Redundant: the controller deletes the snapshot"
                            type: string
                            enum:
                              - KeysDiffer
                              - FunctionsDiffer
                              - PrimaryHasMore
                              - Incomplete
                              - Redundant
                          missingKeys:
                            description: Keys of the snapshot that the primary lacked
                            type: integer
                            format: int64
                            minimum: 0
                          changedKeys:
                            description: Keys that had another value or TTL on the primary
                            type: integer
                            format: int64
                            minimum: 0
                          keys:
                            description: Keys of the snapshot, if the primary had fewer and lacked most of these
                            type: integer
                            format: int64
                            minimum: 0
                          primaryKeys:
                            description: Keys of the primary in that case
                            type: integer
                            format: int64
                            minimum: 0
                      precaution:
                        description: It holds the files of a node that crashed, and no write is known to be lost
                        type: boolean
                      pendingUntil:
                        description: The snapshot is not reported before its comparison has ended, or before this time
                        type: string
                expiredOverrides:
                  description: Annotations that have had their effect and are ignored from now on
                  type: array
                  items:
                    description: annotation=value
                    type: string
                lapsedAnswers:
                  description: Former name of expiredOverrides, which is only read
                  type: array
                  items:
                    description: annotation=value
                    type: string
                hungUnits:
                  description: Units that hung or could not run recently, and the actions taken
                  type: array
                  items:
                    description: A unit whose heartbeat went stale, or that could not run. Kept for a while after it recovers
                    type: object
                    required:
                      - name
                      - since
                      - restarts
                    properties:
                      name:
                        description: Name of the unit
                        type: string
                      node:
                        description: Name of a node
                        type: string
                      since:
                        description: Timestamp (RFC 3339, UTC)
                        type: string
                      restarts:
                        description: How often it was restarted because of that
                        type: integer
                        format: int64
                        minimum: 0
                      moved:
                        description: The primary was moved because of that. It is not moved again
                        type: boolean
                      lastStep:
                        description: Timestamp (RFC 3339, UTC)
                        type: string
                loadedCode:
                  description: What the waiting warm programs have loaded
                  type: array
                  items:
                    description: The version of a warm program on a standby
                    type: object
                    required:
                      - node
                      - name
                      - files
                      - since
                    properties:
                      node:
                        description: Name of a node
                        type: string
                      name:
                        description: Name of the unit
                        type: string
                      files:
                        description: Short hashes of its sameFiles when it started
                        type: string
                      since:
                        description: Timestamp (RFC 3339, UTC)
                        type: string
                unitExits:
                  description: The last notified exit of each unit that has a heartbeat, or that systemd's watchdog killed
                  type: array
                  items:
                    description: An unexpected exit on the primary
                    type: object
                    required:
                      - name
                      - node
                      - time
                    properties:
                      name:
                        description: Name of the unit
                        type: string
                      node:
                        description: Name of a node
                        type: string
                      time:
                        description: Timestamp (RFC 3339, UTC)
                        type: string
                      result:
                        description: systemd's Result, such as watchdog
                        type: string
                heartbeats:
                  description: Heartbeats that have been seen since they were configured. The others never make the controller act
                  type: array
                  items:
                    description: A heartbeat that works
                    type: object
                    required:
                      - name
                      - source
                    properties:
                      name:
                        description: Name of the unit
                        type: string
                      source:
                        description: Short fingerprint of its source
                        type: string
                      writer:
                        description: Boot ID and PID of the last process that finished starting up
                        type: string
                heldUnits:
                  description: Units that an operator keeps stopped. They run nowhere until they are released
                  type: array
                  items:
                    description: A unit that is kept stopped
                    type: object
                    required:
                      - name
                    properties:
                      name:
                        description: Name of the unit
                        type: string
                      until:
                        description: Timestamp (RFC 3339, UTC)
                        type: string
                      bySpec:
                        description: "Held by hold: true in the spec"
                        type: boolean
                drainedNodes:
                  description: Nodes drained for maintenance
                  type: array
                  items:
                    description: A node that may be switched off once it has neither the primary nor programs
                    type: object
                    required:
                      - name
                    properties:
                      name:
                        description: Name of a node
                        type: string
                      until:
                        description: Timestamp (RFC 3339, UTC)
                        type: string
                      bySpec:
                        description: "By drain: true in the spec"
                        type: boolean
                repairs:
                  description: The latest repairs
                  type: array
                  items:
                    description: A repair by the controller
                    type: object
                    required:
                      - kind
                      - node
                      - since
                      - time
                      - attempts
                    properties:
                      kind:
                        description: The field of spec.repair that allows it
                        type: string
                      node:
                        description: Name of a node
                        type: string
                      name:
                        description: Name of the unit, if it concerns one
                        type: string
                      since:
                        description: The first attempt, which was announced
                        type: string
                      time:
                        description: The last attempt
                        type: string
                      attempts:
                        description: Attempts in a row that did not last. The backoff grows with them
                        type: integer
                        format: int64
                        minimum: 1
                drills:
                  description: "Drills: deliberate failures and switchovers"
                  type: object
                  properties:
                    schedule:
                      description: The schedule that is in force
                      type: string
                    since:
                      description: When this schedule took effect
                      type: string
                    open:
                      description: A drill under way
                      type: object
                      required:
                        - kind
                        - from
                        - startTime
                        - steps
                        - to
                        - step
                        - stepTime
                        - maxSeconds
                      properties:
                        kind:
                          description: Kind of drill
                          type: string
                          enum:
                            - switchover
                            - kill-redis
                            - kill-programs
                            - power-off
                        request:
                          description: The annotation that requested it; absent for a scheduled drill
                          type: string
                        from:
                          description: Node that was primary
                          type: string
                        startTime:
                          description: Timestamp (RFC 3339, UTC)
                          type: string
                        steps:
                          description: "Completed steps. Watch: a test client began to write. Strike: the fault was injected. TakeOver: another node became primary. Restore: the group recovered. Return: the original node became primary again"
                          type: array
                          items:
                            description: A step that is done
                            type: object
                            required:
                              - step
                              - seconds
                            properties:
                              step:
                                description: What was done
                                type: string
                                enum:
                                  - Watch
                                  - Strike
                                  - TakeOver
                                  - Restore
                                  - Return
                              seconds:
                                description: How long it took
                                type: number
                                minimum: 0
                        to:
                          description: Standby that is to take over
                          type: string
                        step:
                          description: The step that is under way
                          type: string
                          enum:
                            - Watch
                            - Strike
                            - TakeOver
                            - Restore
                            - Return
                        stepTime:
                          description: Timestamp (RFC 3339, UTC)
                          type: string
                        maxSeconds:
                          description: How long it may take
                          type: number
                          minimum: 0
                    last:
                      description: The last drill
                      type: object
                      required:
                        - kind
                        - from
                        - startTime
                        - steps
                        - completionTime
                        - outcome
                        - message
                      properties:
                        kind:
                          description: Kind of drill
                          type: string
                          enum:
                            - switchover
                            - kill-redis
                            - kill-programs
                            - power-off
                        request:
                          description: The annotation that requested it; absent for a scheduled drill
                          type: string
                        from:
                          description: Node that was primary
                          type: string
                        startTime:
                          description: Timestamp (RFC 3339, UTC)
                          type: string
                        steps:
                          description: "Completed steps. Watch: a test client began to write. Strike: the fault was injected. TakeOver: another node became primary. Restore: the group recovered. Return: the original node became primary again"
                          type: array
                          items:
                            description: A step that is done
                            type: object
                            required:
                              - step
                              - seconds
                            properties:
                              step:
                                description: What was done
                                type: string
                                enum:
                                  - Watch
                                  - Strike
                                  - TakeOver
                                  - Restore
                                  - Return
                              seconds:
                                description: How long it took
                                type: number
                                minimum: 0
                        writes:
                          description: Acknowledged writes of the test client
                          type: integer
                          format: int64
                          minimum: 0
                        lostWrites:
                          description: Acknowledged writes that were lost
                          type: integer
                          format: int64
                          minimum: 0
                        clientGapSeconds:
                          description: Longest write downtime of the test client
                          type: number
                          minimum: 0
                        clientProblem:
                          description: Why the test client could not write
                          type: string
                        completionTime:
                          description: Timestamp (RFC 3339, UTC)
                          type: string
                        outcome:
                          description: "Result. Stopped: another request interrupted the drill"
                          type: string
                          enum:
                            - Passed
                            - Failed
                            - Stopped
                        message:
                          description: What was wrong, or how long it took
                          type: string
                    refused:
                      description: The latest request, if it was refused
                      type: object
                      required:
                        - request
                        - reason
                        - message
                      properties:
                        request:
                          description: The annotation that requested it
                          type: string
                        reason:
                          description: Why it was refused, in one word
                          type: string
                        message:
                          description: Why it was refused, and what to do
                          type: string
                    lastPassTime:
                      description: When a drill last passed
                      type: string
                rollouts:
                  description: "Rollouts: restarts of warm programs on one node after the other"
                  type: object
                  properties:
                    open:
                      description: The rollout in progress, and its current step
                      type: object
                      required:
                        - request
                        - startTime
                        - steps
                        - step
                        - node
                        - stepTime
                        - next
                      properties:
                        request:
                          description: The annotation that requested it
                          type: string
                        startTime:
                          description: Timestamp (RFC 3339, UTC)
                          type: string
                        steps:
                          description: Completed steps
                          type: array
                          items:
                            description: A completed step
                            type: object
                            required:
                              - step
                              - node
                              - seconds
                            properties:
                              step:
                                description: "Stop: the waiting programs exit. Load: they start and reach their gates. Check: their checks run. Switchover: the node becomes primary, and its programs pass their trial"
                                type: string
                                enum:
                                  - Stop
                                  - Load
                                  - Check
                                  - Switchover
                              node:
                                description: Node that the step concerns
                                type: string
                              seconds:
                                description: How long it took
                                type: number
                                minimum: 0
                        step:
                          description: "Stop: the waiting programs exit. Load: they start and reach their gates. Check: their checks run. Switchover: the node becomes primary, and its programs pass their trial"
                          type: string
                          enum:
                            - Stop
                            - Load
                            - Check
                            - Switchover
                        node:
                          description: Node that the step concerns
                          type: string
                        stepTime:
                          description: Timestamp (RFC 3339, UTC)
                          type: string
                        next:
                          description: Steps after the current one
                          type: array
                          items:
                            description: A planned step
                            type: object
                            required:
                              - step
                              - node
                            properties:
                              step:
                                description: "Stop: the waiting programs exit. Load: they start and reach their gates. Check: their checks run. Switchover: the node becomes primary, and its programs pass their trial"
                                type: string
                                enum:
                                  - Stop
                                  - Load
                                  - Check
                                  - Switchover
                              node:
                                description: Node that the step concerns
                                type: string
                    last:
                      description: The last rollout, and the step at which it ended
                      type: object
                      required:
                        - request
                        - startTime
                        - steps
                        - step
                        - node
                        - completionTime
                        - outcome
                        - message
                      properties:
                        request:
                          description: The annotation that requested it
                          type: string
                        startTime:
                          description: Timestamp (RFC 3339, UTC)
                          type: string
                        steps:
                          description: Completed steps
                          type: array
                          items:
                            description: A completed step
                            type: object
                            required:
                              - step
                              - node
                              - seconds
                            properties:
                              step:
                                description: "Stop: the waiting programs exit. Load: they start and reach their gates. Check: their checks run. Switchover: the node becomes primary, and its programs pass their trial"
                                type: string
                                enum:
                                  - Stop
                                  - Load
                                  - Check
                                  - Switchover
                              node:
                                description: Node that the step concerns
                                type: string
                              seconds:
                                description: How long it took
                                type: number
                                minimum: 0
                        step:
                          description: "Stop: the waiting programs exit. Load: they start and reach their gates. Check: their checks run. Switchover: the node becomes primary, and its programs pass their trial"
                          type: string
                          enum:
                            - Stop
                            - Load
                            - Check
                            - Switchover
                        node:
                          description: Node that the step concerns
                          type: string
                        completionTime:
                          description: Timestamp (RFC 3339, UTC)
                          type: string
                        outcome:
                          description: "Result. Stopped: another request or change of primary interrupted the rollout"
                          type: string
                          enum:
                            - Completed
                            - Failed
                            - Stopped
                        message:
                          description: What went wrong, or how long it took
                          type: string
                    refused:
                      description: The latest request, if it was refused
                      type: object
                      required:
                        - request
                        - reason
                        - message
                      properties:
                        request:
                          description: The annotation that requested it
                          type: string
                        reason:
                          description: Why it was refused, in one word
                          type: string
                        message:
                          description: Why it was refused, and what to do
                          type: string
                backups:
                  description: Scheduled backups
                  type: object
                  properties:
                    schedule:
                      description: The schedule that is in force
                      type: string
                    since:
                      description: When this schedule took effect
                      type: string
                    open:
                      description: The backup that is running
                      type: object
                      required:
                        - startTime
                      properties:
                        startTime:
                          description: Timestamp (RFC 3339, UTC)
                          type: string
                    last:
                      description: The last backup that the controller made
                      type: object
                      required:
                        - time
                      properties:
                        time:
                          description: Timestamp (RFC 3339, UTC)
                          type: string
                        id:
                          description: ID for understudy restore; absent if no backup was written
                          type: string
                        bytes:
                          description: Size of the file
                          type: integer
                          format: int64
                          minimum: 0
                        keys:
                          description: Number of keys found during verification
                          type: integer
                          format: int64
                          minimum: 0
                        upTo:
                          description: How far the backup reaches
                          type: object
                          required:
                            - replicationId
                            - offset
                          properties:
                            replicationId:
                              description: Its replication ID
                              type: string
                            offset:
                              description: Its replication offset
                              type: integer
                              format: int64
                              minimum: 0
                        problem:
                          description: Why the backup or its verification failed
                          type: string
                    lastGoodTime:
                      description: When the last verified backup was made
                      type: string
                restores:
                  description: Full restores
                  type: object
                  properties:
                    open:
                      description: The running restore
                      type: object
                      required:
                        - request
                        - startTime
                        - step
                        - stepTime
                        - fromEpoch
                        - bytes
                        - to
                        - members
                        - original
                      properties:
                        request:
                          description: The time in the request
                          type: string
                        backup:
                          description: The backup to restore. Absent until an undo has found its own
                          type: string
                        before:
                          description: The backup of the replaced data
                          type: string
                        ahead:
                          description: The backup of the current data, taken before the standby was given up
                          type: string
                        directory:
                          description: Used instead of spec.backup.to
                          type: string
                        failure:
                          description: Why the group keeps the data that it had before the restore
                          type: object
                          required:
                            - kind
                            - message
                          properties:
                            kind:
                              description: "Refused and Unsupported: nothing was stopped"
                              type: string
                              enum:
                                - Refused
                                - Unsupported
                                - Cancelled
                                - Failed
                            message:
                              description: What happened
                              type: string
                            inStore:
                              description: The backup store could not be used, and nothing was stopped
                              type: boolean
                        supplied:
                          description: The command reads and writes the backups, not the controller
                          type: boolean
                        wantsAhead:
                          description: That command may report `ahead`
                          type: boolean
                        startTime:
                          description: Timestamp (RFC 3339, UTC)
                          type: string
                        step:
                          description: The current step
                          type: string
                          enum:
                            - Prepare
                            - Load
                            - StopPrograms
                            - SaveCurrent
                            - Replicate
                        stepTime:
                          description: Timestamp (RFC 3339, UTC)
                          type: string
                        fromEpoch:
                          description: The epoch before the restore
                          type: integer
                          format: int64
                          minimum: 0
                        bytes:
                          description: Size of the data in memory, which extends the time limits
                          type: integer
                          format: int64
                          minimum: 0
                        to:
                          description: The node that loads the backup
                          type: string
                        members:
                          description: The primary and its replicas in sync. Only their data is overwritten
                          type: array
                          items:
                            description: Name of a node
                            type: string
                        original:
                          description: The primary before the restore
                          type: object
                          required:
                            - node
                            - runId
                            - replicationId
                          properties:
                            node:
                              description: Name of a node
                              type: string
                            runId:
                              description: run_id of the Redis process
                              type: string
                            replicationId:
                              description: Replication ID of the data
                              type: string
                        loaded:
                          description: The server that has loaded the data
                          type: object
                          required:
                            - node
                            - runId
                            - replicationId
                          properties:
                            node:
                              description: Name of a node
                              type: string
                            runId:
                              description: run_id of the Redis process
                              type: string
                            replicationId:
                              description: Replication ID of the data
                              type: string
                    last:
                      description: The result of the last request
                      type: object
                      required:
                        - request
                        - completionTime
                      properties:
                        request:
                          description: The time in the request
                          type: string
                        backup:
                          description: The backup to restore. Absent until an undo has found its own
                          type: string
                        before:
                          description: The backup of the replaced data
                          type: string
                        ahead:
                          description: The backup of the current data, taken before the standby was given up
                          type: string
                        directory:
                          description: Used instead of spec.backup.to
                          type: string
                        failure:
                          description: Why the group keeps the data that it had before the restore
                          type: object
                          required:
                            - kind
                            - message
                          properties:
                            kind:
                              description: "Refused and Unsupported: nothing was stopped"
                              type: string
                              enum:
                                - Refused
                                - Unsupported
                                - Cancelled
                                - Failed
                            message:
                              description: What happened
                              type: string
                            inStore:
                              description: The backup store could not be used, and nothing was stopped
                              type: boolean
                        completionTime:
                          description: Timestamp (RFC 3339, UTC)
                          type: string
                        primary:
                          description: The primary at its end
                          type: string
                        upTo:
                          description: The last probe of the primary whose writes the backup of the current data may have
                          type: object
                          required:
                            - replicationId
                            - offset
                          properties:
                            replicationId:
                              description: Its replication ID
                              type: string
                            offset:
                              description: Its replication offset
                              type: integer
                              format: int64
                              minimum: 0
                            keys:
                              description: How many keys it held
                              type: integer
                              format: int64
                              minimum: 0
                            persistentKeys:
                              description: How many of them had no TTL, if some had one
                              type: integer
                              format: int64
                              minimum: 0
                            expiringHashes:
                              description: How many were hashes with a TTL on a field, if any
                              type: integer
                              format: int64
                              minimum: 0
                            aofBytes:
                              description: Size of its AOF, if it has one
                              type: integer
                              format: int64
                              minimum: 0
                            idleFrom:
                              description: "If it was idle: the offset at which its writes had ended"
                              type: integer
                              format: int64
                              minimum: 0
                    failed:
                      description: The last restore that was begun, if it failed and `last` is a later request
                      type: object
                      required:
                        - request
                        - completionTime
                      properties:
                        request:
                          description: The time in the request
                          type: string
                        backup:
                          description: The backup to restore. Absent until an undo has found its own
                          type: string
                        before:
                          description: The backup of the replaced data
                          type: string
                        ahead:
                          description: The backup of the current data, taken before the standby was given up
                          type: string
                        directory:
                          description: Used instead of spec.backup.to
                          type: string
                        failure:
                          description: Why the group keeps the data that it had before the restore
                          type: object
                          required:
                            - kind
                            - message
                          properties:
                            kind:
                              description: "Refused and Unsupported: nothing was stopped"
                              type: string
                              enum:
                                - Refused
                                - Unsupported
                                - Cancelled
                                - Failed
                            message:
                              description: What happened
                              type: string
                            inStore:
                              description: The backup store could not be used, and nothing was stopped
                              type: boolean
                        completionTime:
                          description: Timestamp (RFC 3339, UTC)
                          type: string
                        primary:
                          description: The primary at its end
                          type: string
                        upTo:
                          description: The last probe of the primary whose writes the backup of the current data may have
                          type: object
                          required:
                            - replicationId
                            - offset
                          properties:
                            replicationId:
                              description: Its replication ID
                              type: string
                            offset:
                              description: Its replication offset
                              type: integer
                              format: int64
                              minimum: 0
                            keys:
                              description: How many keys it held
                              type: integer
                              format: int64
                              minimum: 0
                            persistentKeys:
                              description: How many of them had no TTL, if some had one
                              type: integer
                              format: int64
                              minimum: 0
                            expiringHashes:
                              description: How many were hashes with a TTL on a field, if any
                              type: integer
                              format: int64
                              minimum: 0
                            aofBytes:
                              description: Size of its AOF, if it has one
                              type: integer
                              format: int64
                              minimum: 0
                            idleFrom:
                              description: "If it was idle: the offset at which its writes had ended"
                              type: integer
                              format: int64
                              minimum: 0
                    refused:
                      description: A request that arrived during another restore
                      type: object
                      required:
                        - request
                        - reason
                        - message
                      properties:
                        request:
                          description: The annotation that requested it
                          type: string
                        reason:
                          description: Why it was refused, in one word
                          type: string
                        message:
                          description: Why it was refused, and what to do
                          type: string
                    undo:
                      description: What undoes the last successful restore
                      type: object
                      required:
                        - backup
                      properties:
                        backup:
                          description: The backup of the replaced data
                          type: string
                        directory:
                          description: Where it is, if not in spec.backup.to
                          type: string
                newPassword:
                  description: The request to accept a new password, which precedes the change of the secret
                  type: object
                  required:
                    - hash
                    - step
                    - stepTime
                  properties:
                    hash:
                      description: SHA-256 of the password
                      type: string
                    step:
                      description: "Added: every node accepts it. InUse: the secret has changed. Removed: the request failed or was cancelled"
                      type: string
                      enum:
                        - Adding
                        - Added
                        - InUse
                        - Removing
                        - Removed
                    stepTime:
                      description: Timestamp (RFC 3339, UTC)
                      type: string
                    message:
                      description: Why it is removed
                      type: string
                lastValidSpec:
                  description: "In Kubernetes: the last valid spec as JSON, which stays in force while the spec is invalid"
                  type: string
                headline:
                  description: "In Kubernetes: Healthy, or the worst problem and its obstacle, each as REASON or REASON(SUBJECT)"
                  type: string
                lastCheckTime:
                  description: "In Kubernetes: when a controller last wrote or confirmed this status. It does so about every 5 minutes at least"
                  type: string
                source:
                  description: The Git repository that the controller follows, and the commit that the spec comes from
                  type: object
                  required:
                    - url
                  properties:
                    url:
                      description: URL of the repository
                      type: string
                    branch:
                      description: "The branch. Absent: the default one, until its first commit is in force"
                      type: string
                    path:
                      description: "The folder or file in the repository. Absent: its top level"
                      type: string
                    commit:
                      description: ID of the commit in force
                      type: string
                    subject:
                      description: Its subject, as plain text
                      type: string
                    author:
                      description: Its author, as plain text
                      type: string
                    file:
                      description: The group's file in the repository
                      type: string
                    blob:
                      description: Git's ID of that file's content
                      type: string
                    overrides:
                      description: What commands have changed since, and Git lacks
                      type: object
                      properties:
                        primary:
                          description: spec.primary, as switchover has set it
                          type: string
                        paused:
                          description: spec.paused, as pause or resume has set it
                          type: boolean
                tasks:
                  description: Work that the controller does for a waiting backup, dismiss, doctor, notify test, plan or sync command
                  type: array
                  items:
                    description: A task that the controller has accepted
                    type: object
                    required:
                      - id
                      - kind
                    properties:
                      id:
                        description: ID of the request in the annotation task.understudy.dev/ID
                        type: string
                      kind:
                        description: backup, dismiss, doctor, notifyTest, decisions or sync
                        type: string
                      progress:
                        description: The current step
                        type: string
                      endTime:
                        description: When it ended; absent while it runs
                        type: string
                      result:
                        description: The result, encrypted for the command that asked
                        type: string
                notices:
                  description: Delivery state of notifications (spec.notify)
                  type: object
                  required:
                    - last
                  properties:
                    last:
                      description: ID of the newest notification
                      type: integer
                      format: int64
                      minimum: 0
                    outbox:
                      description: Notifications not yet delivered to every sink
                      type: array
                      items:
                        description: A notification
                        type: object
                        required:
                          - id
                          - kind
                          - state
                          - subject
                          - severity
                          - title
                          - text
                          - time
                          - to
                        properties:
                          id:
                            description: Sequence number; a sink receives notifications in this order
                            type: integer
                            format: int64
                            minimum: 1
                          kind:
                            description: Kind of notification
                            type: string
                            enum:
                              - PrimaryChanged
                              - ProtectionLost
                              - ProgramTrouble
                              - ActionNeeded
                          state:
                            description: "news: a one-time event. firing: a problem is active. resolved: it is over"
                            type: string
                            enum:
                              - news
                              - firing
                              - resolved
                          subject:
                            description: Identifies the problem; the same in its firing and resolved notifications
                            type: string
                          severity:
                            description: Severity of the notification
                            type: string
                            enum:
                              - info
                              - warning
                              - critical
                          title:
                            description: What happened
                            type: string
                          text:
                            description: What that means, and what to do
                            type: string
                          alert:
                            description: Identifies the firing notification at sinks that keep alerts open
                            type: object
                            required:
                              - time
                              - revision
                            properties:
                              time:
                                description: Timestamp (RFC 3339, UTC)
                                type: string
                              revision:
                                description: How often the problem was notified before
                                type: integer
                                format: int64
                                minimum: 0
                          replaces:
                            description: The notification it updates
                            type: object
                            required:
                              - kind
                              - severity
                            properties:
                              kind:
                                description: Kind of notification
                                type: string
                                enum:
                                  - PrimaryChanged
                                  - ProtectionLost
                                  - ProgramTrouble
                                  - ActionNeeded
                              severity:
                                description: Severity of the notification
                                type: string
                                enum:
                                  - info
                                  - warning
                                  - critical
                              alert:
                                description: Identifies the firing notification at sinks that keep alerts open
                                type: object
                                required:
                                  - time
                                  - revision
                                properties:
                                  time:
                                    description: Timestamp (RFC 3339, UTC)
                                    type: string
                                  revision:
                                    description: How often the problem was notified before
                                    type: integer
                                    format: int64
                                    minimum: 0
                          time:
                            description: Timestamp (RFC 3339, UTC)
                            type: string
                          to:
                            description: Sinks that have not accepted it yet
                            type: array
                            items:
                              description: "Name of a sink: an entry of spec.notify"
                              type: string
                    troubles:
                      description: The alerts. Webhooks have separate entries
                      type: array
                      items:
                        description: "An alert: a problem that sinks are notified of if it lasts, and again when it is resolved"
                        type: object
                        required:
                          - subject
                          - reason
                          - since
                          - reasonSince
                        properties:
                          subject:
                            description: Identifies the problem
                            type: string
                          reason:
                            description: Reason of the finding that causes it. Empty while a sent alert is clearing
                            type: string
                          since:
                            description: When the problem began. Until it is sent, a long gap moves this time forward
                            type: string
                          reasonSince:
                            description: Start of the grace period before the first notification, or an update
                            type: string
                          wellSince:
                            description: Since when the problem has been gone. Removed if it returns
                            type: string
                          toldReason:
                            description: REASON/SUBJECT of each finding last sent, the cause first
                            type: string
                          told:
                            description: Sinks that were notified, and so get its resolution
                            type: array
                            items:
                              description: "Name of a sink: an entry of spec.notify"
                              type: string
                          ofIncident:
                            description: It reported a failure, so the incident summary resolves it
                            type: boolean
                          summarised:
                            description: Sinks that got it in an incident summary instead
                            type: array
                            items:
                              description: "Name of a sink: an entry of spec.notify"
                              type: string
                          as:
                            description: The last firing notification. Absent until the first one is queued
                            type: object
                            required:
                              - kind
                              - severity
                              - title
                              - text
                            properties:
                              kind:
                                description: Kind of notification
                                type: string
                                enum:
                                  - PrimaryChanged
                                  - ProtectionLost
                                  - ProgramTrouble
                                  - ActionNeeded
                              severity:
                                description: Severity of the notification
                                type: string
                                enum:
                                  - info
                                  - warning
                                  - critical
                              title:
                                description: What happened
                                type: string
                              text:
                                description: What that means, and what to do
                                type: string
                              alert:
                                description: Identifies the firing notification at sinks that keep alerts open
                                type: object
                                required:
                                  - time
                                  - revision
                                properties:
                                  time:
                                    description: Timestamp (RFC 3339, UTC)
                                    type: string
                                  revision:
                                    description: How often the problem was notified before
                                    type: integer
                                    format: int64
                                    minimum: 0
                    incident:
                      description: A failure and its consequences, from the first notification until the summary
                      type: object
                      required:
                        - since
                        - lastTime
                        - happened
                        - outages
                        - sinks
                      properties:
                        since:
                          description: When the failure began
                          type: string
                        wellSince:
                          description: Since when everything has worked again. The summary waits on this
                          type: string
                        lastTime:
                          description: When people were last notified of it
                          type: string
                        happened:
                          description: Titles of its first events, for the summary
                          type: array
                          items:
                            description: What happened
                            type: string
                        outages:
                          description: Its latest outages that have ended
                          type: array
                          items:
                            description: An outage
                            type: object
                            required:
                              - startTime
                              - downtime
                            properties:
                              startTime:
                                description: Timestamp (RFC 3339, UTC)
                                type: string
                              cause:
                                description: Its cause in words
                                type: string
                              downtime:
                                description: Its downtime in words
                                type: string
                        sinks:
                          description: The sinks that get its summary
                          type: array
                          items:
                            description: A sink
                            type: object
                            required:
                              - name
                              - kind
                              - sent
                            properties:
                              name:
                                description: "Name of a sink: an entry of spec.notify"
                                type: string
                              kind:
                                description: Kind of notification
                                type: string
                                enum:
                                  - PrimaryChanged
                                  - ProtectionLost
                                  - ProgramTrouble
                                  - ActionNeeded
                              sent:
                                description: Notifications so far. Not counted for a webhook
                                type: integer
                                format: int64
                                minimum: 0
                    failing:
                      description: Sinks whose deliveries fail
                      type: array
                      items:
                        description: A sink whose deliveries fail
                        type: object
                        required:
                          - name
                          - since
                          - problem
                        properties:
                          name:
                            description: "Name of a sink: an entry of spec.notify"
                            type: string
                          since:
                            description: Timestamp (RFC 3339, UTC)
                            type: string
                          problem:
                            description: The last delivery error
                            type: string
                          dropped:
                            description: Notifications dropped after a day of failures, or because the queue was full
                            type: integer
                            format: int64
                            minimum: 1
                findings:
                  description: Every current finding, most severe first
                  type: array
                  items:
                    description: A finding. Reason and subject identify it
                    type: object
                    required:
                      - reason
                      - severity
                      - subject
                      - message
                    properties:
                      reason:
                        description: One CamelCase word
                        type: string
                      severity:
                        description: "critical: writes or programs are affected now. warning: a risk. info: expected state"
                        type: string
                        enum:
                          - critical
                          - warning
                          - info
                      subject:
                        description: "What it is about: group, a node, a unit, a sink, or NODE/DETAIL"
                        type: string
                      message:
                        description: The fact, the reason, and what to do next
                        type: string
                      fact:
                        description: "The first part of the message: what is so. Absent if it has no other"
                        type: string
                      why:
                        description: "Its second part: the reason, and what it costs"
                        type: string
                      step:
                        description: "Its third part: the next step, with at most one command at its end"
                        type: string
                      more:
                        description: "Its last part: details and alternatives"
                        type: string
                      remedies:
                        description: The commands that the message names, in its order
                        type: array
                        items:
                          description: A command that helps
                          type: object
                          required:
                            - "on"
                            - args
                          properties:
                            "on":
                              description: 'Where to run it: the name of a node, or "the controller"'
                              type: string
                            args:
                              description: The command as an argument list, without shell quoting
                              type: array
                              items:
                                description: The program, or one argument
                                type: string
                            andThen:
                              description: A second command, to run if the first one succeeds
                              type: array
                              items:
                                description: The program, or one argument
                                type: string
                      cause:
                        description: REASON/SUBJECT of the finding that causes it and has the advice
                        type: string
                      condition:
                        description: The condition that it keeps from being True
                        type: string
                      until:
                        description: "For a past event: ignore it after this time"
                        type: string
                      backup:
                        description: The backup that it offers, which is retained meanwhile
                        type: string
                      acknowledged:
                        description: It matches an entry of spec.acknowledge
                        type: boolean
                fences:
                  description: Fenced nodes, each with its proof
                  type: array
                  items:
                    description: A node that was proved to be off
                    type: object
                    required:
                      - node
                      - proof
                      - epoch
                      - time
                    properties:
                      node:
                        description: Name of a node
                        type: string
                      proof:
                        description: What proves that it is off
                        type: string
                        enum:
                          - Stopped
                          - PoweredOff
                          - LeaseExpired
                          - OperatorConfirmed
                      epoch:
                        description: The epoch in which it was proved
                        type: integer
                        format: int64
                        minimum: 0
                      time:
                        description: Timestamp (RFC 3339, UTC)
                        type: string
                powerFences:
                  description: What is known of each power fence
                  type: array
                  items:
                    description: The power fence of a node. drillTime is when it last passed a power-off drill
                    type: object
                    required:
                      - node
                      - id
                      - state
                    properties:
                      node:
                        description: Name of the node
                        type: string
                      id:
                        description: A short hash of what the fence points at. A change of it resets this record
                        type: string
                      state:
                        description: "Failing: it is refused or unreachable, but still tried. Not used are Wrong: it called the running node off; Misdirected: it switches another node; Identical: another node has the same fence"
                        type: string
                        enum:
                          - Unchecked
                          - Working
                          - Failing
                          - Wrong
                          - Misdirected
                          - Identical
                      message:
                        description: Why it is Failing
                        type: string
                      slowSeconds:
                        description: How long a check took, if that is too slow for its timeout
                        type: integer
                        format: int64
                      hit:
                        description: The node that a Misdirected fence switches instead
                        type: object
                        required:
                          - node
                        properties:
                          node:
                            description: Name of the node
                            type: string
                          runId:
                            description: Its Redis process before it went dark
                            type: string
                          byOrder:
                            description: The controller has switched it off, and it is not back yet
                            type: boolean
                      order:
                        description: A power-off that was sent and not confirmed. It is expected to act until the given time
                        type: object
                        required:
                          - time
                          - up
                        properties:
                          time:
                            description: Timestamp (RFC 3339, UTC)
                            type: string
                          up:
                            description: The other nodes that answered when it was sent
                            type: array
                            items:
                              description: Name of a node
                              type: string
                          runIds:
                            description: The run IDs of their Redis, by node
                            type: object
                            additionalProperties:
                              description: A run ID
                              type: string
                          until:
                            description: Timestamp (RFC 3339, UTC)
                            type: string
                          wasOn:
                            description: Whether the machine was still on, so that this order can be what powers it off
                            type: boolean
                      failure:
                        description: Why the last power-off was not confirmed
                        type: string
                      offByOrder:
                        description: "Set while the machine is off. true: the controller has powered it off. false: it was found off, and is not powered on"
                        type: boolean
                      powerOnFailure:
                        description: Why the last power-on failed
                        type: string
                      drillTime:
                        description: Timestamp (RFC 3339, UTC)
                        type: string
                conditions:
                  description: The state of the group, each part with its reason; Ready sums them up
                  type: array
                  items:
                    description: One part of the state
                    type: object
                    required:
                      - type
                      - status
                      - reason
                      - message
                      - observedGeneration
                      - lastTransitionTime
                    properties:
                      type:
                        description: What the condition is about
                        type: string
                      status:
                        description: Whether the condition is met
                        type: string
                        enum:
                          - "True"
                          - "False"
                          - Unknown
                      reason:
                        description: One CamelCase word; the same in events, logs and metrics
                        type: string
                      message:
                        description: The fact, the reason, and what to do next
                        type: string
                      observedGeneration:
                        description: The generation of the spec that the condition is based on
                        type: integer
                        format: int64
                        minimum: 0
                      lastTransitionTime:
                        description: Timestamp (RFC 3339, UTC)
                        type: string
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
                settling:
                  description: Present while a node stops, starts or syncs, or the group is not ready, unless it is paused. For health checks
                  type: object
                  required:
                    - state
                    - awaited
                  properties:
                    state:
                      description: "Waiting: it should settle by itself. Stuck: a deadline has passed, or a finding needs you"
                      type: string
                      enum:
                        - Waiting
                        - Stuck
                    awaited:
                      description: What the group waits for
                      type: array
                      items:
                        description: One deadline
                        type: object
                        required:
                          - subject
                          - seconds
                          - until
                        properties:
                          subject:
                            description: A node, NODE/redis for the process in its pod, or group
                            type: string
                          seconds:
                            description: The time that it was given
                            type: integer
                            format: int64
                            minimum: 0
                          until:
                            description: Timestamp (RFC 3339, UTC)
                            type: string
                nodes:
                  description: The nodes as last seen
                  type: array
                  items:
                    description: A node as last seen
                    type: object
                    required:
                      - name
                      - role
                      - reachable
                    properties:
                      name:
                        description: Name of a node
                        type: string
                      role:
                        description: The role that its Redis reports
                        type: string
                        enum:
                          - primary
                          - replica
                          - unknown
                      reachable:
                        description: Whether its Redis responds
                        type: boolean
                      inSync:
                        description: Was in sync with the primary of this epoch at the last probe
                        type: boolean
                      linkStatus:
                        description: Its replication link to the primary
                        type: string
                        enum:
                          - up
                          - down
                          - syncing
                      lagBytes:
                        description: Bytes by which it was behind the primary when this status was last written
                        type: integer
                        format: int64
                        minimum: 0
                      lastIoSecondsAgo:
                        description: How long ago it had heard from the primary when this status was last written
                        type: number
                        minimum: 0
                      usedMemoryBytes:
                        description: Memory that its Redis used when this status was last written
                        type: integer
                        format: int64
                        minimum: 0
                      reason:
                        description: What is wrong with it
                        type: string
                      logFile:
                        description: The logfile of its Redis
                        type: string
                      replicaPriority:
                        description: Its replica-priority, unless that is 100
                        type: integer
                        format: int64
                        minimum: 0
                      unannounced:
                        description: It has replica-announced no, so readers are not offered it
                        type: boolean
                      failedChecks:
                        description: Checks whose last run on this node failed. They block a switchover to it
                        type: array
                        items:
                          description: Name of the check unit
                          type: string
                      failedLoads:
                        description: Warm programs that have exited on this node before their gate, and are cold since
                        type: array
                        items:
                          description: Name of the unit
                          type: string
                      outsideReplica:
                        description: It is a primary with a replica that is not in spec.nodes, or was when last seen
                        type: boolean
                      redisOutsideUnit:
                        description: Its Redis is not run by spec.redis.unit, or was not when last seen
                        type: boolean
                      unitsAreStale:
                        description: Its host does not answer, and `units` lists those that may still run there
                        type: boolean
                      addresses:
                        description: "Only in a group with host names: the addresses that replace them while DNS is silent"
                        type: object
                        required:
                          - host
                        properties:
                          host:
                            description: Its redis.host
                            type: string
                          ips:
                            description: Where that name has led, beginning with the address at which the controller last reached it
                            type: array
                            items:
                              description: An IP address
                              type: string
                          linkIp:
                            description: The address of its primary when its replication link was last up
                            type: string
                          resolvesAlike:
                            description: It reaches its primary at the same address as the controller does
                            type: boolean
                      server:
                        description: Its Redis process as last seen. After a restart, this shows whether it could have dropped writes
                        type: object
                        required:
                          - runId
                          - version
                        properties:
                          runId:
                            description: run_id of the Redis process
                            type: string
                          version:
                            description: The server and its version
                            type: string
                          modules:
                            description: Its loaded modules
                            type: array
                            items:
                              description: Name of a module
                              type: string
                          commands:
                            description: How many commands it has
                            type: integer
                            format: int64
                            minimum: 0
                          evicts:
                            description: It would evict keys as a replica
                            type: boolean
                      integrity:
                        description: Whether the node applied every write. Absent when nothing suggests otherwise
                        type: object
                        required:
                          - runId
                          - errorReplies
                        properties:
                          fault:
                            description: "Why the replica lacks data despite its offset. Unverified: it may, because a server that could drop writes has restarted. A full resync clears it"
                            type: string
                            enum:
                              - RejectedWrites
                              - MissingKeys
                              - Unverified
                          runId:
                            description: run_id of the Redis process
                            type: string
                          errorReplies:
                            description: Its unexpected_error_replies that are accounted for
                            type: integer
                            format: int64
                            minimum: 0
                          evictedKeys:
                            description: Its evicted_keys that are accounted for
                            type: integer
                            format: int64
                            minimum: 0
                          evictedAs:
                            description: The role in which it evicted keys. Only the evictions of a replica are a fault
                            type: string
                            enum:
                              - primary
                              - replica
                          resyncs:
                            description: Full resyncs that this process has needed for missing data
                            type: integer
                            format: int64
                            minimum: 1
                          link:
                            description: Its last replication link, used to detect a full resync
                            type: object
                            required:
                              - runId
                              - primaryRunId
                              - fullResyncs
                            properties:
                              runId:
                                description: run_id of the Redis process
                                type: string
                              primaryRunId:
                                description: run_id of its primary
                                type: string
                              fullResyncs:
                                description: sync_full of its primary
                                type: integer
                                format: int64
                                minimum: 0
                      lease:
                        description: The node's lease as last observed. Its watchdog stops the units in a network partition
                        type: object
                        required:
                          - state
                          - seconds
                        properties:
                          state:
                            description: "armed: the controller renews it. carryingOn: it has run out, but a replica is connected, so the node goes on. expired: the node has stopped its units and refuses writes"
                            type: string
                            enum:
                              - armed
                              - carryingOn
                              - expired
                              - absent
                          seconds:
                            description: How long it lasts after a renewal
                            type: number
                            minimum: 0
                          refusesAll:
                            description: Once the lease has expired, Redis refuses writes even if a replica outside the group acknowledges them
                            type: boolean
                          killAfterSeconds:
                            description: "How long after the lease has expired the units are killed. Absent: the node script is not supported, so the lease proves nothing"
                            type: number
                            minimum: 0
                          closing:
                            description: "Only while Redis turns new connections away. byStop: the watchdog may have to stop Redis, which takes longer. impossible: it cannot, so Redis may accept writes after the lease has expired"
                            type: string
                            enum:
                              - byStop
                              - impossible
                          findsNoRedis:
                            description: The watchdog cannot identify the node's Redis, so it would not close it when the lease expires
                            type: boolean
                          runId:
                            description: run_id of the Redis beside which the watchdog was last seen
                            type: string
                      units:
                        description: The units of the group on this node
                        type: array
                        items:
                          description: A unit on the node
                          type: object
                          required:
                            - name
                            - state
                          properties:
                            name:
                              description: Name of the unit
                              type: string
                            state:
                              description: State of the unit, as last seen
                              type: string
                        x-kubernetes-list-type: map
                        x-kubernetes-list-map-keys:
                          - name
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                outage:
                  description: The current or last time in which writes or programs were down
                  type: object
                  required:
                    - cause
                    - startTime
                  properties:
                    cause:
                      description: The reason with which it began
                      type: string
                    node:
                      description: Node that was primary when it began
                      type: string
                    startTime:
                      description: When writes or the first program stopped
                      type: string
                    detectionTime:
                      description: When the controller noticed it
                      type: string
                    writesStopTime:
                      description: When writes stopped, other than for a handover
                      type: string
                    writesResumeTime:
                      description: When a primary accepted writes again
                      type: string
                    earlierStopSeconds:
                      description: Total length of its stops of writes before that one
                      type: number
                      minimum: 0
                    unitsStartTime:
                      description: When the last program was started. It may still be loading then
                      type: string
                    heartbeatTime:
                      description: When every affected program with a heartbeat had written one again
                      type: string
                    relapsed:
                      description: A program exited again soon after its start, and is not proven to work
                      type: boolean
                    atLeast:
                      description: The controller did not see its start or its end, so it may have lasted longer
                      type: boolean
                    maxSeconds:
                      description: "With atLeast: the longest that it can have lasted, if that is known"
                      type: number
                      minimum: 0
                    maxStopSeconds:
                      description: The same for its stops of writes
                      type: number
                      minimum: 0
                    endTime:
                      description: Absent while the outage lasts
                      type: string
                lastTransition:
                  description: The last change of primary that was completed
                  type: object
                  required:
                    - kind
                    - to
                    - epoch
                    - cause
                    - startTime
                    - completionTime
                  properties:
                    kind:
                      description: "Switchover and Failback: planned. Failover: the primary was lost. Adoption: it happened without the controller, such as a promotion by hand"
                      type: string
                      enum:
                        - Switchover
                        - Failover
                        - Failback
                        - Adoption
                    from:
                      description: Node that was primary before, when one was
                      type: string
                    to:
                      description: Node that became primary
                      type: string
                    epoch:
                      description: The epoch that began with it
                      type: integer
                      format: int64
                      minimum: 0
                    cause:
                      description: The reason that led to it
                      type: string
                    startTime:
                      description: Timestamp (RFC 3339, UTC)
                      type: string
                    completionTime:
                      description: Timestamp (RFC 3339, UTC)
                      type: string
                    detectSeconds:
                      description: Time from the last successful probe to the decision
                      type: number
                      minimum: 0
                    fenceSeconds:
                      description: Time taken to fence the old primary
                      type: number
                      minimum: 0
                    promoteSeconds:
                      description: From the decision to the new primary
                      type: number
                      minimum: 0
                    unitsSeconds:
                      description: From the first unit stopped to the last one started. A cold program may still be loading then
                      type: number
                      minimum: 0
                    writeGapSeconds:
                      description: Write downtime
                      type: number
                      minimum: 0
                    outage:
                      description: The whole outage of which this change was a part
                      type: object
                      required:
                        - cause
                        - startTime
                      properties:
                        cause:
                          description: The reason with which it began
                          type: string
                        node:
                          description: Node that was primary when it began
                          type: string
                        startTime:
                          description: When writes or the first program stopped
                          type: string
                        detectionTime:
                          description: When the controller noticed it
                          type: string
                        writesStopTime:
                          description: When writes stopped, other than for a handover
                          type: string
                        writesResumeTime:
                          description: When a primary accepted writes again
                          type: string
                        earlierStopSeconds:
                          description: Total length of its stops of writes before that one
                          type: number
                          minimum: 0
                        unitsStartTime:
                          description: When the last program was started. It may still be loading then
                          type: string
                        heartbeatTime:
                          description: When every affected program with a heartbeat had written one again
                          type: string
                        relapsed:
                          description: A program exited again soon after its start, and is not proven to work
                          type: boolean
                        atLeast:
                          description: The controller did not see its start or its end, so it may have lasted longer
                          type: boolean
                        maxSeconds:
                          description: "With atLeast: the longest that it can have lasted, if that is known"
                          type: number
                          minimum: 0
                        maxStopSeconds:
                          description: The same for its stops of writes
                          type: number
                          minimum: 0
                        endTime:
                          description: Absent while the outage lasts
                          type: string
                    lastSeen:
                      description: Last observation of the old primary; lost bytes are counted from it
                      type: object
                      required:
                        - replicationId
                        - offset
                        - time
                      properties:
                        replicationId:
                          description: Its replication ID
                          type: string
                        offset:
                          description: Its replication offset
                          type: integer
                          format: int64
                          minimum: 0
                        aofBytes:
                          description: Size of its AOF, if it has one
                          type: integer
                          format: int64
                          minimum: 0
                        replicaFiles:
                          description: The replicas' append-only files then. Their growth shows whether the primary's lost its tail
                          type: array
                          items:
                            description: The append-only file of a replica
                            type: object
                            required:
                              - runId
                              - offset
                              - aofBytes
                              - aofBaseBytes
                            properties:
                              node:
                                description: Name of the replica
                                type: string
                              runId:
                                description: run_id of the replica
                                type: string
                              offset:
                                description: Its replication offset
                                type: integer
                                format: int64
                                minimum: 0
                              aofBytes:
                                description: Size of its AOF, if it has one
                                type: integer
                                format: int64
                                minimum: 0
                              aofBaseBytes:
                                description: Size of that file after its last rewrite
                                type: integer
                                format: int64
                                minimum: 0
                        previousReplicationId:
                          description: Its previous replication ID
                          type: string
                        previousEndOffset:
                          description: First offset that does not belong to the previous replication ID
                          type: integer
                          format: int64
                          minimum: 0
                        keys:
                          description: How many keys it held
                          type: integer
                          format: int64
                          minimum: 0
                        persistentKeys:
                          description: How many of them had no TTL, if some had one
                          type: integer
                          format: int64
                          minimum: 0
                        expiringHashes:
                          description: How many were hashes with a TTL on a field, if any
                          type: integer
                          format: int64
                          minimum: 0
                        syncedOffset:
                          description: Its replication offset when a replica was last in sync
                          type: integer
                          format: int64
                          minimum: 0
                        idleFrom:
                          description: "If it was idle: the offset at which its writes had ended"
                          type: integer
                          format: int64
                          minimum: 0
                        bytesPerSecond:
                          description: Peak growth of its replication stream in the preceding minute
                          type: number
                          minimum: 0
                        refusesAlone:
                          description: It refuses writes without a replica that acknowledges
                          type: boolean
                        time:
                          description: Timestamp (RFC 3339, UTC)
                          type: string
                    unreplicatedSeconds:
                      description: How long the old primary may have accepted further writes that the new one did not receive
                      type: number
                      minimum: 0
                    unheardSeconds:
                      description: Former name of unreplicatedSeconds, which is only read
                      type: number
                      minimum: 0
                    lossWindow:
                      description: The span in which a failover may have lost writes, by the clock of the controller
                      type: object
                      properties:
                        startTime:
                          description: The new primary has every write that was acknowledged earlier. Absent if no probe proves that
                          type: string
                        endTime:
                          description: The old primary acknowledged no write later. Absent while it may still accept writes
                          type: string
                    lostBytes:
                      description: Bytes of the replication stream that the new primary is known to lack
                      type: integer
                      format: int64
                      minimum: 0
                    lostBytesExact:
                      description: "false: more may be lost, within unreplicatedSeconds"
                      type: boolean
                    lostBytesKnown:
                      description: In a failover without it, an inexact lostBytes is an upper estimate
                      type: boolean
                    lostKeys:
                      description: Keys lost when the primary restarted without most of its data
                      type: integer
                      format: int64
                      minimum: 1
                    userDifferences:
                      description: What ACL users of the old primary lack on the new one, in words
                      type: array
                      items:
                        description: One user, and what it lacks
                        type: string
                    disconnectedSubscribers:
                      description: Subscribers that lost their connection in a planned change, and may have missed messages
                      type: integer
                      format: int64
                      minimum: 1
                    preservedBytes:
                      description: Size of the preserved snapshot
                      type: integer
                      format: int64
                      minimum: 0
                    preserved:
                      description: Preserved snapshot of the old primary, as node:path
                      type: string
                history:
                  description: The last 20 changes, newest first
                  type: array
                  items:
                    description: A change of primary
                    type: object
                    required:
                      - kind
                      - to
                      - epoch
                      - cause
                      - startTime
                      - completionTime
                    properties:
                      kind:
                        description: "Switchover and Failback: planned. Failover: the primary was lost. Adoption: it happened without the controller, such as a promotion by hand"
                        type: string
                        enum:
                          - Switchover
                          - Failover
                          - Failback
                          - Adoption
                      from:
                        description: Node that was primary before, when one was
                        type: string
                      to:
                        description: Node that became primary
                        type: string
                      epoch:
                        description: The epoch that began with it
                        type: integer
                        format: int64
                        minimum: 0
                      cause:
                        description: The reason that led to it
                        type: string
                      startTime:
                        description: Timestamp (RFC 3339, UTC)
                        type: string
                      completionTime:
                        description: Timestamp (RFC 3339, UTC)
                        type: string
                      detectSeconds:
                        description: Time from the last successful probe to the decision
                        type: number
                        minimum: 0
                      fenceSeconds:
                        description: Time taken to fence the old primary
                        type: number
                        minimum: 0
                      promoteSeconds:
                        description: From the decision to the new primary
                        type: number
                        minimum: 0
                      unitsSeconds:
                        description: From the first unit stopped to the last one started. A cold program may still be loading then
                        type: number
                        minimum: 0
                      writeGapSeconds:
                        description: Write downtime
                        type: number
                        minimum: 0
                      outage:
                        description: The whole outage of which this change was a part
                        type: object
                        required:
                          - cause
                          - startTime
                        properties:
                          cause:
                            description: The reason with which it began
                            type: string
                          node:
                            description: Node that was primary when it began
                            type: string
                          startTime:
                            description: When writes or the first program stopped
                            type: string
                          detectionTime:
                            description: When the controller noticed it
                            type: string
                          writesStopTime:
                            description: When writes stopped, other than for a handover
                            type: string
                          writesResumeTime:
                            description: When a primary accepted writes again
                            type: string
                          earlierStopSeconds:
                            description: Total length of its stops of writes before that one
                            type: number
                            minimum: 0
                          unitsStartTime:
                            description: When the last program was started. It may still be loading then
                            type: string
                          heartbeatTime:
                            description: When every affected program with a heartbeat had written one again
                            type: string
                          relapsed:
                            description: A program exited again soon after its start, and is not proven to work
                            type: boolean
                          atLeast:
                            description: The controller did not see its start or its end, so it may have lasted longer
                            type: boolean
                          maxSeconds:
                            description: "With atLeast: the longest that it can have lasted, if that is known"
                            type: number
                            minimum: 0
                          maxStopSeconds:
                            description: The same for its stops of writes
                            type: number
                            minimum: 0
                          endTime:
                            description: Absent while the outage lasts
                            type: string
                      lastSeen:
                        description: Last observation of the old primary; lost bytes are counted from it
                        type: object
                        required:
                          - replicationId
                          - offset
                          - time
                        properties:
                          replicationId:
                            description: Its replication ID
                            type: string
                          offset:
                            description: Its replication offset
                            type: integer
                            format: int64
                            minimum: 0
                          aofBytes:
                            description: Size of its AOF, if it has one
                            type: integer
                            format: int64
                            minimum: 0
                          replicaFiles:
                            description: The replicas' append-only files then. Their growth shows whether the primary's lost its tail
                            type: array
                            items:
                              description: The append-only file of a replica
                              type: object
                              required:
                                - runId
                                - offset
                                - aofBytes
                                - aofBaseBytes
                              properties:
                                node:
                                  description: Name of the replica
                                  type: string
                                runId:
                                  description: run_id of the replica
                                  type: string
                                offset:
                                  description: Its replication offset
                                  type: integer
                                  format: int64
                                  minimum: 0
                                aofBytes:
                                  description: Size of its AOF, if it has one
                                  type: integer
                                  format: int64
                                  minimum: 0
                                aofBaseBytes:
                                  description: Size of that file after its last rewrite
                                  type: integer
                                  format: int64
                                  minimum: 0
                          previousReplicationId:
                            description: Its previous replication ID
                            type: string
                          previousEndOffset:
                            description: First offset that does not belong to the previous replication ID
                            type: integer
                            format: int64
                            minimum: 0
                          keys:
                            description: How many keys it held
                            type: integer
                            format: int64
                            minimum: 0
                          persistentKeys:
                            description: How many of them had no TTL, if some had one
                            type: integer
                            format: int64
                            minimum: 0
                          expiringHashes:
                            description: How many were hashes with a TTL on a field, if any
                            type: integer
                            format: int64
                            minimum: 0
                          syncedOffset:
                            description: Its replication offset when a replica was last in sync
                            type: integer
                            format: int64
                            minimum: 0
                          idleFrom:
                            description: "If it was idle: the offset at which its writes had ended"
                            type: integer
                            format: int64
                            minimum: 0
                          bytesPerSecond:
                            description: Peak growth of its replication stream in the preceding minute
                            type: number
                            minimum: 0
                          refusesAlone:
                            description: It refuses writes without a replica that acknowledges
                            type: boolean
                          time:
                            description: Timestamp (RFC 3339, UTC)
                            type: string
                      unreplicatedSeconds:
                        description: How long the old primary may have accepted further writes that the new one did not receive
                        type: number
                        minimum: 0
                      unheardSeconds:
                        description: Former name of unreplicatedSeconds, which is only read
                        type: number
                        minimum: 0
                      lossWindow:
                        description: The span in which a failover may have lost writes, by the clock of the controller
                        type: object
                        properties:
                          startTime:
                            description: The new primary has every write that was acknowledged earlier. Absent if no probe proves that
                            type: string
                          endTime:
                            description: The old primary acknowledged no write later. Absent while it may still accept writes
                            type: string
                      lostBytes:
                        description: Bytes of the replication stream that the new primary is known to lack
                        type: integer
                        format: int64
                        minimum: 0
                      lostBytesExact:
                        description: "false: more may be lost, within unreplicatedSeconds"
                        type: boolean
                      lostBytesKnown:
                        description: In a failover without it, an inexact lostBytes is an upper estimate
                        type: boolean
                      lostKeys:
                        description: Keys lost when the primary restarted without most of its data
                        type: integer
                        format: int64
                        minimum: 1
                      userDifferences:
                        description: What ACL users of the old primary lack on the new one, in words
                        type: array
                        items:
                          description: One user, and what it lacks
                          type: string
                      disconnectedSubscribers:
                        description: Subscribers that lost their connection in a planned change, and may have missed messages
                        type: integer
                        format: int64
                        minimum: 1
                      preservedBytes:
                        description: Size of the preserved snapshot
                        type: integer
                        format: int64
                        minimum: 0
                      preserved:
                        description: Preserved snapshot of the old primary, as node:path
                        type: string
                events:
                  description: What was observed, decided and done, oldest first. Bounded in count and size
                  type: array
                  items:
                    description: An event
                    type: object
                    required:
                      - id
                      - time
                      - kind
                      - severity
                      - reason
                      - message
                    properties:
                      id:
                        description: Sequence number. An event that repeats gets a new one
                        type: integer
                        format: int64
                        minimum: 1
                      time:
                        description: Timestamp (RFC 3339, UTC)
                        type: string
                      kind:
                        description: "observed: a change in the group. decided: what the controller will do. done: the outcome"
                        type: string
                        enum:
                          - observed
                          - decided
                          - done
                      severity:
                        description: How serious it is
                        type: string
                        enum:
                          - critical
                          - warning
                          - info
                      reason:
                        description: One CamelCase word
                        type: string
                      subject:
                        description: "What it is about, as in findings. Absent: the group"
                        type: string
                      message:
                        description: What happened, and why
                        type: string
                      ended:
                        description: "For FindingEnded: the reasons of the findings that ended"
                        type: array
                        items:
                          description: A reason
                          type: string
                      count:
                        description: "How often it has happened since firstTime. Absent: once"
                        type: integer
                        format: int64
                        minimum: 2
                      firstTime:
                        description: Timestamp (RFC 3339, UTC)
                        type: string
                internal:
                  description: The controller's own bookkeeping. It is no interface, and any release may change it
                  type: object
                  properties:
                    members:
                      description: The nodes that the group cannot do without. They stay in the group even if they leave spec.nodes
                      type: array
                      items:
                        description: One node
                        type: object
                        required:
                          - name
                          - node
                        properties:
                          name:
                            description: Name of the node
                            type: string
                          node:
                            description: How it is reached, as JSON
                            type: string
                    programs:
                      description: The programs that the controller manages. One that has left spec.units stays until it stops
                      type: array
                      items:
                        description: Name of the unit
                        type: string
                    earlierSettings:
                      description: The Redis settings that a node gets back when it is no longer managed
                      type: array
                      items:
                        description: One node
                        type: object
                        required:
                          - node
                          - values
                        properties:
                          node:
                            description: Name of the node
                            type: string
                          values:
                            description: By name of the setting
                            type: object
                            additionalProperties:
                              description: The earlier value
                              type: string
                    temporarySettings:
                      description: The Redis settings that the controller has changed for a while
                      type: array
                      items:
                        description: One setting on one node
                        type: object
                        required:
                          - node
                          - name
                          - earlier
                          - value
                        properties:
                          node:
                            description: Name of the node
                            type: string
                          name:
                            description: Name of the Redis setting
                            type: string
                          earlier:
                            description: The value to restore
                            type: string
                          value:
                            description: The value until then
                            type: string
                    absentPods:
                      description: The data of unreachable pods, to judge whether the group can do without their volumes
                      type: array
                      items:
                        description: A pod that is unreachable
                        type: object
                        required:
                          - node
                          - replicationId
                          - offset
                        properties:
                          node:
                            description: Name of the node
                            type: string
                          replicationId:
                            description: Its last replication ID
                            type: string
                          offset:
                            description: The offset that the primary must have reached in it
                            type: integer
                            format: int64
                            minimum: 0
                    nameOwners:
                      description: Which group owns each name by which clients would ask for this group
                      type: array
                      items:
                        description: One name
                        type: object
                        required:
                          - name
                          - owner
                        properties:
                          name:
                            description: metadata.name or spec.redis.masterName
                            type: string
                          owner:
                            description: The group for which it is reserved
                            type: string
                    replicationAddresses:
                      description: Where the nodes reach each other, if that is not at the spec's addresses
                      type: array
                      items:
                        description: One pair of nodes
                        type: object
                        required:
                          - replica
                          - primary
                          - inSpec
                          - addresses
                        properties:
                          replica:
                            description: The node that connects
                            type: string
                          primary:
                            description: The node that it connects to
                            type: string
                          inSpec:
                            description: An address of a Redis
                            type: object
                            required:
                              - host
                              - port
                            properties:
                              host:
                                description: A host name or IP address
                                type: string
                              port:
                                description: Its port
                                type: integer
                                format: int64
                          addresses:
                            description: The addresses to try in turn, the likeliest first
                            type: array
                            items:
                              description: An address of a Redis
                              type: object
                              required:
                                - host
                                - port
                              properties:
                                host:
                                  description: A host name or IP address
                                  type: string
                                port:
                                  description: Its port
                                  type: integer
                                  format: int64
                          hasSpecFailed:
                            description: The replica has tried the spec's address, and had to return to another one
                            type: boolean
                    cleanStop:
                      description: The primary is about to stop cleanly, or has stopped
                      type: object
                      required:
                        - node
                        - replicationId
                      properties:
                        node:
                          description: Name of the node
                          type: string
                        replicationId:
                          description: Its replication ID
                          type: string
                        runId:
                          description: run_id of the process that stops
                          type: string
                        offset:
                          description: "Once it has stopped: the offset that it has saved at least"
                          type: integer
                          format: int64
                          minimum: 0
                        isComplete:
                          description: A replica was connected to the end, so no write lies beyond
                          type: boolean
                    isSpecPending:
                      description: The observed generation waits for a Secret, and is not in force
                      type: boolean
                    damagedAofs:
                      description: The AOFs that need a rewrite
                      type: array
                      items:
                        description: A write to this AOF has failed since its last rewrite
                        type: object
                        required:
                          - node
                          - runId
                          - rewrites
                        properties:
                          node:
                            description: Name of the node
                            type: string
                          runId:
                            description: run_id of its Redis
                            type: string
                          rewrites:
                            description: Its aof_rewrites when the write failed
                            type: integer
                            format: int64
                            minimum: 0
                    firstAofs:
                      description: The nodes that must not restart from an AOF yet
                      type: array
                      items:
                        description: The spec asks for an AOF, which this node has yet to complete
                        type: object
                        required:
                          - node
                          - state
                        properties:
                          node:
                            description: Name of the node
                            type: string
                          state:
                            description: What its Redis last showed
                            type: string
                            enum:
                              - "Off"
                              - Writing
                              - Failed
                          since:
                            description: "When that state began. Absent: the AOF has not been on yet"
                            type: string
                          failures:
                            description: How many attempts have failed
                            type: integer
                            format: int64
                            minimum: 1
                    persistence:
                      description: Whether each node saved its data when it last answered
                      type: array
                      items:
                        description: One node
                        type: object
                        required:
                          - node
                          - isOn
                        properties:
                          node:
                            description: Name of the node
                            type: string
                          isOn:
                            description: It has save points or an AOF
                            type: boolean
                          mayExitUnsaved:
                            description: It may exit on SIGTERM without saving everything
                            type: boolean
                    lastFence:
                      description: The write fence of a primary at maxclients, if a controller saw it later than its watchdog
                      type: object
                      required:
                        - node
                      properties:
                        node:
                          description: Name of the primary
                          type: string
                        awakeAfter:
                          description: "The node's uptime at the watchdog's last check. Absent: the fence may be off or dormant"
                          type: number
                    vacated:
                      description: The drained nodes that the primary has left, so that their maintenance may have begun
                      type: array
                      items:
                        description: Name of the node
                        type: string
                    faults:
                      description: The faults of nodes that a single probe cannot show
                      type: array
                      items:
                        description: A fault of a node
                        type: object
                        required:
                          - node
                          - reason
                        properties:
                          node:
                            description: Name of the node
                            type: string
                          reason:
                            description: What is wrong there
                            type: string
                            enum:
                              - CandidateTooSmall
                              - ConfigFileNotWritten
                              - PodLost
                              - PreserveImpossible
                              - RedisCrashLooping
                              - ResyncFailing
                              - ResyncGuardBypassed
                          until:
                            description: The node is well again, and the fault expires at this time
                            type: string
                          machine:
                            description: The Kubernetes node of a lost pod
                            type: string
                          offer:
                            description: The operator was offered this replica's data in place of its primary's
                            type: object
                            required:
                              - keys
                              - primaryKeys
                            properties:
                              keys:
                                description: Keys of the replica
                                type: integer
                                format: int64
                                minimum: 0
                              primaryKeys:
                                description: Keys of its primary
                                type: integer
                                format: int64
                                minimum: 0
                    leftFaults:
                      description: The faults that are not known to be fixed
                      type: array
                      items:
                        description: A fault that a node had when the primary left it
                        type: object
                        required:
                          - node
                          - time
                        properties:
                          node:
                            description: Name of the node
                            type: string
                          unit:
                            description: "The program that did not work. Absent: Redis refused writes"
                            type: string
                          time:
                            description: Timestamp (RFC 3339, UTC)
                            type: string
                          isShown:
                            description: A probe shows the fault too, and so will show when it is fixed
                            type: boolean
                    resyncGuard:
                      description: The resync guard was in use when a node last answered, and whether it was known to work
                      type: string
                      enum:
                        - Verified
                        - Unverified
                    refusedSetting:
                      description: Redis has refused a setting of the spec, in these words
                      type: string
                    primaryRun:
                      description: The primary as its host last reported it. A difference shows an outage that no probe saw
                      type: object
                      required:
                        - node
                        - bootId
                        - since
                        - runId
                        - refusedFrom
                      properties:
                        node:
                          description: Name of the node
                          type: string
                        bootId:
                          description: Boot ID of its host
                          type: string
                        since:
                          description: When that boot was first recorded
                          type: string
                        runId:
                          description: run_id of its Redis
                          type: string
                        refusedFrom:
                          description: The uptime at which its watchdog last closed Redis, or 0
                          type: number
                    sightings:
                      description: What was seen of status.outage
                      type: object
                      required:
                        - cause
                        - detectionTime
                        - group
                      properties:
                        cause:
                          description: The reason with which the outage began
                          type: string
                        node:
                          description: Node that was primary then
                          type: string
                        detectionTime:
                          description: When the controller noticed it
                          type: string
                        group:
                          description: The whole outage. It begins with the first stop, and is over only if all else is back
                          type: object
                          required:
                            - state
                            - stop
                          properties:
                            state:
                              description: What is known of it
                              type: string
                              enum:
                                - Down
                                - Back
                            stop:
                              description: It stopped between these times
                              type: object
                              required:
                                - firstDownTime
                              properties:
                                lastWorkingTime:
                                  description: When it was last seen working, if ever
                                  type: string
                                firstDownTime:
                                  description: The earliest time at which it is known to have been down
                                  type: string
                            resume:
                              description: It resumed between these times
                              type: object
                              required:
                                - lastDownTime
                              properties:
                                lastDownTime:
                                  description: The latest time at which it is known to have been down
                                  type: string
                                workingAgainTime:
                                  description: When it was first seen working again, if anything shows that
                                  type: string
                        writes:
                          description: Its latest stop of writes, other than for a handover
                          type: object
                          required:
                            - state
                            - stop
                          properties:
                            state:
                              description: What is known of it
                              type: string
                              enum:
                                - Down
                                - Back
                            stop:
                              description: It stopped between these times
                              type: object
                              required:
                                - firstDownTime
                              properties:
                                lastWorkingTime:
                                  description: When it was last seen working, if ever
                                  type: string
                                firstDownTime:
                                  description: The earliest time at which it is known to have been down
                                  type: string
                            resume:
                              description: It resumed between these times
                              type: object
                              required:
                                - lastDownTime
                              properties:
                                lastDownTime:
                                  description: The latest time at which it is known to have been down
                                  type: string
                                workingAgainTime:
                                  description: When it was first seen working again, if anything shows that
                                  type: string
                        earlierStopSeconds:
                          description: Total length of its earlier stops of writes
                          type: number
                          minimum: 0
                        programs:
                          description: The programs that it affects
                          type: array
                          items:
                            description: One program
                            type: object
                            required:
                              - state
                              - stop
                              - name
                            properties:
                              state:
                                description: What is known of it
                                type: string
                                enum:
                                  - Down
                                  - Started
                                  - Back
                              stop:
                                description: It stopped between these times
                                type: object
                                required:
                                  - firstDownTime
                                properties:
                                  lastWorkingTime:
                                    description: When it was last seen working, if ever
                                    type: string
                                  firstDownTime:
                                    description: The earliest time at which it is known to have been down
                                    type: string
                              name:
                                description: Name of its unit
                                type: string
                              start:
                                description: Its unit has run since a moment between these times
                                type: object
                                required:
                                  - lastDownTime
                                properties:
                                  lastDownTime:
                                    description: The latest time at which it is known to have been down
                                    type: string
                                  workingAgainTime:
                                    description: When it was first seen working again, if anything shows that
                                    type: string
                              isRestarted:
                                description: The unit has started or passed its gate since the stop, and has not run throughout
                                type: boolean
                              resume:
                                description: It resumed between these times
                                type: object
                                required:
                                  - lastDownTime
                                properties:
                                  lastDownTime:
                                    description: The latest time at which it is known to have been down
                                    type: string
                                  workingAgainTime:
                                    description: When it was first seen working again, if anything shows that
                                    type: string
                              isConfirmed:
                                description: A heartbeat has dated its return
                                type: boolean
                        relapsed:
                          description: A program exited again soon after its start, and is not proven to work
                          type: boolean
                        isEndHidden:
                          description: A program is still loading, and has no heartbeat to show when it has finished
                          type: boolean
                    incident:
                      description: Further fields of the incident in notices.incident
                      type: object
                      properties:
                        atLeast:
                          description: The controller did not see all of it
                          type: boolean
                        cause:
                          description: The outage with which it began
                          type: object
                          required:
                            - reason
                          properties:
                            reason:
                              description: Its cause
                              type: string
                            node:
                              description: The primary at its start
                              type: string
                        faults:
                          description: What has happened, apart from changes of primary
                          type: array
                          items:
                            description: A fault
                            type: object
                            required:
                              - id
                              - title
                            properties:
                              id:
                                description: Its subject and node
                                type: string
                              title:
                                description: Its title
                                type: string
                    reminders:
                      description: The schedule of reminders, while a problem stands
                      type: object
                      required:
                        - sinks
                      properties:
                        sinks:
                          description: "When each sink was last reminded. Before its first reminder: when its first problem was recorded"
                          type: array
                          items:
                            description: One sink
                            type: object
                            required:
                              - name
                              - time
                            properties:
                              name:
                                description: Name of the sink
                                type: string
                              time:
                                description: Timestamp (RFC 3339, UTC)
                                type: string
                        findings:
                          description: The findings that raise no alert but are reminded of, such as a hold without an end
                          type: array
                          items:
                            description: One finding
                            type: object
                            required:
                              - id
                              - since
                            properties:
                              id:
                                description: REASON/SUBJECT
                                type: string
                              since:
                                description: Timestamp (RFC 3339, UTC)
                                type: string
                    snapshotQuestion:
                      description: The operator was asked to give up data of which no snapshot can be preserved
                      type: object
                      required:
                        - primary
                        - runId
                        - nodes
                        - epoch
                        - fromEpoch
                      properties:
                        primary:
                          description: The node whose data would stay
                          type: string
                        runId:
                          description: The run ID of its Redis
                          type: string
                        nodes:
                          description: The nodes whose data would be given up
                          type: array
                          items:
                            description: Name of the node
                            type: string
                        epoch:
                          description: The first epoch that an answer may name
                          type: integer
                          format: int64
                          minimum: 0
                        fromEpoch:
                          description: The epoch before the question
                          type: integer
                          format: int64
                          minimum: 0
                    replicaStarts:
                      description: The nodes that have saved no role since
                      type: array
                      items:
                        description: A Redis that started as a replica without the resync guard
                        type: object
                        required:
                          - node
                          - runId
                        properties:
                          node:
                            description: Name of the node
                            type: string
                          runId:
                            description: run_id of its Redis
                            type: string
                          isUncertain:
                            description: Its role was changed before a controller saw it, so it may have started as a primary
                            type: boolean
                    restartFirst:
                      description: The primary is restarted instead of replaced, and no standby has been in sync with it since
                      type: object
                      required:
                        - node
                        - kept
                      properties:
                        node:
                          description: Name of the node
                          type: string
                        since:
                          description: "When it failed. Absent: it is back, and has stayed up"
                          type: string
                        standby:
                          description: The node that was eligible to take over then
                          type: string
                        kept:
                          description: The position up to which its files had its writes
                          type: object
                          required:
                            - replicationId
                            - offset
                            - time
                          properties:
                            replicationId:
                              description: Its replication ID
                              type: string
                            offset:
                              description: Its replication offset
                              type: integer
                              format: int64
                              minimum: 0
                            idleFrom:
                              description: "If it was idle: the offset at which its writes had ended"
                              type: integer
                              format: int64
                              minimum: 0
                            aofBytes:
                              description: Size of its AOF, if it has one
                              type: integer
                              format: int64
                              minimum: 0
                            time:
                              description: Timestamp (RFC 3339, UTC)
                              type: string
                    primaryMaxMemoryBytes:
                      description: The primary's maxmemory, if it has one
                      type: integer
                      format: int64
                      minimum: 0
                    provenGates:
                      description: The warm programs that have been seen to read their gates
                      type: array
                      items:
                        description: Name of the unit
                        type: string
                    gateFaults:
                      description: The faults that keep such a program cold
                      type: array
                      items:
                        description: A warm program did not reach its gate on a standby
                        type: object
                        required:
                          - name
                          - node
                          - cause
                          - time
                        properties:
                          name:
                            description: Name of the unit
                            type: string
                          node:
                            description: Name of the node
                            type: string
                          cause:
                            description: It ended before its gate, with or without an error, or it kept running without waiting there
                            type: string
                            enum:
                              - Crashed
                              - Exited
                              - Ignored
                          time:
                            description: Timestamp (RFC 3339, UTC)
                            type: string
                          earlierReads:
                            description: The reads of its gate that were known then, and so prove nothing any more
                            type: array
                            items:
                              description: NODE/ID
                              type: string
                          hasFailedCheck:
                            description: Its check has failed there too, which explains a crash
                            type: boolean
                          isRetried:
                            description: The program has read its gate on another node since, so it may try again
                            type: boolean
                          isRepeated:
                            description: That try has failed too, so only a read on this node counts now
                            type: boolean
                    sidelined:
                      description: Nodes on which a restore has left other data than the group's, until they have resynced
                      type: array
                      items:
                        description: One node
                        type: object
                        required:
                          - node
                        properties:
                          node:
                            description: Name of the node
                            type: string
                          keeps:
                            description: Data with this replication ID is in no backup
                            type: string
                    onlyCopy:
                      description: The process that holds data of which a restore has left no replica
                      type: object
                      required:
                        - node
                        - runId
                        - replicationId
                        - backup
                        - before
                      properties:
                        node:
                          description: Name of a node
                          type: string
                        runId:
                          description: run_id of the Redis process
                          type: string
                        replicationId:
                          description: Replication ID of the data
                          type: string
                        backup:
                          description: The backup that has its data
                          type: string
                        upTo:
                          description: "Present if it holds the data from before the restore: how far the backup may reach"
                          type: object
                          required:
                            - replicationId
                            - offset
                          properties:
                            replicationId:
                              description: Its replication ID
                              type: string
                            offset:
                              description: Its replication offset
                              type: integer
                              format: int64
                              minimum: 0
                            keys:
                              description: How many keys it held
                              type: integer
                              format: int64
                              minimum: 0
                            persistentKeys:
                              description: How many of them had no TTL, if some had one
                              type: integer
                              format: int64
                              minimum: 0
                            expiringHashes:
                              description: How many were hashes with a TTL on a field, if any
                              type: integer
                              format: int64
                              minimum: 0
                            aofBytes:
                              description: Size of its AOF, if it has one
                              type: integer
                              format: int64
                              minimum: 0
                            idleFrom:
                              description: "If it was idle: the offset at which its writes had ended"
                              type: integer
                              format: int64
                              minimum: 0
                        before:
                          description: The backup of the replaced data
                          type: string
                        directory:
                          description: Where they are, if not in spec.backup.to
                          type: string
                raisedBuffer:
                  description: Former place of an entry of internal.temporarySettings, which is only read
                  type: object
                  required:
                    - node
                    - previous
                    - raised
                  properties:
                    node:
                      description: Name of the node
                      type: string
                    previous:
                      description: The value to restore
                      type: string
                    raised:
                      description: The value until then
                      type: string
                raisedBacklogs:
                  description: Former place of an entry of internal.temporarySettings, which is only read
                  type: array
                  items:
                    description: One node
                    type: object
                    required:
                      - node
                      - previous
                      - raised
                    properties:
                      node:
                        description: Name of the node
                        type: string
                      previous:
                        description: The value to restore
                        type: integer
                        format: int64
                        minimum: 0
                      raised:
                        description: The value until then
                        type: integer
                        format: int64
                        minimum: 0
              x-kubernetes-map-type: atomic
