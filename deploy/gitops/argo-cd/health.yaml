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
    if ready == nil or ready.status == "Unknown" then
      return health("Progressing", "It is not known yet whether all is well.")
    end
    local trouble = ""
    if ready.status ~= "True" then
      trouble = " " .. ready.message
    end
    -- Not Suspended: a sync would wait for the end of the pause, and never apply the commit that ends it.
    if seen.Paused ~= nil and seen.Paused.status == "True" and ready.reason ~= "SpecInvalid" then
      return health("Healthy", "The group is paused, so there is no failover." .. trouble)
    end
    -- The controller keeps the deadlines, since this check runs only when the object changes.
    local settling = status.settling
    local isWaiting = settling ~= nil and settling.state == "Waiting"
    local change = status.transition
    if change ~= nil and (isWaiting or settling == nil) then
      return health("Progressing", change.kind .. " to " .. change.to .. ": " .. change.step .. "." .. trouble)
    end
    if isWaiting then
      local first = settling.awaited[1]
      local subject = first.subject
      if subject == "group" then
        subject = "the group"
      end
      return health("Progressing", "Waiting for " .. subject .. " until " .. first["until"] .. "." .. trouble)
    end
    -- A drained standby may be switched off.
    local isWell = ready.status == "True" or ready.reason == "NodeDrained"
    for _, finding in ipairs(status.findings or {}) do
      if ready.status ~= "True" and finding.severity == "critical" and finding.condition ~= nil then
        isWell = false
      end
    end
    if not isWell then
      return health("Degraded", ready.reason .. ": " .. ready.message)
    end
    local requested = seen.PrimaryAsRequested
    -- Not Progressing: a sync would wait for hours, and apply no other commit meanwhile.
    if requested ~= nil and requested.reason == "WaitingForWindow" then
      return health("Healthy", requested.message)
    end
    -- A refused or rolled-back switchover. After a failover or a restore the group is healthy on another node.
    if requested ~= nil and requested.status == "False" and requested.reason ~= "FailedOver" and requested.reason ~= "Restored" then
      return health("Degraded", requested.reason .. ": " .. requested.message)
    end
    local message = ready.message
    -- Healthy now. What would prevent a failover is shown, too.
    if seen.FailoverReady ~= nil and seen.FailoverReady.status == "False" then
      message = message .. " But: " .. seen.FailoverReady.message
    end
    return health("Healthy", message)
