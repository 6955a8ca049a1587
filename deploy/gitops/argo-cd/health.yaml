# How Argo CD tells the health of a FailoverGroup. Once for the whole of Argo CD:
#   kubectl -n argocd patch configmap argocd-cm --type merge --patch-file deploy/gitops/argo-cd/health.yaml
data:
  resource.customizations.health.understudy.dev_FailoverGroup: |
    local function health(status, message)
      return {status = status, message = message}
    end

    if obj.metadata.deletionTimestamp ~= nil then
      return health("Progressing", "It lets go of its nodes.")
    end
    if obj.spec ~= nil and obj.spec.paused == true then
      return health("Suspended", "spec.paused is true: it is watched and left alone.")
    end
    local status = obj.status
    if status == nil or status.conditions == nil then
      return health("Progressing", "No controller has looked at it yet.")
    end
    if status.observedGeneration == nil or status.observedGeneration < obj.metadata.generation then
      return health("Progressing", "The controller has not seen the last change yet.")
    end
    local seen = {}
    for _, condition in ipairs(status.conditions) do
      seen[condition.type] = condition
    end
    local ready = seen.Ready
    if status.transition ~= nil then
      local change = status.transition
      local message = change.kind .. " to " .. change.to .. ": " .. change.step
      if ready ~= nil and ready.status == "False" then
        message = message .. ". " .. ready.message
      end
      return health("Progressing", message)
    end
    if ready == nil or ready.status == "Unknown" then
      return health("Progressing", "It is not known yet whether all is well.")
    end
    if ready.status ~= "True" then
      return health("Degraded", ready.reason .. ": " .. ready.message)
    end
    -- A refused or rolled-back switchover. After a failover or a restore the group is healthy on another node.
    local requested = seen.PrimaryAsRequested
    if requested ~= nil and requested.status == "False" and requested.reason ~= "FailedOver" and requested.reason ~= "Restored" then
      return health("Degraded", requested.reason .. ": " .. requested.message)
    end
    local message = ready.message
    -- Healthy now. What would prevent a failover is shown, too.
    if seen.FailoverReady ~= nil and seen.FailoverReady.status == "False" then
      message = message .. " But: " .. seen.FailoverReady.message
    end
    return health("Healthy", message)
