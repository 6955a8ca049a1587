# Generated from deploy/kubernetes/base/user-roles.yaml by `npm run generate`. Do not edit.
# What people may do. Whoever has view, edit or admin in a namespace may look at the groups there.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: understudy-view
  labels:
    app.kubernetes.io/name: understudy
    rbac.authorization.k8s.io/aggregate-to-view: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
  - apiGroups: [understudy.dev]
    resources: [failovergroups]
    verbs: [get, list, watch]
---
# Nobody gets this by edit or admin. Whoever edits a group decides where the Services of the namespace lead, which is why
# Kubernetes took Endpoints from those two roles (CVE-2021-25740), and may have any Secret of the namespace sent to a
# host of theirs. Bind it to people one by one. Status is the controller's alone. `configure` is for ../switchover-only.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: understudy-edit
  labels:
    app.kubernetes.io/name: understudy
rules:
  - apiGroups: [understudy.dev]
    resources: [failovergroups]
    verbs: [get, list, watch, create, update, patch, delete, deletecollection, configure]
