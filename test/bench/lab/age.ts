import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { useLightBots } from '../../e2e/age/light-bots.ts';
import type { Lab } from '../../e2e/lab/lab.ts';
import { shell } from '../../e2e/lab/shell.ts';
import { groupName, nodeNames } from '../../e2e/scenarios/group-document.ts';
import { until } from '../../support/redis/until.ts';
import { type HeapFigures, heapHook } from '../heap-hook.ts';
import { machines, thirdMachine } from '../pacemaker/cluster.ts';
import { UnderstudyCluster } from '../pacemaker/understudy-cluster.ts';
import { hundredths } from '../percentile.ts';
import { inLab } from './lab-stage.ts';

interface Sample extends HeapFigures {
  readonly minute: number;
  /** One for each host in each pass. */
  readonly probes: number;
}

interface Logged {
  readonly sshLogins: number;
  readonly journalLines: number;
}

export interface AgeResult {
  readonly bench: 'age';
  readonly probeMs: number;
  readonly samples: readonly Sample[];
  /** The figures below count from the sample at this minute. */
  readonly warmUpMinutes: number;
  readonly probes: number;
  readonly bytesPerProbe: number;
  readonly dataBytesPerProbe: number;
  readonly perDay: Readonly<Record<string, Logged>>;
  readonly ok: boolean;
}

const probeMs = 100;
const intervals = 12;
/** V8 goes on compiling for thousands of passes. */
const warmUpIntervals = 3;
const mostBytesPerProbe = 10;
const heapFile = '/run/understudy-controller/heap.json';
const hookFile = '/usr/local/lib/measure-heap.cjs';

/** The packaged controller with the group that `setup` writes, at ten times the probe rate. */
export function benchAge(minutes: number, progress: (line: string) => void): Promise<AgeResult> {
  const measure = async (lab: Lab): Promise<AgeResult> => {
    progress('installing the package …');
    await install(lab);
    const service = await serviceState(lab);
    const begunAt = performance.now();
    const sampleAt = async (interval: number): Promise<Sample> => {
      await delay(Math.max(0, begunAt + (interval * minutes * 60_000) / intervals - performance.now()));
      const sample = await sampleOf(lab, hundredths((performance.now() - begunAt) / 60_000));
      progress(JSON.stringify(sample));
      return sample;
    };
    const samples: Sample[] = [];
    while (samples.length < warmUpIntervals - 1) samples.push(await sampleAt(samples.length + 1));
    const first = await sampleAt(warmUpIntervals);
    samples.push(first);
    const before = await loggedOn(lab);
    while (samples.length < intervals) samples.push(await sampleAt(samples.length + 1));
    const after = await loggedOn(lab);
    assert.equal(await serviceState(lab), service, 'the controller has restarted');
    await untilReady(lab);
    const last = samples.at(-1) ?? first;
    const probes = last.probes - first.probes;
    const bytesPerProbe = hundredths((last.liveBytes - first.liveBytes) / probes);
    const daily = (index: number, figure: keyof Logged): number =>
      Math.round(
        (((after[index]?.[figure] ?? 0) - (before[index]?.[figure] ?? 0)) * 1_440) /
          (last.minute - first.minute),
      );
    const perDay = machines.map((machine, index) => [
      machine,
      { sshLogins: daily(index, 'sshLogins'), journalLines: daily(index, 'journalLines') },
    ]);
    return {
      bench: 'age',
      probeMs,
      samples,
      warmUpMinutes: first.minute,
      probes,
      bytesPerProbe,
      dataBytesPerProbe: hundredths((last.dataBytes - first.dataBytes) / probes),
      perDay: Object.fromEntries(perDay),
      ok: bytesPerProbe < mostBytesPerProbe,
    };
  };
  return inLab(progress, measure, { name: 'age', nodes: machines.length });
}

async function install(lab: Lab): Promise<void> {
  await useLightBots(lab);
  await new UnderstudyCluster(lab).install('stock');
  await shell(lab, thirdMachine, `cat >${hookFile}; chmod 644 ${hookFile}`, heapHook(heapFile));
  const options = `UNDERSTUDY_PROBE_MS=${probeMs}\nUNDERSTUDY_HTTP=8080\nNODE_OPTIONS=--require=${hookFile}\n`;
  await shell(lab, thirdMachine, 'cat >>/etc/default/understudy; systemctl restart understudy', options);
  await untilReady(lab);
  // From here on, only the controller logs in.
  for (const machine of machines) await lab.disconnect(machine);
}

async function on(lab: Lab, machine: string, script: string): Promise<string> {
  const { code, stdout, stderr } = await lab.console(machine, ['bash', '-ec', script]);
  assert.equal(code, 0, `on ${machine}: ${script}\n${stderr}`);
  return stdout.trim();
}

const serviceState = (lab: Lab): Promise<string> =>
  on(lab, thirdMachine, 'systemctl show -P InvocationID understudy');

const metricsOf = (lab: Lab): Promise<string> =>
  on(
    lab,
    thirdMachine,
    String.raw`exec 3<>/dev/tcp/127.0.0.1/8080; printf 'GET /metrics HTTP/1.0\r\nHost: 127.0.0.1\r\n\r\n' >&3; cat <&3`,
  );

async function untilReady(lab: Lab): Promise<void> {
  const isReady = async (): Promise<boolean> => {
    const text = await metricsOf(lab).catch(() => '');
    return ['Ready', 'FailoverReady'].every((type) =>
      new RegExp(`^understudy_group_condition\\{.*"${type}".* 1$`, 'm').test(text),
    );
  };
  await until(`${groupName} is ready`, isReady, { timeoutMs: 180_000, everyMs: 1_000 });
}

async function sampleOf(lab: Lab, minute: number): Promise<Sample> {
  const passes = Number(/^understudy_passes_total (\d+)/m.exec(await metricsOf(lab))?.[1]);
  const script = `rm -f ${heapFile}; systemctl kill --signal=USR2 --kill-whom=main understudy
    timeout 60 sh -c 'until [ -s ${heapFile} ]; do sleep 0.2; done'; cat ${heapFile}`;
  return { minute, probes: passes * nodeNames.length, ...JSON.parse(await on(lab, thirdMachine, script)) };
}

function loggedOn(lab: Lab): Promise<Logged[]> {
  const count = async (machine: string): Promise<Logged> => {
    const lines = (await on(lab, machine, 'journalctl -q -o cat')).split('\n');
    return {
      sshLogins: lines.filter((line) => line.startsWith('Accepted ')).length,
      journalLines: lines.length,
    };
  };
  return Promise.all(machines.map(count));
}
