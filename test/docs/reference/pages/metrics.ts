import { assertComplete } from '../complete.ts';
import { type Metric, metricsOf } from '../extract/metrics.ts';
import { code, page, sentence, table } from '../markdown.ts';

const labels: Readonly<Record<string, string>> = {
  group: 'The name of the group; in Kubernetes, `namespace/name`.',
  node: 'A name from `spec.nodes`.',
  unit: 'A name from `spec.units`.',
  sink: 'The name of an entry in `spec.notify`.',
  role: '`primary` or `replica`.',
  kind: '`Switchover`, `Failover`, `Failback` or `Adoption`.',
  condition: 'A [condition](conditions.md).',
  reason: 'A [reason](conditions.md), such as `SecretUnavailable`.',
  subject: 'What a [finding](../monitoring.md#findings) is about.',
  severity: '`critical`, `warning` or `info`.',
  acknowledged: '`true` if `spec.acknowledge` covers the finding, otherwise `false`.',
  action: 'The `kind` of an action in `understudy plan --json`.',
  outcome: '`done`, `refused` or `unknown`.',
  method: 'The method of a Kubernetes API request.',
  resource: 'A Kubernetes resource.',
  code: 'The result of a Kubernetes API request, normally its HTTP status.',
};

export async function metricsPage(root: string): Promise<string> {
  const metrics = (await metricsOf(root)).toSorted((a, b) => (a.name < b.name ? -1 : 1));
  assertComplete(
    'test/docs/reference/pages/metrics.ts',
    metrics.flatMap(({ labelNames }) => labelNames),
    Object.keys(labels),
  );
  return page(
    'Metrics',
    '`understudy run --http HOST:PORT` serves these at `/metrics` in the Prometheus text format. Only the active controller exports the series with a `group` label. [Monitoring](../monitoring.md) covers the alert rules and the dashboard.',
    table(['Metric', 'Type', 'Labels', 'Description'], metrics.map(row)),
    '## Labels',
    table(
      ['Label', 'Value'],
      Object.entries(labels).map(([name, value]) => [code(name), value]),
    ),
  );
}

function row({ name, type, labelNames, help, buckets }: Metric): string[] {
  const bounds = buckets === undefined ? '' : ` Buckets: ${buckets.join(', ')}.`;
  return [code(name), type, labelNames.map(code).join(', '), sentence(help) + bounds];
}
