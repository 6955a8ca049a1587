import { type Effect, type Outcome, refused } from '../../../reconcilers/action.ts';
import type { RedisView } from '../../../reconcilers/facts/observation.ts';
import type { GroupNode, Reach } from '../../ports/group-nodes.ts';
import { handOver } from './hand-over.ts';
import { disconnectClients, rotatePassword, setPasswordHash, sharePasswords } from './passwords.ts';
import { preserve } from './preserve.ts';
import { readdress } from './readdress.ts';
import { reconnectReplica, resumeWrites, resyncReplica, rewriteAof, saveSnapshot } from './repairs.ts';
import { loadBackup, promoteRestored } from './restore.ts';
import { admitReplicas, applyConfig, persistRole, promote, repoint, setGuard } from './roles.ts';
import { moveAddress, noFence, noHost, startUnits, stopUnits } from './units.ts';

export interface PlanContext {
  readonly epoch: number;
  /** The earlier actions of the same plan. */
  readonly done?: readonly Effect[];
  /** A probe that `recheckAhead` started early, with which a promotion rechecks its node. */
  readonly recheck?: Promise<RedisView> | undefined;
}

/** Executes one action of a plan on its node. Never rejects: a failure is returned as an outcome. */
export async function executeAction(
  reach: Reach,
  action: Effect,
  { epoch, done = [], recheck }: PlanContext,
): Promise<Outcome> {
  const nodeName = action.kind === 'handOver' ? action.from : action.node;
  const node = reach.nodes.get(nodeName);
  if (node === undefined) return unknownNode(nodeName);
  const withPeer = async (name: string, act: (peer: GroupNode) => Promise<Outcome>): Promise<Outcome> => {
    const peer = reach.nodes.get(name);
    return peer === undefined ? unknownNode(name) : act(peer);
  };
  switch (action.kind) {
    case 'handOver':
      return withPeer(action.to, (to) => handOver(reach, node, to, { ...action, epoch }));
    case 'promote':
      return promote(node, action, epoch, recheck);
    case 'repoint':
      return withPeer(action.to, (to) => repoint(node, to, { ...action, epoch }));
    case 'reconnectReplica':
      return withPeer(action.to, (to) => reconnectReplica(node, to, { ...action, epoch }));
    case 'resyncReplica':
      return withPeer(action.to, (to) => resyncReplica(node, to, { ...action, epoch }));
    case 'readdress':
      return withPeer(action.to, (to) => readdress(reach, node, to, { ...action, epoch }));
    case 'startUnits':
      return startUnits(reach, node, { start: action, epoch, done });
    case 'stopUnits':
      return stopUnits(node, action.units, epoch);
    case 'moveAddress':
      return withPeer(action.from, (from) => moveAddress(from, node, { ...action, epoch }));
    case 'beginStop':
      return node.host?.beginStop(action.units, epoch) ?? noHost(node);
    case 'warmUp':
      return node.host?.warmUp(action.units, epoch) ?? noHost(node);
    case 'shutOut':
      return node.host?.shutOut(action.units, epoch) ?? noHost(node);
    case 'watchGate':
      return node.host?.watchGate(action.units, epoch) ?? noHost(node);
    case 'kill':
      return node.host?.kill(action.units, epoch) ?? noHost(node);
    case 'rehearse':
      return node.host?.runChecks(action.units, epoch) ?? noHost(node);
    case 'fence':
      if (action.method === 'outOfBand') return node.fence?.powerOff() ?? noFence(node);
      return node.host?.runCommand(action.method, epoch) ?? noHost(node);
    case 'cutPower':
      return node.fence?.powerOff() ?? noFence(node);
    case 'askWhetherOff':
      return node.fence?.isOff() ?? noFence(node);
    case 'switchOn':
      return node.fence?.powerOn() ?? noFence(node);
    case 'persistRole':
      return persistRole(reach, node, { epoch, done });
    case 'preserve':
      return preserve(node, action, epoch);
    case 'applyConfig':
      return applyConfig(node, action, epoch);
    case 'admitReplicas':
      return admitReplicas(node, action, epoch);
    case 'setGuard':
      return setGuard(reach.clock, node, action, epoch);
    case 'rotatePassword':
      return action.stage === 'share'
        ? withPeer(action.from, (from) => sharePasswords(node, from, epoch))
        : rotatePassword(node, action.stage, epoch);
    case 'setPasswordHash':
      return setPasswordHash(node, action, epoch);
    case 'loadBackup':
      return loadBackup(node, action, epoch);
    case 'promoteRestored':
      return promoteRestored(node, action, epoch);
    case 'disconnectClients':
      return disconnectClients(node, epoch);
    case 'resumeWrites':
      return resumeWrites(node, action, epoch);
    case 'rewriteAof':
      return rewriteAof(node, epoch);
    case 'saveSnapshot':
      return saveSnapshot(node, epoch);
    case 'endScript':
      return node.redis.endScript();
    case 'assignStandby':
    case 'stopReplaced':
    case 'startRedis':
    case 'makeRoom':
    case 'stopFull':
    case 'allowStop':
    case 'expectAddress':
      return node.host?.runCommand(action.kind, epoch) ?? noHost(node);
  }
}

const unknownNode = (name: string): Outcome =>
  refused('NoSuchNode', `There is no node ${name} in the group.`);
