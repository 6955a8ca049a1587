# Generated from deploy/kubernetes/overlays/namespace/controller-role.yaml by `npm run generate`. Do not edit.
# The rules are those of ../cluster/controller-role.yaml, for this namespace alone.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: understudy-controller
  namespace: understudy-system
  labels: { app.kubernetes.io/name: understudy, app.kubernetes.io/component: controller }
rules:
  # The groups, mirrored. Spec is never written: the patch sets and clears the finalizer in metadata.
  # get, here and for Secrets, shows nothing that list does not. It lets `diff` and `restore` run in the controller's pod.
  - apiGroups: [understudy.dev]
    resources: [failovergroups]
    verbs: [get, list, watch, patch]
  - apiGroups: [understudy.dev]
    resources: [failovergroups/status]
    verbs: [update]
  # For owner references that hold up a deletion, where the server checks who may set them.
  - apiGroups: [understudy.dev]
    resources: [failovergroups/finalizers]
    verbs: [update]
  # Passwords, keys and known hosts that groups name; watched, so that a new password is taken up at once.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, list, watch]
  # What clients in the cluster connect to: NAME-primary, NAME-replicas and NAME-nodes.
  - apiGroups: [""]
    resources: [services]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [get, list, watch, create, patch, delete]
  # Events, for kubectl describe.
  - apiGroups: [""]
    resources: [events]
    verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: understudy-controller
  namespace: understudy-system
  labels: { app.kubernetes.io/name: understudy, app.kubernetes.io/component: controller }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: understudy-controller }
subjects:
  - { kind: ServiceAccount, name: understudy-controller, namespace: understudy-system }
