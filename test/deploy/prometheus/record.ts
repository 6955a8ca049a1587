import { setTimeout as delay } from 'node:timers/promises';
import { GroupStage } from '../../controller/commands/cli/group-stage.ts';
import { freePort } from '../../support/redis/free-port.ts';
import { until } from '../../support/redis/until.ts';
import { samplesIn, writeRecording } from './recording.ts';
import { type Scene, scenes } from './scenes.ts';

const everySeconds = 5;
const lastsSeconds = 130;
const calmSeconds = 10;

/** Only what the rules use, with the same group name in all recordings. */
const isNeeded = (series: string): boolean =>
  /^understudy_(group_condition|redis_role|replica_l|redis_memory|transitions_total|leader|last_pass)/.test(
    series,
  );

async function record(name: string, scene: Scene): Promise<void> {
  // Without programs there is no lease, so FailoverReady stays False.
  const options = scene.options ?? { spec: '  acknowledge: [{ reason: FencingMissing }]\n' };
  const stage = await GroupStage.start(options);
  try {
    await scene.prepare?.(stage);
    const place = `127.0.0.1:${await freePort()}`;
    stage.startController('--http', place, '--probe-ms', '1000');
    await until(
      `${name}: a healthy group`,
      async () =>
        (await stage.status()).conditions?.some(
          ({ type, reason }) =>
            type === 'FailoverReady' && reason === (options.unit ? 'WouldSucceed' : 'FencingMissing'),
        ),
      { timeoutMs: 30_000 },
    ).catch((cause: Error) => process.stderr.write(`${cause.message}\n${stage.log.slice(-500)}\n`));
    const series: Record<string, (number | 'NaN' | null)[]> = {};
    const begun = Date.now();
    setTimeout(
      () => void scene.happen(stage).catch((cause: Error) => process.stderr.write(`${name}: ${cause}\n`)),
      calmSeconds * 1000,
    );
    for (let read = 0; read * everySeconds < lastsSeconds; read += 1) {
      await delay(Math.max(0, begun + read * everySeconds * 1000 - Date.now()));
      const samples = samplesIn(await (await fetch(`http://${place}/metrics`)).text());
      for (const [key, value] of samples) {
        if (!isNeeded(key)) continue;
        const known = series[key] ?? Array.from({ length: read }, () => null);
        series[key] = known;
        const reported = key.startsWith('understudy_last_pass') ? Math.round(value - begun / 1000) : value;
        known[read] = Number.isNaN(reported) ? 'NaN' : reported;
      }
    }
    writeRecording(name, { everySeconds, series });
    process.stderr.write(`${name}: recorded\n`);
  } finally {
    await stage.stop();
  }
}

const [, , ...only] = process.argv;
const wanted = Object.entries(scenes).filter(([name]) => only.length === 0 || only.includes(name));
await Promise.all(wanted.map(([name, scene]) => record(name, scene)));
process.exit();
