import type { Action } from '../../action.ts';
import { isDormant } from '../../facts/closed-to-writes.ts';

/** Describes an action in a sentence for the operator. Settings are named, but their values are left out. */
export function actionText(action: Action): string {
  switch (action.kind) {
    case 'record':
      return recordText(action.status.transition);
    case 'handOver':
      return `Switch the primary from ${action.from} to ${action.to}: pause writes, wait for ${action.to} to catch up, demote ${action.from}, promote ${action.to}, disconnect ${action.from}'s clients. If that takes longer than ${action.budgetMs / 1000} s, it is rolled back.`;
    case 'promote':
      return action.evenWhileSyncing
        ? `Promote ${action.node} now, before it replaces its data with a copy that holds less.`
        : `Promote ${action.node}.`;
    case 'repoint':
      return action.beforePromotion === true
        ? `Make ${action.node} a replica of ${action.to}, so that it cannot return to the old primary.`
        : `Make ${action.node} a replica of ${action.to}${action.wasPrimary ? ' and disconnect its clients' : ''}.`;
    case 'readdress':
      return action.port === undefined
        ? `Have ${action.node} reach its primary ${action.to} at ${action.host}.`
        : `Have ${action.node} try to reach its primary ${action.to} at ${action.host}:${action.port}.`;
    case 'reconnectReplica':
      return `Close ${action.node}'s stalled replication link, so that it reconnects to ${action.to}.`;
    case 'resyncReplica':
      return `Force a full resync of ${action.node} from ${action.to}.`;
    case 'startUnits':
      return `Start ${action.units.join(', ')} on ${action.node}${proofText(action)}.`;
    case 'stopUnits':
      return `Stop ${action.units.join(', ')} on ${action.node} and wait until they have ended.`;
    case 'expectAddress':
      return `Hold the clients' address ready on ${action.node}.`;
    case 'moveAddress':
      return `Move the clients' address (${action.units.join(', ')}) from ${action.from} to ${action.node}, and disconnect ${action.from}'s clients.`;
    case 'warmUp':
      return `Start ${action.units.join(', ')} on ${action.node}, to load and wait at the gate.`;
    case 'shutOut':
      return `Stop ${action.units.join(', ')} on ${action.node}: it does not wait at its gate.`;
    case 'watchGate':
      return `Watch for ${action.units.join(', ')} on ${action.node} to read the gate.`;
    case 'rehearse':
      return `Run ${action.units.join(', ')} on ${action.node}.`;
    case 'beginStop':
      return `Stop ${action.units.join(', ')} on ${action.node}.`;
    case 'fence':
      return action.method === 'stopRedis'
        ? `Fence ${action.node}: stop its Redis through its host.`
        : `Fence ${action.node}: switch its machine off.`;
    case 'askWhetherOff':
      return `Ask the fence whether ${action.node} is off.`;
    case 'switchOn':
      return `Switch ${action.reaches ?? action.node} on again.`;
    case 'persistRole':
      return `Save ${action.node}'s role for its next start.`;
    case 'preserve':
      return preserveText(action);
    case 'resumeWrites':
      return `Resume writes on ${action.node} (${action.heldBy === 'pause' ? 'CLIENT UNPAUSE' : 'FAILOVER ABORT'}).`;
    case 'rewriteAof':
      return `Rewrite the AOF on ${action.node}, since a write to it has failed (BGREWRITEAOF).`;
    case 'saveSnapshot':
      return `Retry the failed snapshot on ${action.node} (BGSAVE).`;
    case 'endScript':
      return `Stop the script that blocks Redis on ${action.node} (SCRIPT KILL).`;
    case 'makeRoom':
      return `Disconnect the clients of ${action.node}: it refuses writes, and at maxclients admits no controller or replica.`;
    case 'stopFull':
      return `Restart Redis on ${action.node} with its data: it refuses writes, and at maxclients admits nobody.`;
    case 'stopReplaced':
      return `Stop Redis on the replaced primary ${action.node}: it turns the controller away.`;
    case 'assignStandby':
      return `Tell the host of ${action.node} that its Redis is no longer the primary.`;
    case 'startRedis':
      return `Start Redis on ${action.node} again.`;
    case 'kill':
      return `Drill: kill ${action.units.join(', ')} on ${action.node}.`;
    case 'cutPower':
      return `Drill: switch ${action.node} off through its fence.`;
    case 'allowStop':
      return `Let Redis stop on ${action.node}: it waits there for another primary.`;
    case 'admitReplicas':
      return action.replicas.length === 0
        ? `Admit no guarded replica on ${action.node}.`
        : `Let ${action.replicas.join(', ')} replicate from ${action.node} whenever that is primary.`;
    case 'setGuard':
      return `Turn the resync guard ${action.on ? 'on' : 'off'} for ${action.node}${action.isSavedLater === true ? '' : ' and save that for its next start'}.`;
    case 'loadBackup':
      return `Replace the data of ${action.node} with the backup that the controller serves.`;
    case 'promoteRestored':
      return `Promote ${action.node}, which has loaded the backup, and keep it closed to writes.`;
    case 'setPasswordHash':
      return `Make ${action.node} ${action.isAccepted ? 'accept' : 'reject'} the requested password.`;
    case 'disconnectClients':
      return `Disconnect the clients of ${action.node}, so that they authenticate again.`;
    case 'rotatePassword':
      if (action.stage === 'first') return `Make ${action.node} ask for the password.`;
      if (action.stage === 'share')
        return `Make ${action.node} accept the old password too, as ${action.from} does.`;
      return action.stage === 'accept'
        ? `Make ${action.node} accept the new password as well as the old one.`
        : `Make ${action.node} accept only the new password.`;
    case 'applyConfig':
      if (action.isTransient === true && 'appendonly' in action.settings)
        return action.settings.appendonly === 'yes'
          ? `Turn on the AOF of ${action.node}. That is saved for its next start once the file is complete.`
          : `Turn off the AOF of ${action.node} again, since Redis has failed to write it.`;
      if (action.isTransient === true)
        return isDormant({ config: action.settings })
          ? `Make the write fence of ${action.node} dormant: its watchdog wakes it in a partition.`
          : `Wake the write fence of ${action.node}.`;
      return `Set ${[...Object.keys(action.settings), ...(action.replicationLogin ? ['masterauth and masteruser'] : [])].join(', ')} on ${action.node} and save that for its next start.`;
  }
}

