import { setTimeout as delay } from 'node:timers/promises';
import { inspect } from 'node:util';
import { Command } from 'commander';
import { until } from '../../../support/redis/until.ts';
import { NotifyStage } from './notify-stage.ts';

interface Flags {
  readonly awaySeconds: string;
  readonly json?: boolean;
}

const report = (line: string): void => void process.stderr.write(`${line}\n`);

/** Every way in which a message may be sent to nobody, or twice. */
async function play(stage: NotifyStage, awayMs: number): Promise<void> {
  report('a switchover, while every service works');
  await stage.group.runController();
  await stage.move();
  await stage.delivered();
  for (const status of [429, 500] as const) {
    report(`a switchover, while every service answers ${status}`);
    await stage.all(status);
    await stage.move();
    await delay(4_000);
    await stage.all('well');
    await stage.delivered();
  }
  report(`three switchovers, while every service is away, for ${awayMs / 1000} s`);
  await stage.all('away');
  for (let count = 0; count < 3; count += 1) {
    await stage.move();
    await delay(awayMs / 3);
  }
  await stage.back();
  await stage.delivered();
  for (const service of stage.services) {
    report(`${service.name} has a message, and the controller is killed before it can note that`);
    await killedByMessage(stage, service);
  }
  for (let count = 0; count < 5; count += 1) {
    report('another controller takes over while a message is on its way');
    await takenOver(stage, count * 40);
  }
}

async function killedByMessage(stage: NotifyStage, service: NotifyStage['services'][number]): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  service.onTaken = async () => {
    service.onTaken = async () => undefined;
    stage.group.signalController('SIGKILL');
    resolve();
  };
  // Its command may end without an answer: the controller dies on the way.
  const moved = stage.move().catch(() => undefined);
  await promise;
  stage.group.startController();
  await moved;
  await stage.delivered();
}

/** A service holds its answer back, so the message stays on record until the controller is killed. */
async function takenOver(stage: NotifyStage, afterMs: number): Promise<void> {
  const [service] = stage.services;
  if (service === undefined) throw new Error('there is no service');
  const [arrival, answer] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  let isTaken = false;
  service.onTaken = () => {
    isTaken = true;
    arrival.resolve();
    return answer.promise;
  };
  // A busy node may refuse it at first; after that, its command may end without an answer.
  const asked = () =>
    stage.move().then(
      () => true,
      () => isTaken,
    );
  const moved = until('a switchover that is carried out', asked, { everyMs: 100 });
  await Promise.race([arrival.promise, moved.then(() => arrival.promise)]);
  await delay(afterMs);
  stage.group.signalController('SIGKILL');
  service.onTaken = async () => undefined;
  answer.resolve();
  stage.group.startController();
  await moved;
  await stage.delivered();
}

async function main({ awaySeconds, json }: Flags): Promise<number> {
  const stage = await NotifyStage.start();
  try {
    await play(stage, Number(awaySeconds) * 1000);
    const sinks = await stage.results();
    const ok = stage.faults.length === 0 && sinks.every(({ lost, inOrder }) => lost === 0 && inOrder);
    stage.faults.forEach(report);
    process.stdout.write(
      `${json === true ? JSON.stringify({ ok, sinks }) : inspect({ ok, sinks }, false, null)}\n`,
    );
    return ok ? 0 : 1;
  } finally {
    await stage.stop();
  }
}

const flags = new Command('test:notify')
  .description('a sink of every kind, while services fail and controllers are killed')
  .option('--away-seconds <number>', 'how long every service is away', '300')
  .option('--json', 'one JSON document as the last line')
  .parse()
  .opts<Flags>();
try {
  process.exitCode = await main(flags);
} catch (error) {
  report(inspect(error));
  if (flags.json === true) process.stdout.write(`${JSON.stringify({ ok: false, sinks: [] })}\n`);
  process.exitCode = 1;
}
process.exit();
