import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Action } from '../../../../reconcilers/action.ts';
import { actionText } from '../../../../reconcilers/report/timeline/action-text.ts';

const data = { runId: 'r', replicationId: 'a', offset: 1 };
const units = ['bot.service'];
const proofs = [{ node: 'ct101', proof: 'OperatorConfirmed' as const }];
const settings = { maxmemory: '512mb' };

/** One of each kind, and what a reader must find in its line beside the node. */
const actions: { readonly [Kind in Action['kind']]: readonly [Extract<Action, { kind: Kind }>, RegExp] } = {
  record: [{ kind: 'record', status: {} }, /status/],
  handOver: [
    { kind: 'handOver', from: 'ct100', to: 'ct101', budgetMs: 10_000 },
    /from ct100 to ct101: .*demote ct100, promote ct101.* 10 s/,
  ],
  promote: [{ kind: 'promote', node: 'ct100', evenWhileSyncing: false }, /[Pp]romote/],
  repoint: [{ kind: 'repoint', node: 'ct100', to: 'ct101', wasPrimary: true }, /replica of ct101/],
  startUnits: [
    { kind: 'startUnits', node: 'ct100', units, proofs },
    /bot\.service.*ct101 is confirmed to be off/,
  ],
  stopUnits: [{ kind: 'stopUnits', node: 'ct100', units }, /bot\.service/],
  warmUp: [{ kind: 'warmUp', node: 'ct100', units }, /bot\.service on ct100, to load and wait/],
  shutOut: [{ kind: 'shutOut', node: 'ct100', units }, /does not wait at its gate/],
  watchGate: [{ kind: 'watchGate', node: 'ct100', units }, /bot\.service on ct100 to read the gate/],
  rehearse: [{ kind: 'rehearse', node: 'ct100', units }, /bot\.service/],
  beginStop: [{ kind: 'beginStop', node: 'ct100', units }, /bot\.service/],
  fence: [{ kind: 'fence', node: 'ct100', method: 'stopRedis' }, /stop its Redis/],
  expectAddress: [{ kind: 'expectAddress', node: 'ct100' }, /address ready on ct100/],
  moveAddress: [
    { kind: 'moveAddress', node: 'ct101', from: 'ct100', units },
    /address .* from ct100 to ct101/,
  ],
  askWhetherOff: [{ kind: 'askWhetherOff', node: 'ct100' }, /whether ct100 is off/],
  switchOn: [{ kind: 'switchOn', node: 'ct100' }, /Switch ct100 on again/],
  persistRole: [{ kind: 'persistRole', node: 'ct100' }, /next start/],
  preserve: [{ kind: 'preserve', node: 'ct100', step: 'copy', data }, /copy of ct100's saved data/],
  readdress: [{ kind: 'readdress', node: 'ct101', to: 'ct100', host: '10.92.3.27' }, /at 10\.92\.3\.27/],
  resyncReplica: [{ kind: 'resyncReplica', node: 'ct101', to: 'ct100', replicationId: 'a' }, /full resync/],
  reconnectReplica: [{ kind: 'reconnectReplica', node: 'ct101', to: 'ct100', maxLagBytes: 1 }, /stalled/],
  resumeWrites: [{ kind: 'resumeWrites', node: 'ct100', heldBy: 'pause' }, /CLIENT UNPAUSE/],
  rewriteAof: [{ kind: 'rewriteAof', node: 'ct100' }, /BGREWRITEAOF/],
  saveSnapshot: [{ kind: 'saveSnapshot', node: 'ct100' }, /BGSAVE/],
  endScript: [{ kind: 'endScript', node: 'ct100' }, /SCRIPT KILL/],
  kill: [{ kind: 'kill', node: 'ct100', units }, /Drill: kill bot\.service on ct100/],
  cutPower: [{ kind: 'cutPower', node: 'ct100' }, /Drill: switch ct100 off/],
  assignStandby: [{ kind: 'assignStandby', node: 'ct100' }, /ct100 that its Redis is no longer the primary/],
  makeRoom: [{ kind: 'makeRoom', node: 'ct100' }, /Disconnect the clients of ct100/],
  stopFull: [{ kind: 'stopFull', node: 'ct100' }, /Restart Redis on ct100 with its data/],
  stopReplaced: [{ kind: 'stopReplaced', node: 'ct100' }, /Stop Redis on the replaced primary ct100/],
  allowStop: [{ kind: 'allowStop', node: 'ct100' }, /Let Redis stop on ct100/],
  startRedis: [{ kind: 'startRedis', node: 'ct100' }, /[Ss]tart Redis/],
  admitReplicas: [
    { kind: 'admitReplicas', node: 'ct100', runId: 'run', replicas: ['ct101'] },
    /ct101 replicate from ct100/,
  ],
  setGuard: [{ kind: 'setGuard', node: 'ct100', on: true }, /resync guard on/],
  loadBackup: [{ kind: 'loadBackup', node: 'ct100', source: { host: 'controller', port: 1 } }, /backup/],
  promoteRestored: [{ kind: 'promoteRestored', node: 'ct100', replicationId: 'id' }, /closed to writes/],
  setPasswordHash: [{ kind: 'setPasswordHash', node: 'ct100', hash: '0', isAccepted: true }, /accept/],
  disconnectClients: [{ kind: 'disconnectClients', node: 'ct100', rotation: '' }, /authenticate again/],
  rotatePassword: [{ kind: 'rotatePassword', node: 'ct100', stage: 'accept' }, /new password/],
  applyConfig: [
    { kind: 'applyConfig', node: 'ct100', settings, replicationLogin: true },
    /maxmemory, masterauth/,
  ],
};

test('plan names every action with its node, and no value of a setting', () => {
  for (const [kind, [action, message]] of Object.entries(actions)) {
    const text = actionText(action);
    assert.match(text, message);
    if (kind !== 'record') assert.match(text, /ct100/);
    assert.doesNotMatch(text, /512mb/);
  }
});
