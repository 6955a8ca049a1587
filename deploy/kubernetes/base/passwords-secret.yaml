# The leader keeps the groups' recent Redis passwords here, so that its successor can log in after a Secret was edited.
# It has no data field: applying it again leaves the content alone.
apiVersion: v1
kind: Secret
metadata:
  name: understudy-passwords
  namespace: understudy-system
  labels: { app.kubernetes.io/name: understudy, app.kubernetes.io/component: controller }
type: Opaque
