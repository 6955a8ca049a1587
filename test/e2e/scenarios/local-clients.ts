/** Clients of a host's own Redis that are not part of the group, so neither a partition nor the watchdog stops them. */
import assert from 'node:assert/strict';
import { until } from '../../support/redis/until.ts';
import { type BotRecord, monotonicMs, readBotRecords } from '../lab/bot-log.ts';
import { nodeNames } from './group-document.ts';
import { type Stage, twoProbesMs } from './stage.ts';

type Hosts = Pick<Stage, 'lab' | 'on'>;

const node = '/opt/node/bin/node';
const stop = (unit: string): string => `! systemctl -q is-active ${unit} || systemctl stop ${unit}`;

/** For `spec.acknowledge`: what a writer on every host rightly causes. */
export const localWriterWarnings = [{ reason: 'ProgramNotListed' }, { reason: 'StandbyGetsWrites' }];

/** What the writers have recorded since they were last started. */
export const writerRecords = ({ lab }: Hosts, hosts: readonly string[] = nodeNames): BotRecord[] =>
  readBotRecords(lab, hosts, ['writer']);

const eventsOn = (stage: Hosts, host: string) => writerRecords(stage, [host]).flatMap(({ events }) => events);

/** Starts a bot afresh, and waits for its first reply. It keeps its connection after an error, and repeats no write. */
export async function startWriter(stage: Hosts, host: string): Promise<void> {
  await stage.on(
    host,
    `${stop('writer')}; : >/var/lib/quantshift/writer.log
    systemd-run -q --collect -u writer ${node} /opt/quantshift/bot.mjs writer`,
  );
  const hasReply = async () =>
    eventsOn(stage, host).some(({ kind, detail }) => kind === 'acked' || detail === 'READONLY');
  await until(`the writer on ${host} has a reply`, hasReply, { everyMs: 100 });
}

export async function writerWrites(stage: Hosts, host: string): Promise<void> {
  const sinceMs = monotonicMs();
  const hasWritten = async () =>
    eventsOn(stage, host).some(({ kind, atMs }) => kind === 'acked' && atMs > sinceMs);
  await until(`${host} accepts a write`, hasWritten, { everyMs: 250 });
}

/** Fails if the writer has had an error reply or lost its connection. */
export function assertServed(stage: Hosts, host: string, untilMs: number = monotonicMs()): void {
  const errors = eventsOn(stage, host)
    .filter(({ kind, atMs }) => (kind === 'refused' || kind === 'lost') && atMs < untilMs)
    .map(({ kind, detail }) => (kind === 'lost' ? 'no reply' : detail));
  assert.ok(
    errors.length === 0,
    `${errors.length} writes failed on ${host}: ${[...new Set(errors)].join(', ')}`,
  );
}

export async function isFull({ lab }: Stage, host: string): Promise<boolean> {
  return /max number of clients/.test(await lab.redis(host, 'PING').catch(String));
}

/** Leaks connections up to the default maxclients, and gives the controller time to see that. */
export async function startLeak(stage: Stage, host: string): Promise<void> {
  const leak = `${node} /opt/understudy/test/e2e/lab/leak.ts`;
  await stage.on(host, `systemd-run -q --collect -u leak -p LimitNOFILE=16384 ${leak}`);
  await until(`Redis on ${host} is at maxclients`, () => isFull(stage, host), { everyMs: 250 });
  await stage.nothingMoves(twoProbesMs);
}

export async function stopLeak(stage: Stage, host: string): Promise<void> {
  await stage.on(host, stop('leak'));
}
