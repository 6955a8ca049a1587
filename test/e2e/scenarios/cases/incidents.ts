/** What people get from one incident: at most three notifications, of which the last is a summary. */
import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { printed } from '../../../../reconcilers/facts/advice.ts';
import { nodeNames, redisUnit } from '../group-document.ts';
import type { Scenario, Start } from '../scenario.ts';
import type { Site } from '../shipped/site.ts';

/** People will get nothing more. A snapshot that a summary has named stays on record. */
const untilQuiet = (site: Site) =>
  site.until(
    'every notification is out',
    ({ notices: { incident, outbox, troubles = [] } = {} }) =>
      !incident &&
      !outbox &&
      troubles
        .filter(({ told }) => told === undefined || told.includes('ntfy'))
        .every(({ summarised, wellSince, told }) => summarised || (wellSince && !told)),
    300_000,
  );

interface Incident {
  readonly name: string;
  readonly about: string;
  readonly cause: (site: Site, start: Start) => Promise<unknown>;
  readonly counts: readonly number[];
  /** What the summary gives as its cause. */
  readonly story: RegExp;
  readonly mayLose?: true | 'uncounted';
}

const incident = ({ name, about, cause, counts, story, mayLose }: Incident): Scenario<'deb'> => ({
  name: `messages of ${name}`,
  about: `${about}: ${counts.join(' or ')} notifications, and the last one sums it up.`,
  on: ['deb'],
  async run(site, start) {
    const { epoch = 0 } = await untilQuiet(site);
    const earlier = site.messages.length;
    await cause(site, start);
    await site.until('the incident is on record', ({ notices }) => notices?.incident !== undefined);
    const { findings = [], history = [], currentPrimary: primary = '' } = await untilQuiet(site);
    const sent = site.messages.slice(earlier);
    const all = JSON.stringify(sent, undefined, 1);
    assert.ok(counts.includes(sent.length), all);
    const { title, text } = sent.at(-1) ?? assert.fail();
    const isLost = history.some((change) => change.epoch > epoch && change.lostBytes);
    assert.match(title, isLost ? /^Protected again, but writes were lost$/ : /^Protected again/, all);
    for (const part of [
      story,
      /The programs were down for (up to )?\d/,
      /No writes for (up to )?\d/,
      /^.*\blost\b/m,
    ])
      assert.match(text, part, all);
    const left = findings.filter(({ reason, severity }) => severity !== 'info' || reason === 'FailedOver');
    for (const remedy of left.flatMap(({ remedies = [] }) => remedies))
      assert.ok(text.includes(printed(remedy)), all);
    if (left.length > 0 || isLost) assert.doesNotMatch(text, /need not do anything/);
    assert.doesNotMatch(all, /machine of \w+ was down/);
    await site.settled(primary);
    return { primary, ...(mayLose && { mayLose }) };
  },
});

export const incidents: readonly Scenario<'deb'>[] = [
  incident({
    name: 'a crash',
    about: "The primary's Redis is killed",
    cause: (site, { primary }) => site.crash(primary, redisUnit),
    counts: [2],
    story: /Redis on ct\d+ had exited/,
    mayLose: true,
  }),
  incident({
    name: 'a reboot',
    about: "The primary's host reboots",
    cause: ({ lab }, { primary }) => lab.console(primary, ['systemctl', 'reboot']),
    // A boot that outlasts afterSeconds is reported.
    counts: [2, 3],
    story: /ct\d+ was shut down/,
  }),
  incident({
    name: 'a cut',
    about: 'The primary and its fence are cut off for 60 s',
    cause: async ({ lab }, { primary }) => {
      await Promise.all([lab.cut(primary), lab.cut('hypervisor')]);
      await delay(60_000);
      await Promise.all([lab.heal(primary), lab.heal('hypervisor')]);
    },
    counts: [3],
    story: /because ct\d+ was unreachable/,
    mayLose: true,
  }),
  incident({
    name: 'a power loss of both nodes',
    about: 'Both nodes lose power, and the standby with the newer data boots last',
    cause: async (site, { primary, standby }) => {
      const { lab } = site;
      for (const node of [primary, standby]) {
        await delay(3_000);
        await lab.redis(node, 'SAVE');
      }
      await Promise.all(nodeNames.map((node) => lab.kill(node)));
      await delay(40_000);
      await lab.boot(primary);
      const { findings } = await site.said('PrimaryAvailable', 'PrimaryUnverified');
      assert.doesNotMatch(JSON.stringify(findings), /min-replicas-to-write/);
      await lab.boot(standby);
    },
    counts: [3],
    story: /nobody could reach ct\d+/,
    mayLose: true,
  }),
];

export const slowLoad: Scenario<'deb'> = {
  name: 'slow load',
  about:
    "The standby loads its data for longer than systemd's default start timeout, and is started only once.",
  on: ['deb'],
  run: (site, { primary, standby }) =>
    site.undisturbed(primary, async () => {
      const { lab } = site;
      assert.match(await site.on(standby, 'systemctl show -P DefaultTimeoutStartUSec'), /^1min 30s/);
      const delayUs = Math.ceil(100e6 / Number(await lab.redis(standby, 'DBSIZE')));
      const config = '/etc/redis/redis.conf';
      await site.on(
        standby,
        `cp ${config} /root/redis.conf && printf 'key-load-delay ${delayUs}\\nloading-process-events-interval-bytes 1024\\n' >>${config}`,
      );
      await lab.redis(standby, 'SAVE');
      await site.crash(standby, redisUnit);
      await site.redisSays(standby, '\nloading:1');
      await site.on(standby, `cat /root/redis.conf >${config}`);
      const pid = () => site.on(standby, `systemctl show -P MainPID ${redisUnit}`);
      const first = await pid();
      await delay(93_000);
      assert.match(await lab.redis(standby, 'INFO'), /^loading:1/m);
      await lab.redis(standby, 'CONFIG', 'SET', 'key-load-delay', '0');
      await site.settled(primary);
      assert.equal(await pid(), first);
    }),
};
