import assert from 'node:assert/strict';
import { hypervisorNode } from '../../lab/lab-nodes.ts';
import type { Scenario } from '../scenario.ts';
import type { Stage } from '../stage.ts';

const group = { user: 'understudy', failover: { leaseSeconds: 5 } };

/** What a command says, as the document of --json. */
async function told<T>(stage: Stage, ...words: string[]): Promise<T> {
  const { code, document } = await stage.understudy(...words);
  assert.equal(code, 0, `${words.join(' ')}: ${JSON.stringify(document)}`);
  return document as T;
}

export const lostWrites: Scenario = {
  name: 'R11-lost-writes',
  about:
    'A node that was cut off took writes that nobody else got. Its data is kept, and the keys are brought back from there.',
  group,
  before: (stage) => stage.install(),
  run: async (stage) => {
    await stage.lab.cut('ct100');
    await stage.tookOver('ct101');
    await stage.lab.heal('ct100');
    await stage.settled('ct101');
    const { kept } = await told<{ kept: readonly { id: string }[] }>(stage, 'backups');
    const [copy] = kept;
    assert.ok(copy, 'its data was not set aside');
    const { missing } = await told<{ missing: readonly string[] }>(stage, 'diff', copy.id);
    assert.ok(missing.length > 0, 'nothing was lost');
    const { restored } = await told<{ restored: number }>(stage, 'restore', copy.id, '--keys', '*');
    assert.equal(restored, missing.length);
    // Not mayLose: every acknowledged write is there in the end.
    return { primary: 'ct101', keepsCopy: true };
  },
};

/** Debian's server program is there, so that a backup can be loaded again. */
export const restored: Scenario = {
  name: 'R11-restored',
  about: 'All data is replaced by that of a backup on another machine, and that is undone.',
  group,
  before: async (stage) => {
    await stage.install();
    const ssh = { host: hypervisorNode.address, user: 'root', directory: '/srv/backups' };
    stage.edit(['spec', 'backup'], { to: { ssh } });
  },
  run: async (stage) => {
    const { backup } = await told<{ backup: { id: string; keys: number } }>(stage, 'backup');
    await stage.written();
    const { before } = await told<{ before: string }>(stage, 'restore', backup.id, '--yes');
    await stage.settled('ct101');
    const after = Number(await stage.lab.redis('ct101', 'EXISTS', 'understudy'));
    assert.equal(after, 0);
    await stage.written();
    const undone = await told<{ before: string }>(stage, 'restore', '--undo', '--yes');
    await stage.settled('ct100');
    const { backups } = await told<{ backups: readonly { id: string }[] }>(stage, 'backups');
    assert.ok(backups.some(({ id }) => id === before));
    const { missing } = await told<{ missing: string[] }>(stage, 'diff', undone.before);
    return { primary: 'ct100', backedUp: new Set(missing) };
  },
};
