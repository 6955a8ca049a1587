import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { z } from 'zod';
import { GroupStage } from '../../controller/commands/cli/group-stage.ts';
import { freePort } from '../../support/redis/free-port.ts';
import { isReady } from '../../support/redis/redis-stage.ts';
import { until } from '../../support/redis/until.ts';
import { PrometheusServer } from './prometheus-server.ts';

const file = join(import.meta.dirname, '../../../deploy/grafana/understudy.json');

const datasource = z.strictObject({
  type: z.literal('prometheus'),
  uid: z.string().regex(/^\$\{datasource\}$/),
});
const target = z.strictObject({
  refId: z.string().regex(/^[A-Z]$/),
  datasource,
  expr: z.string().min(1),
  legendFormat: z.string(),
  instant: z.boolean().optional(),
});

/** As far as the dashboard uses it: docs/sources/developers/kinds/core/dashboard/schema-reference.md of grafana/grafana. */
const dashboardSchema = z.strictObject({
  title: z.string(),
  uid: z.string().min(8).max(40),
  description: z.string(),
  tags: z.array(z.string()),
  timezone: z.enum(['browser', 'utc', '']),
  editable: z.boolean(),
  graphTooltip: z.literal([0, 1, 2]),
  schemaVersion: z.int().min(36),
  refresh: z.string(),
  time: z.strictObject({ from: z.string(), to: z.string() }),
  templating: z.strictObject({
    list: z.array(z.looseObject({ type: z.enum(['query', 'datasource']), name: z.string() })),
  }),
  annotations: z.strictObject({
    list: z.array(
      z.looseObject({ name: z.string(), enable: z.boolean(), iconColor: z.string(), expr: z.string() }),
    ),
  }),
  links: z.array(z.unknown()),
  panels: z.array(
    z.strictObject({
      id: z.int().min(1),
      type: z.enum(['stat', 'timeseries', 'state-timeline']),
      title: z.string().min(1),
      description: z.string().min(1),
      gridPos: z.strictObject({
        x: z.int().min(0).max(23),
        y: z.int().min(0),
        w: z.int().min(1).max(24),
        h: z.int().min(1),
      }),
      datasource,
      targets: z.array(target).min(1),
      fieldConfig: z.strictObject({ defaults: z.looseObject({}), overrides: z.array(z.unknown()) }),
      options: z.looseObject({}),
    }),
  ),
});

const dashboard = dashboardSchema.parse(JSON.parse(readFileSync(file, 'utf8')));

/** What Grafana puts in place of its variables. */
const filled = (expression: string): string =>
  expression.replaceAll('$group', '.*').replaceAll('$__rate_interval', '10s');

test('every panel has a place of its own', () => {
  const taken = new Set<string>();
  for (const { title, gridPos } of dashboard.panels)
    for (let x = gridPos.x; x < gridPos.x + gridPos.w; x += 1)
      for (let y = gridPos.y; y < gridPos.y + gridPos.h; y += 1) {
        assert.ok(x < 24 && !taken.has(`${x} ${y}`), title);
        taken.add(`${x} ${y}`);
      }
});

test('no panel is without data, as Prometheus reads it from a real controller', async (t) => {
  const stage = await GroupStage.start({
    unit: true,
    unitLines: '      heartbeat: { redis: { key: alive } }\n',
  });
  t.after(() => stage.stop());
  await (await stage.pair.primary.admin()).set('alive', Date.now());
  for (const server of [stage.pair.primary, stage.pair.replica])
    await (await server.admin()).config('SET', 'maxmemory', '100mb');
  const place = `127.0.0.1:${await freePort()}`;
  stage.startController('--http', place);
  const prometheus = await PrometheusServer.start(place);
  t.after(() => prometheus.stop());
  await stage.untilStatus('a healthy group', isReady);
  assert.equal((await stage.command('switchover', 'b')).code, 0);
  for (const { title, targets } of dashboard.panels)
    for (const { expr } of targets)
      await until(`${title}: ${expr}`, async () => (await prometheus.query(filled(expr))).length > 0, {
        timeoutMs: 20_000,
        everyMs: 200,
      });
  for (const { expr } of dashboard.annotations.list) await prometheus.query(filled(expr));
});
