import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { until } from '../../../support/redis/until.ts';
import { blocksOf, guide } from '../../lab/page-blocks.ts';
import { botUnits } from '../bots.ts';
import type { Roles, SiteEvent } from '../event.ts';
import { otherThan, type Site } from '../site.ts';
import { leadership, leadFrom, stateTable, untilLeading } from './controllers.ts';

interface Failure extends Pick<SiteEvent, 'name' | 'mayLoseWrites'> {
  /** The leader's side in the short run. */
  readonly short?: keyof Roles;
  play(site: Site, roles: Roles & { readonly leader: string }): Promise<void>;
}

const patience = { timeoutMs: 120_000, everyMs: 1_000 };
/** Longer than a node's lease and its watchdog take to stop the programs. */
const leaseOverMs = 25_000;

/** The primary keeps its role and its processes, and the group is healthy again afterwards. */
async function unharmed(site: Site, primary: string, work: () => Promise<unknown>): Promise<void> {
  await site.undisturbed(primary, async () => {
    await work();
    await site.untilHealthy(primary);
  });
}

const primaryLosesPower: Failure = {
  name: 'primary loses power',
  mayLoseWrites: true,
  async play(site, { primary, standby }) {
    await site.moves(standby, () => site.lab.kill(primary));
    await site.lab.boot(primary);
    await site.untilHealthy(standby);
  },
};

/** As when a container is stopped: the replica sees its link close, which says nothing of how long it had been silent. */
const primaryKilled: Failure = {
  name: 'primary killed with its sockets closed',
  mayLoseWrites: true,
  async play(site, { primary, standby }) {
    await site.moves(standby, async () => {
      await site.on(primary, 'systemctl kill -s STOP understudy; systemctl kill -s KILL redis-server');
      await site.lab.kill(primary);
    });
    await site.lab.boot(primary);
    await site.untilHealthy(standby);
  },
};

const standbyLosesPower: Failure = {
  name: 'standby loses power',
  short: 'standby',
  play: (site, { primary, standby }) =>
    unharmed(site, primary, async () => {
      await site.lab.kill(standby);
      await delay(leaseOverMs);
      await site.bots.untilWriting(primary);
      await site.lab.boot(standby);
    }),
};

const partition: Failure = {
  name: 'nodes cut from each other',
  short: 'standby',
  play: (site, { primary }) =>
    unharmed(site, primary, async () => {
      await site.lab.split();
      await untilLeading(site, primary);
      const before = await leadership(site);
      await delay(leaseOverMs);
      await site.bots.untilWriting(primary);
      assert.deepEqual(await leadership(site), before, 'leadership flaps');
      await site.lab.unsplit();
    }),
};

/** The fence is out of reach too, so only the primary's own watchdog keeps the programs from running twice. */
const primaryIsolated: Failure = {
  name: 'primary cut from everything',
  mayLoseWrites: true,
  async play(site, { primary, standby }) {
    await site.moves(standby, async () => {
      await Promise.all([site.lab.cut(primary), site.lab.cut('hypervisor')]);
      await site.bots.untilWriting(standby);
      await Promise.all([site.lab.heal(primary), site.lab.heal('hypervisor')]);
    });
    await site.untilHealthy(standby);
  },
};

const standbyIsolated: Failure = {
  name: 'standby cut from everything',
  play: (site, { primary, standby }) =>
    unharmed(site, primary, async () => {
      await site.lab.cut(standby);
      await delay(leaseOverMs);
      await site.bots.untilWriting(primary);
      await site.lab.heal(standby);
    }),
};

/** `begin` returns what ends the outage. */
const outage = (name: string, begin: (site: Site) => Promise<() => Promise<unknown>>): Failure => ({
  name: `database ${name}`,
  play: (site, { primary }) =>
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

const outages = [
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

const databaseRestarted: Failure = {
  name: 'database restarted',
  play: (site, { primary, standby }) =>
    unharmed(site, primary, async () => {
      await site.database.halt();
      await site.database.launch();
      await untilLeading(site, standby);
    }),
};

/** The backup is from before a switchover, so it names the other primary in both spec and status. */
const databaseRestored: Failure = {
  name: 'database restored',
  async play(site, { primary, standby, leader }) {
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

const databaseAndLeaderDown: Failure = {
  name: 'database and one node down',
  mayLoseWrites: true,
  async play(site, { leader }) {
    const survivor = otherThan(leader);
    await Promise.all([site.database.halt(), site.lab.kill(leader)]);
    await delay(leaseOverMs);
    const { code, stdout } = await site.lab.ssh(survivor, 'understudy status');
    assert.equal(code, 1);
    const [, takeOver] = blocksOf(guide('troubleshooting'), 'The programs stopped while');
    assert.ok(takeOver && stdout.includes(takeOver.script.trim()), stdout);
    await until(
      'the manual takeover',
      async () => (await site.lab.ssh(survivor, takeOver.script, { input: 'yes\n' })).code === 0,
      patience,
    );
    await site.bots.untilWriting(survivor);
    await site.database.launch();
    await site.untilStatus('the takeover is adopted', ({ currentPrimary }) => currentPrimary === survivor);
    await site.lab.boot(leader);
    await site.untilHealthy(survivor);
    assert.doesNotMatch(await site.on(survivor, `systemctl is-active ${botUnits}`), /inactive/);
  },
};

const leaderFrozen: Failure = {
  name: 'controller frozen',
  async play(site, { standby, leader }) {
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

const failures = [
  ...[primaryLosesPower, primaryKilled, standbyLosesPower, partition, primaryIsolated, standbyIsolated],
  ...[...outages, databaseRestarted, databaseRestored, databaseAndLeaderDown, leaderFrozen],
];

/** Each failure, with the leader on either side. */
export const failureEvents: readonly SiteEvent[] = failures.flatMap(({ name, short, play, ...rest }) =>
  (['standby', 'primary'] as const).map((side) => ({
    ...rest,
    name: `${name}, leader on the ${side}`,
    isInShortRun: short === side,
    async play(site: Site, roles: Roles) {
      await leadFrom(site, roles[side], roles.primary);
      await play(site, { ...roles, leader: roles[side] });
    },
  })),
);
