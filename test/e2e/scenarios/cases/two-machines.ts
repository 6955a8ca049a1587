/** The failures that docs/two-machines.md lists, and a change of store. */
import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { until } from '../../../support/redis/until.ts';
import { otherThan } from '../group-document.ts';
import type { Scenario, Start } from '../scenario.ts';
import { botUnits } from '../shipped/bots.ts';
import { bootAfterFence } from '../shipped/fences.ts';
import { leadership, leadFrom, stateTable, untilLeading } from '../shipped/leadership.ts';
import type { Site } from '../shipped/site.ts';
import type { Ending } from '../verdict.ts';
import { losesPower } from './hosts.ts';
import { isolatePrimary, outlasts, unplug } from './network.ts';
import { takeOver } from './take-over.ts';

export interface Failure extends Pick<Scenario, 'name' | 'about'> {
  run(site: Site, start: Start & { readonly leader: string }): Promise<Ending> | Promise<void>;
}

export const withLeaderOn = (side: 'primary' | 'standby', failure: Failure): Scenario<'two-machines'> => ({
  name: `${failure.name}, leader on the ${side}`,
  about: failure.about,
  on: ['two-machines'],
  async run(site, start) {
    await leadFrom(site, start[side], start.primary);
    return (await failure.run(site, { ...start, leader: start[side] })) ?? { primary: await site.primary() };
  },
});

const patience = { timeoutMs: 120_000, everyMs: 1_000 };
/** Longer than a node's lease and its watchdog take to stop the programs. */
const leaseOverMs = 25_000;

/** The primary keeps its role and its processes, and the group is healthy again afterwards. */
async function unharmed(site: Site, primary: string, work: () => Promise<unknown>): Promise<void> {
  await site.undisturbed(primary, async () => {
    await work();
    await site.settled(primary);
  });
}

export const primaryLosesPower: Failure = {
  name: 'primary loses power',
  about: 'The standby takes over.',
  run: (site, start) => losesPower(site, start),
};

/** As when a container is stopped: the replica sees its link close, which says nothing of how long it had been idle. */
export const primaryKilled: Failure = {
  name: 'primary killed with its sockets closed',
  about: 'The standby takes over.',
  run: (site, start) =>
    losesPower(site, start, async () => {
      await site.on(start.primary, 'systemctl kill -s STOP understudy; systemctl kill -s KILL redis-server');
      await site.lab.kill(start.primary);
    }),
};

export const standbyLosesPower: Failure = {
  name: 'standby loses power',
  about: 'The programs outlast the lease.',
  run: (site, { primary, standby }) =>
    outlasts(site, primary, {
      begin: () => site.lab.kill(standby),
      end: () => site.lab.boot(standby),
      ms: leaseOverMs,
    }),
};

export const partition: Failure = {
  name: 'nodes cut from each other',
  about: "The primary's controller leads, and the programs outlast the lease.",
  run(site, { primary }) {
    let before: unknown;
    const begin = async () => {
      await site.lab.split();
      await untilLeading(site, primary);
      before = await leadership(site);
    };
    const end = async () => {
      assert.deepEqual(await leadership(site), before, 'leadership flaps');
      await site.lab.unsplit();
    };
    return outlasts(site, primary, { begin, end, ms: leaseOverMs });
  },
};

export const primaryIsolated: Failure = {
  name: 'primary cut from everything',
  about: 'The standby takes over by the lease.',
  run: (site, start) => isolatePrimary(site, start),
};

export const standbyIsolated: Failure = {
  name: 'standby cut from everything',
  about: 'The programs outlast the lease.',
  run: (site, { primary, standby }) => outlasts(site, primary, { ...unplug(site, standby), ms: leaseOverMs }),
};

/** `begin` returns what ends the outage. */
const outage = (name: string, begin: (site: Site) => Promise<() => Promise<unknown>>): Failure => ({
  name: `database ${name}`,
  about: 'Nothing moves, and the loss of protection is reported.',
  run: (site, { primary }) =>
    unharmed(site, primary, async () => {
      const { epoch } = await site.target.status();
      const warned = site.expectNotification('ProtectionLost', /^firing No failover is possible/);
      const end = await begin(site);
      await warned();
      await site.untilClientsReach(primary, [primary, otherThan(primary)]);
      const resolved = site.expectNotification('ProtectionLost', /^resolved Status can be saved/);
      await end();
      await resolved();
      assert.equal((await site.target.status()).epoch, epoch);
    }),
});

const disconnect = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'understudy'";

