import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '../../../support/redis/until.ts';
import { type BotRecord, monotonicMs, parseBotEvents } from '../../lab/bot-log.ts';
import type { Lab } from '../../lab/lab.ts';
import { shell } from '../../lab/shell.ts';
import { nodeNames, spare } from '../group-document.ts';
import { databaseUrl } from './services.ts';
import type { Timings } from './timings.ts';

export const botNames = ['crypto', 'equity', 'kraken'] as const;
export const botUnits: string = botNames.map((name) => `quantshift-${name}`).join(' ');

const installation = ({ load, heartbeat, watchdog }: Timings): string => `cd /opt/quantshift
echo 1 >version
touch library
cat >.env <<END
REDIS_PASSWORD=$(cat /etc/quantshift/redis-password)
DATABASE_URL=${databaseUrl}
LOAD_SECONDS=${load}
HEARTBEAT_SECONDS=${heartbeat}
NODE_COMPILE_CACHE=/var/cache/quantshift
END
for name in ${botNames.join(' ')}; do
cat >/etc/systemd/system/quantshift-$name.service <<END
[Unit]
After=redis-server.service
[Service]
EnvironmentFile=/opt/quantshift/.env
ExecStart=/opt/node/bin/node /opt/understudy/test/e2e/scenarios/shipped/bot.ts $name
Restart=always
RestartSec=10
WatchdogSec=${watchdog}
LimitCORE=0
[Install]
WantedBy=multi-user.target
END
cat >/etc/systemd/system/quantshift-$name-check.service <<END
[Service]
Type=oneshot
ExecStart=/bin/cat /opt/quantshift/library
END
done
systemctl enable ${botUnits}`;

/** The bots of bot.ts on both nodes, as their own logs and the kernel show them. */
export class Bots {
  readonly #lab: Lab;
  readonly #logs = new Map<string, Pick<BotRecord, 'events'> & { readonly bytes: number }>();

  constructor(lab: Lab) {
    this.#lab = lab;
  }

  /** Enabled at boot on both nodes, and running on ct100. */
  async install(timings: Timings): Promise<void> {
    await Promise.all(nodeNames.map((node) => this.installOn(node, timings)));
    await shell(this.#lab, 'ct100', `systemctl start ${botUnits}`);
    await this.untilWriting('ct100');
  }

  async installOn(node: string, timings: Timings): Promise<void> {
    await shell(this.#lab, node, installation(timings));
  }

  records(): BotRecord[] {
    const nodes = this.#lab.isInstalled(spare) ? [...nodeNames, spare] : nodeNames;
    return nodes.flatMap((node) => botNames.map((bot) => ({ bot, node, events: this.#events(node, bot) })));
  }

  /** Call it before the node's disk is replaced, or its records go with it. */
  keepRecordsOf(node: string): void {
    for (const bot of botNames)
      this.#logs.set(this.#logOf(node, bot), { events: this.#events(node, bot), bytes: 0 });
  }

  /** Waits for a new acknowledged write of every bot. */
  async untilWriting(node: string): Promise<void> {
    const now = monotonicMs();
    const hasWritten = (bot: string) =>
      (this.#events(node, bot).findLast(({ kind }) => kind === 'acked')?.atMs ?? 0) > now;
    await until(`the bots write on ${node}`, async () => botNames.every(hasWritten), {
      timeoutMs: 120_000,
      everyMs: 250,
    });
  }

  /** Restarts the bots on the primary once their gates are watched, as status advises. */
  async proveGates(node: string): Promise<void> {
    const script = `for unit in ${botUnits}; do test -L /run/understudy-gates/*/$unit.service || exit 1; done`;
    await until(
      `the gates are watched on ${node}`,
      async () => (await this.#lab.ssh(node, script)).code === 0,
      {
        timeoutMs: 120_000,
        everyMs: 500,
      },
    );
    await shell(this.#lab, node, `systemctl restart ${botUnits}`);
  }

  async untilWaiting(node: string): Promise<void> {
    const script = `for pid in $(systemctl show -P MainPID ${botUnits} || echo 0); do grep -q wait_for_partner /proc/$pid/wchan || exit 1; done`;
    await until(`the bots wait on ${node}`, async () => (await this.#lab.ssh(node, script)).code === 0, {
      timeoutMs: 120_000,
      everyMs: 500,
    });
  }

  #logOf(node: string, bot: string): string {
    return join(this.#lab.disk(node), 'var/lib/quantshift', `${bot}.log`);
  }

  #events(node: string, bot: string): BotRecord['events'] {
    const file = this.#logOf(node, bot);
    const known = this.#logs.get(file) ?? { events: [], bytes: 0 };
    if (!existsSync(file) || statSync(file).size === known.bytes) return known.events;
    const content = readFileSync(file);
    const bytes = content.lastIndexOf('\n') + 1;
    const events = known.events.concat(parseBotEvents(content.toString('utf8', known.bytes, bytes)));
    this.#logs.set(file, { events, bytes });
    return events;
  }
}
