import { mock } from 'node:test';
import { Registry } from 'prom-client';
import { importFrom } from './source-tree.ts';

export interface Metric {
  readonly name: string;
  readonly help: string;
  readonly type: string;
  readonly labelNames: readonly string[];
  readonly buckets?: readonly number[];
}

/** Every metric as it is registered: a scrape would omit the labels of metrics that have no samples yet. */
export async function metricsOf(root: string): Promise<Metric[]> {
  const { Metrics } = await importFrom<{ Metrics: new () => unknown }>(
    root,
    'controller/serve/telemetry/metrics.ts',
  );
  const register = mock.method(Registry.prototype, 'registerMetric');
  try {
    new Metrics();
    return register.mock.calls.map((call) => call.arguments[0] as unknown as Metric);
  } finally {
    register.mock.restore();
  }
}
