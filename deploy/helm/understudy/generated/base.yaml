# Generated from deploy/kubernetes/base/service-account.yaml by `npm run generate`. Do not edit.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: understudy-controller
  namespace: understudy-system
  labels: { app.kubernetes.io/name: understudy, app.kubernetes.io/component: controller }
# The Deployment's pods ask for the token themselves; nobody else who runs as this account gets it unasked.
automountServiceAccountToken: false
---
# Generated from deploy/kubernetes/base/leader-role.yaml by `npm run generate`. Do not edit.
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
---
# Generated from deploy/kubernetes/base/passwords-secret.yaml by `npm run generate`. Do not edit.
# The leader keeps the groups' recent Redis passwords here, so that its successor can log in after a Secret was edited.
# It has no data field: applying it again leaves the content alone.
apiVersion: v1
kind: Secret
metadata:
  name: understudy-passwords
  namespace: understudy-system
  labels: { app.kubernetes.io/name: understudy, app.kubernetes.io/component: controller }
type: Opaque
---
# Generated from deploy/kubernetes/base/disruption-budget.yaml by `npm run generate`. Do not edit.
# Draining a node takes one replica at a time. Kubernetes 1.20 knows policy/v1beta1 only: ../overlays/kubernetes-1.20.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: understudy-controller
  namespace: understudy-system
  labels: { app.kubernetes.io/name: understudy, app.kubernetes.io/component: controller }
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: understudy, app.kubernetes.io/component: controller }
---
# Generated from deploy/kubernetes/base/metrics-service.yaml by `npm run generate`. Do not edit.
# Headless: Prometheus asks every replica, not one of them.
apiVersion: v1
kind: Service
metadata:
  name: understudy-metrics
  namespace: understudy-system
  labels: { app.kubernetes.io/name: understudy, app.kubernetes.io/component: controller }
  annotations:
    prometheus.io/scrape: "true"
    prometheus.io/port: "8080"
spec:
  clusterIP: None
  # A replica that has lost the API server is not ready, and is just the one whose figures are wanted.
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: understudy, app.kubernetes.io/component: controller }
  ports:
    - { name: http, port: 8080, targetPort: http, protocol: TCP }
