# The election among the replicas, in the controller's own namespace: one Lease, and one Secret for the next leader.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: understudy-leader
  namespace: understudy-system
  labels: { app.kubernetes.io/name: understudy, app.kubernetes.io/component: controller }
rules:
  # A request to create has no name yet that RBAC could look at.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [understudy-controller]
    verbs: [get, list, watch, update]
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [understudy-passwords]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: understudy-leader
  namespace: understudy-system
  labels: { app.kubernetes.io/name: understudy, app.kubernetes.io/component: controller }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: understudy-leader }
subjects:
  - { kind: ServiceAccount, name: understudy-controller, namespace: understudy-system }
