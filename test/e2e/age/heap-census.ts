interface HeapSnapshot {
  readonly snapshot: {
    readonly meta: {
      readonly node_fields: readonly string[];
      readonly node_types: readonly [readonly string[]];
      readonly edge_fields: readonly string[];
      readonly edge_types: readonly [readonly string[]];
    };
  };
  readonly nodes: readonly number[];
  readonly edges: readonly number[];
  readonly strings: readonly string[];
}

export type Counts = ReadonlyMap<string, number>;

/** V8 makes these whenever it compiles, and with them the constants and templates that they hold. */
const compilerTypes: readonly string[] = ['code', 'object shape'];

/** This field of status has a limit of its own, which takes more rounds to reach than a test plays. */
const timeline = 'events';

/**
 * `DecisionLog` keeps up to this many passes of a group. Races fill it at no fixed pace, and a pass has some hundred
 * objects, so it could both fake a leak and hide one. A longer log counts in full, and the latest pass always does.
 */
const maxKeptDecisions = 40;

function labelOf(type: string, name: string): string | undefined {
  if (type === 'object') return name.replace(/^(system \/ Context).*/, '$1');
  if (type === 'closure') return `function ${name}`.trimEnd();
  return type.endsWith('string') ? 'string' : undefined;
}

/** An object keeps its ID from one snapshot to the next, and newer objects get higher ones. */
export function lastIdIn(text: string): number {
  const { snapshot, nodes } = JSON.parse(text) as HeapSnapshot;
  const fields = snapshot.meta.node_fields;
  let last = 0;
  for (let at = fields.indexOf('id'); at < nodes.length; at += fields.length) {
    const id = nodes[at] ?? 0;
    // Even IDs belong to native objects, which are numbered apart.
    if (id % 2 === 1) last = Math.max(last, id);
  }
  return last;
}

/** The objects that the program holds in a heap snapshot, by constructor. */
export function censusOf(text: string, lastId = Number.POSITIVE_INFINITY): Counts {
  const { snapshot, nodes, edges, strings } = JSON.parse(text) as HeapSnapshot;
  const { node_fields: fields, node_types, edge_fields: edgeFields, edge_types } = snapshot.meta;
  const reader =
    (values: readonly number[], names: readonly string[], field: string) =>
    (at: number): number =>
      values[at + names.indexOf(field)] ?? 0;
  const typeOf = reader(nodes, fields, 'type');
  const idOf = reader(nodes, fields, 'id');
  const nameOf = reader(nodes, fields, 'name');
  const edgeCountOf = reader(nodes, fields, 'edge_count');
  const edgeTypeOf = reader(edges, edgeFields, 'type');
  const targetOf = reader(edges, edgeFields, 'to_node');
  const edgeNameOf = reader(edges, edgeFields, 'name_or_index');
  const isOfType = (edge: number, type: string): boolean => edge_types[0][edgeTypeOf(edge)] === type;

  const firstEdges = new Uint32Array(nodes.length);
  for (let node = 0, edge = 0; node < nodes.length; node += fields.length) {
    firstEdges[node] = edge;
    edge += edgeCountOf(node) * edgeFields.length;
  }

  const edgesOf = (node: number, type: string): number[] =>
    Array.from(
      { length: edgeCountOf(node) },
      (_, index) => (firstEdges[node] ?? 0) + index * edgeFields.length,
    ).filter((edge) => isOfType(edge, type));

  // By node, since V8's own storage of the properties also leads there.
  const bounded = new Set<number>();
  for (let node = 0; node < nodes.length; node += fields.length) {
    const properties = edgesOf(node, 'property');
    const named = (name: string) =>
      properties.filter((edge) => strings[edgeNameOf(edge)] === name).map(targetOf);
    for (const events of named(timeline)) bounded.add(events);
    for (const log of named('latest').length > 0 ? named('kept') : [])
      if (strings[nameOf(log)] === 'Array' && edgesOf(log, 'element').length <= maxKeptDecisions)
        bounded.add(log);
  }

  const counts = new Map<string, number>();
  const reached = new Set([0]);
  for (const node of reached) {
    const type = node_types[0][typeOf(node)] ?? '';
    const name = strings[nameOf(node)] ?? '';
    if (compilerTypes.includes(type) || name === '(Internalized strings)') continue;
    const label = labelOf(type, name);
    if (label !== undefined && idOf(node) <= lastId) counts.set(label, (counts.get(label) ?? 0) + 1);
    for (let index = 0; index < edgeCountOf(node); index += 1) {
      const edge = (firstEdges[node] ?? 0) + index * edgeFields.length;
      if (!isOfType(edge, 'weak') && !bounded.has(targetOf(edge))) reached.add(targetOf(edge));
    }
  }
  return counts;
}
