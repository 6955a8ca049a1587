# Whoever lacks the verb `configure` on groups (role understudy-edit has it) may change spec.primary and ask for a
# failback. Every field of spec but primary stands here; test/deploy/switchover-only.test.ts fails when one is missing.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: understudy-switchover-only
  labels: { app.kubernetes.io/name: understudy }
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [understudy.dev]
        apiVersions: ["*"]
        operations: [UPDATE]
        resources: [failovergroups]
  variables:
    - name: configures
      expression: authorizer.group('understudy.dev').resource('failovergroups').namespace(request.namespace).check('configure').allowed()
    - name: asked
      expression: "has(object.metadata.annotations) ? object.metadata.annotations : {}"
    - name: before
      expression: "has(oldObject.metadata.annotations) ? oldObject.metadata.annotations : {}"
  validations:
    - expression: >-
        variables.configures || (
        has(object.spec.nodes) == has(oldObject.spec.nodes) && (!has(object.spec.nodes) || object.spec.nodes == oldObject.spec.nodes) &&
        has(object.spec.redis) == has(oldObject.spec.redis) && (!has(object.spec.redis) || object.spec.redis == oldObject.spec.redis) &&
        has(object.spec.ssh) == has(oldObject.spec.ssh) && (!has(object.spec.ssh) || object.spec.ssh == oldObject.spec.ssh) &&
        has(object.spec.units) == has(oldObject.spec.units) && (!has(object.spec.units) || object.spec.units == oldObject.spec.units) &&
        has(object.spec.address) == has(oldObject.spec.address) && (!has(object.spec.address) || object.spec.address == oldObject.spec.address) &&
        has(object.spec.failover) == has(oldObject.spec.failover) && (!has(object.spec.failover) || object.spec.failover == oldObject.spec.failover) &&
        has(object.spec.switchover) == has(oldObject.spec.switchover) && (!has(object.spec.switchover) || object.spec.switchover == oldObject.spec.switchover) &&
        has(object.spec.failback) == has(oldObject.spec.failback) && (!has(object.spec.failback) || object.spec.failback == oldObject.spec.failback) &&
        has(object.spec.repair) == has(oldObject.spec.repair) && (!has(object.spec.repair) || object.spec.repair == oldObject.spec.repair) &&
        has(object.spec.divergedData) == has(oldObject.spec.divergedData) && (!has(object.spec.divergedData) || object.spec.divergedData == oldObject.spec.divergedData) &&
        has(object.spec.backup) == has(oldObject.spec.backup) && (!has(object.spec.backup) || object.spec.backup == oldObject.spec.backup) &&
        has(object.spec.drill) == has(oldObject.spec.drill) && (!has(object.spec.drill) || object.spec.drill == oldObject.spec.drill) &&
        has(object.spec.notify) == has(oldObject.spec.notify) && (!has(object.spec.notify) || object.spec.notify == oldObject.spec.notify) &&
        has(object.spec.acknowledge) == has(oldObject.spec.acknowledge) && (!has(object.spec.acknowledge) || object.spec.acknowledge == oldObject.spec.acknowledge) &&
        has(object.spec.paused) == has(oldObject.spec.paused) && (!has(object.spec.paused) || object.spec.paused == oldObject.spec.paused))
      message: You may change spec.primary only. For the rest you need the verb configure on failovergroups (ClusterRole understudy-edit).
      reason: Forbidden
    - expression: >-
        variables.configures ||
        [variables.asked, variables.before].all(side, side.all(name,
        !name.contains('understudy.dev/') || name == 'understudy.dev/failback' ||
        (name in variables.asked ? variables.asked[name] : '') == (name in variables.before ? variables.before[name] : '')))
      message: You may set the annotation understudy.dev/failback only. For the others you need the verb configure on failovergroups (ClusterRole understudy-edit).
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: understudy-switchover-only
  labels: { app.kubernetes.io/name: understudy }
spec:
  policyName: understudy-switchover-only
  validationActions: [Deny]
