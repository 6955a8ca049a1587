import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse, stringify } from 'yaml';
import { readRecording, recordingNames } from './recording.ts';
import { scenes } from './scenes.ts';

const root = join(import.meta.dirname, '../../..');
const rules = join(root, 'deploy/prometheus/understudy.rules.yml');
const promtool = join(root, '.cache/debian/usr/bin/promtool');

interface Rule {
  readonly alert: string;
  readonly annotations: Readonly<Record<string, string>>;
}
const { groups } = parse(readFileSync(rules, 'utf8')) as { groups: { rules: Rule[] }[] };
const alerts = groups.flatMap((group) => group.rules);

/** What was recorded goes on for so long (min): long enough for every "for". */
const goesOnMinutes = 12;

/** The recorded samples in promtool's own notation, and then the last ones again and again. */
function inputSeries(
  name: string,
  ends: 'goesOn' | 'stops',
): { interval: string; series: object[]; minutes: number } {
  const { everySeconds, series } = readRecording(name);
  const count = Math.max(...Object.values(series).map((values) => values.length));
  const times = (goesOnMinutes * 60) / everySeconds;
  const all = Object.entries(series).map(([key, values]) => {
    const last = values.at(-1) ?? '_';
    const step = key.startsWith('understudy_last_pass') ? everySeconds : 0;
    const isBare = last === '_' || last === 'NaN';
    const rest = isBare
      ? Array.from({ length: times }, () => last).join(' ')
      : `${Number(last) + step}+${step}x${times}`;
    const reported = [...values.map((value) => value ?? '_'), ends === 'goesOn' ? rest : `stale _x${times}`];
    return { series: key, values: reported.join(' ') };
  });
  return {
    interval: `${everySeconds}s`,
    series: all,
    minutes: (count * everySeconds) / 60 + goesOnMinutes - 1,
  };
}

/** Has Prometheus's own test runner say which alerts fire at each minute; throws with what it found instead. */
function assertFiring(
  name: string,
  fires: (minute: number) => readonly string[] | undefined,
  ends: 'goesOn' | 'stops',
): void {
  assertAlerts(name, inputSeries(name, ends), fires);
}

function assertAlerts(
  name: string,
  { interval, series, minutes }: ReturnType<typeof inputSeries>,
  fires: (minute: number) => readonly string[] | undefined,
): void {
  const asked = Array.from({ length: Math.floor(minutes) + 1 }, (_, minute) => ({
    minute,
    names: fires(minute),
  }));
  const document = {
    rule_files: [rules],
    evaluation_interval: interval,
    tests: [
      {
        name,
        interval,
        input_series: series,
        promql_expr_test: asked.flatMap(({ minute, names }) =>
          names === undefined
            ? []
            : {
                expr: 'count by (alertname) (ALERTS{alertstate="firing"}) > bool 0',
                eval_time: `${minute}m`,
                exp_samples: names.map((alert) => ({ labels: `{alertname="${alert}"}`, value: 1 })),
              },
        ),
      },
    ],
  };
  const folder = mkdtempSync(join(tmpdir(), 'understudy-rules-'));
  try {
    writeFileSync(join(folder, 'test.yml'), stringify(document));
    execFileSync(promtool, ['test', 'rules', join(folder, 'test.yml')], { stdio: 'pipe' });
  } catch (cause) {
    const { stdout, stderr } = cause as { stdout: Buffer; stderr: Buffer };
    assert.fail(`${name}:\n${stdout.toString()}${stderr.toString()}`.slice(0, 3_000));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

test('the rules are valid, and each links to its part of docs/monitoring.md', () => {
  execFileSync(promtool, ['check', 'rules', rules], { stdio: 'pipe' });
  const page = readFileSync(join(root, 'docs/monitoring.md'), 'utf8').toLowerCase();
  for (const { alert, annotations } of alerts) {
    assert.ok(annotations.summary && annotations.description, alert);
    assert.ok(annotations.runbook_url?.endsWith(`/docs/monitoring.md#${alert.toLowerCase()}`), alert);
    assert.ok(page.includes(`\n### ${alert.toLowerCase()}\n`), `docs/monitoring.md has no part ${alert}`);
  }
});

for (const [name, { alerts: expected }] of Object.entries(scenes))
  test(`${name}: ${expected.length === 0 ? 'no alert fires, at any minute' : expected.join(', ')}`, () => {
    const end = Math.floor(inputSeries(name, 'goesOn').minutes);
    // Each alert waits for its own time: only the last minute has all. Where there is none, no minute may have one.
    assertFiring(
      name,
      (minute) => (expected.length === 0 || minute === end ? expected : undefined),
      'goesOn',
    );
  });

test('a drill or a backup that failed is told after a while', () => {
  const of = (condition: string, value: number) => ({
    series: `understudy_group_condition{group="quantshift",condition="${condition}"}`,
    values: `${value}x60`,
  });
  const leader = { series: 'understudy_leader', values: '1x60' };
  for (const [drills, backups, fired] of [
    [0, 1, ['UnderstudyUntried']],
    [1, 0, ['UnderstudyUntried']],
    [1, 1, []],
  ] as const) {
    const series = [of('DrillsPass', drills), of('BackupsGood', backups), leader];
    assertAlerts('untried', { interval: '30s', series, minutes: 20 }, (minute) =>
      minute === 20 ? fired : undefined,
    );
  }
});

test('no failover alert fires once every obstacle is acknowledged', () => {
  const labels = 'group="quantshift",condition="FailoverReady"';
  for (const flags of [[true], [true, false]]) {
    const series = [
      { series: 'understudy_leader', values: '1x60' },
      { series: `understudy_group_condition{${labels}}`, values: '0x60' },
      ...flags.map((flag) => ({
        series: `understudy_finding{${labels},acknowledged="${flag}"}`,
        values: '1x60',
      })),
    ];
    const fired = flags.includes(false) ? ['UnderstudyNoFailoverPossible'] : [];
    assertAlerts('acknowledged', { interval: '30s', series, minutes: 10 }, (minute) =>
      minute === 10 ? fired : undefined,
    );
  }
});

test('when the controller is gone, that fires, and what it said last does not go on', () => {
  const end = Math.floor(inputSeries('planned-switchovers', 'stops').minutes);
  assertFiring(
    'planned-switchovers',
    (minute) => (minute === end ? ['UnderstudyControllerGone'] : undefined),
    'stops',
  );
});

test('a shard without a leader fires although another shard has one', () => {
  const leader = (namespace: string, values: string) => ({
    series: `understudy_leader{namespace="${namespace}"}`,
    values,
  });
  for (const [red, blue, fired] of [
    ['1x60', '1x60', []],
    ['1x60', '1x4 0x55', ['UnderstudyShardGone']],
    ['1x60', '1x4 stale', ['UnderstudyShardGone']],
    ['1x4 stale', '1x4 stale', ['UnderstudyControllerGone']],
  ] as const) {
    const series = [leader('red', red), leader('blue', blue)];
    assertAlerts('shards', { interval: '30s', series, minutes: 20 }, (minute) =>
      minute === 20 ? fired : undefined,
    );
  }
});

test('every alert was seen to fire, and every recording is one of a scene', () => {
  const others = [
    'UnderstudyControllerGone',
    'UnderstudyShardGone',
    'UnderstudyControllerStuck',
    'UnderstudyUntried',
  ];
  const seen = new Set([...Object.values(scenes).flatMap((scene) => scene.alerts), ...others]);
  assert.deepEqual([...seen].sort(), alerts.map(({ alert }) => alert).sort());
  assert.deepEqual(recordingNames(), Object.keys(scenes).sort());
});
