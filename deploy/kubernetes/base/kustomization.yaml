# What every installation has. Apply one of ../overlays, not this: what the controller may look at stands there.
# The fields are those that kustomize 2.0.3 (in kubectl up to 1.20) and kustomize 5 both know.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - failovergroups.understudy.dev.yaml
  - user-roles.yaml
  - service-account.yaml
  - leader-role.yaml
  - passwords-secret.yaml
  - deployment.yaml
  - disruption-budget.yaml
  - metrics-service.yaml
images:
  # Add newName: where you have pushed the image to. Nobody can register a name that ends in .invalid (RFC 2606), so
  # that without it nothing runs, and never an image of somebody else.
  - name: registry.invalid/understudy
    newTag: 0.9.0