function preserveText({ node, step }: Extract<Action, { kind: 'preserve' }>): string {
  switch (step) {
    case 'hold':
      return `Keep writes on ${node} paused while its data is copied.`;
    case 'save':
      return `Pause writes on ${node} and save its data, so that a copy can be kept.`;
    case 'copy':
      return `Keep a copy of ${node}'s saved data on its host.`;
    case 'pull':
      return `Pause writes on ${node} and preserve its data in the controller's state directory.`;
  }
}

function recordText(open: Extract<Action, { kind: 'record' }>['status']['transition']): string {
  if (open === undefined) return 'Update the status.';
  return `Update the status: ${open.kind.toLowerCase()} to ${open.to}, epoch ${open.epoch}.`;
}

function proofText({ proofs }: Extract<Action, { kind: 'startUnits' }>): string {
  if (proofs.length === 0) return '';
  return ` (${proofs.map(({ node, proof }) => proofTexts[proof](node)).join('; ')})`;
}

const proofTexts = {
  Stopped: (node: string) => `they are stopped on ${node}`,
  PoweredOff: (node: string) => `${node} is switched off`,
  LeaseExpired: (node: string) => `the lease of ${node} has expired`,
  OperatorConfirmed: (node: string) => `${node} is confirmed to be off`,
} as const;
