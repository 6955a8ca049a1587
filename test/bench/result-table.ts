import Table from 'cli-table3';

/** A bench's result as a person reads it: a row per contender, with the median and the worst of the runs. */
export function resultTable(result: { contenders: Readonly<Record<string, object>> }): string {
  const rows = Object.entries(result.contenders);
  const columns = [...new Set(rows.flatMap(([, summary]) => Object.keys(summary)))];
  const table = new Table({ head: ['contender', ...columns], style: { head: [], border: [] } });
  for (const [name, summary] of rows) {
    const cells = new Map<string, unknown>(Object.entries(summary));
    table.push([name, ...columns.map((column) => cell(cells.get(column)))]);
  }
  return table.toString();
}

function cell(value: unknown): string {
  if (typeof value === 'object' && value !== null && 'p50' in value && 'worst' in value) {
    return `median ${value.p50}\nworst ${value.worst}`;
  }
  return typeof value === 'number' ? value.toLocaleString('en') : String(value ?? '');
}