export const outages: readonly Failure[] = [
  outage('down', async ({ database }) => {
    await database.halt();
    return () => database.launch();
  }),
  outage('slow', async ({ database }) => {
    await database.query(`CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(3); RETURN NULL; END';
      CREATE TRIGGER slow BEFORE INSERT OR UPDATE ON ${stateTable} EXECUTE FUNCTION slow()`);
    return () => database.query('DROP FUNCTION slow CASCADE');
  }),
  outage('read-only', async ({ database }) => {
    const set = async (value: string) => {
      await database.query(`ALTER ROLE understudy SET default_transaction_read_only = ${value}`);
      await database.query(disconnect);
    };
    await set('on');
    return () => set('off');
  }),
];

export const databaseRestarted: Failure = {
  name: 'database restarted',
  about: 'Nothing moves.',
  run: (site, { primary, standby }) =>
    unharmed(site, primary, async () => {
      await site.database.halt();
      await site.database.launch();
      await untilLeading(site, standby);
    }),
};

/** The backup is from before a switchover, so it names the other primary in both spec and status. */
export const databaseRestored: Failure = {
  name: 'database restored',
  about: 'An outdated record does not move the primary back.',
  async run(site, { primary, standby, leader }) {
    const restore = await site.database.dump('understudy');
    await site.switchOver(standby);
    await leadFrom(site, leader === primary ? standby : primary, standby);
    const { epoch } = await site.target.status();
    await unharmed(site, standby, async () => {
      await restore();
      await delay(10_000);
      await untilLeading(site, primary);
    });
    assert.equal((await site.target.status()).epoch, epoch);
    assert.match(await site.understudy('export'), new RegExp(`primary: ${standby}`));
  },
};

export const databaseAndLeaderDown: Failure = {
  name: 'database and one node down',
  about: "The guide's manual takeover works, and is adopted.",
  async run(site, { leader }) {
    const survivor = otherThan(leader);
    await Promise.all([site.database.halt(), site.lab.kill(leader)]);
    await delay(leaseOverMs);
    const { code, stdout } = await site.lab.ssh(survivor, 'understudy status');
    assert.equal(code, 1);
    assert.ok(stdout.includes(await takeOver(site, survivor)), stdout);
    await site.database.launch();
    await site.until('the takeover is adopted', ({ currentPrimary }) => currentPrimary === survivor);
    await bootAfterFence(site, leader);
    await site.settled(survivor);
    assert.doesNotMatch(await site.on(survivor, `systemctl is-active ${botUnits}`), /inactive/);
    return { primary: survivor, mayLose: 'uncounted' };
  },
};

export const leaderFrozen: Failure = {
  name: 'controller frozen',
  about: 'The other controller takes over, and the thawed one does nothing.',
  async run(site, { standby, leader }) {
    const log = () => site.on(leader, 'journalctl -o cat -u understudy');
    await site.on(leader, 'systemctl kill -s STOP understudy');
    await untilLeading(site, otherThan(leader));
    await site.on(otherThan(leader), `understudy switchover ${standby}`);
    const from = (await log()).length;
    await unharmed(site, standby, async () => {
      await site.on(leader, 'systemctl kill -s CONT understudy');
      const resumed = await until(
        'it follows',
        async () => /^.*?"following"/s.exec((await log()).slice(from))?.[0],
        patience,
      );
      assert.doesNotMatch(resumed, /"outcome":"done"/);
    });
  },
};

/** History, an edit and an operator's request go along both ways. */
export const moveToFileAndBack: Scenario<'two-machines'> = {
  name: 'move to a file and back',
  about: 'The group moves from the database to a file and back.',
  on: ['two-machines'],
  async run(site, { primary, standby }) {
    const run = (line: string) => site.on(standby, `understudy ${line}`);
    const status = async () => JSON.parse((await site.lab.ssh(standby, 'understudy status --json')).stdout);
    const move = async (options: string, location: RegExp): Promise<void> => {
      await run(`drain ${standby} --wait`);
      await run('pause');
      const { epoch, history, lastTransition } = (await status()).status;
      await run(`setup --yes ${options}`);
      const moved = await status();
      assert.match(moved.file, location);
      assert.partialDeepStrictEqual(moved, {
        spec: { paused: true },
        status: { epoch, history, lastTransition },
      });
      await run('resume');
      assert.equal((await status()).status.drainedNodes?.length, 1);
      await run(`undrain ${standby}`);
    };
    await site.undisturbed(primary, async () => {
      await move('--file-mode', /quantshift\.yaml$/);
      assert.equal(
        (await site.lab.ssh(primary, 'systemctl is-active understudy || ls /etc/understudy/ssh-key')).code,
        2,
      );
      await site.on(standby, 'test ! -e /etc/understudy/store-url');
      await move('--database-from /root/store-url', /^database/);
      await site.settled(primary);
    });
    await site.switchOver(standby);
  },
};
