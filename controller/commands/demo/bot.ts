import { existsSync, readFileSync } from 'node:fs';
import { BotRecord, type BotSettings, heartbeatOf } from './bot-record.ts';

const tickMs = 10;
/** Number of ticks between checks that the bot's log file still exists. */
const ticksBetweenChecks = 100;

/** A stand-in for a trading bot: it works every 10 ms, writes to the primary, and must never run twice. */
async function run(settingsFile: string): Promise<void> {
  const settings = JSON.parse(readFileSync(settingsFile, 'utf8')) as BotSettings;
  // Load everything first. Reading UNDERSTUDY_GATE then blocks until this node is primary.
  const { DEFAULT_BACKOFF_MS, EndpointClient } = await import('./traffic/endpoint-client.ts');
  readFileSync(process.env.UNDERSTUDY_GATE ?? '/dev/null');
  const record = new BotRecord(settings.records, settings.bot, settings.node);
  process.on('SIGTERM', () => {
    if (settings.deafFile !== undefined && existsSync(settings.deafFile)) return;
    record.note('end');
    process.exit(0);
  });
  const client = new EndpointClient({
    endpoints: settings.endpoints,
    password: readFileSync(settings.passwordFile, 'utf8').trim(),
    backoffMs: DEFAULT_BACKOFF_MS,
    connectTimeoutMs: 1_000,
    commandTimeoutMs: 1_000,
  });
  let ticks = 0;
  let writing = false;
  const write = async () => {
    writing = true;
    const server = settings.endpoints.find((one) => one === client.endpoint)?.name ?? '';
    const outcome = await client.set(...heartbeatOf(settings.bot));
    if (outcome.kind === 'acked') record.note('ack', server);
    writing = false;
  };
  const tick = () => {
    record.note('tick');
    ticks += 1;
    // If the folder was deleted, the demo is over. Exit, so that no bot is left behind.
    if (ticks % ticksBetweenChecks === 0 && !existsSync(record.file)) process.exit(0);
    if (!writing) void write();
  };
  tick();
  setInterval(tick, tickMs);
}

const [, , settingsFile] = process.argv;
if (settingsFile === undefined) throw new Error('usage: bot.ts SETTINGS.json');
await run(settingsFile);
