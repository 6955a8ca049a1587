import type { Data } from './history.ts';

/** A node keeps one snapshot for each of this many replication IDs (docs/reference/limits.md). */
const keptPerNode = 3;

/** The preserved snapshots of all nodes. */
export class Snapshots {
  /** Including those that their nodes have deleted. */
  readonly everMade: Data[] = [];
  readonly #byNode = new Map<string, Data[]>();

  get onDisk(): Data[] {
    return [...this.#byNode.values()].flat();
  }

  /** Returns the snapshot that the node deletes to make room, if any. */
  add(node: string, data: Data): Data | undefined {
    this.everMade.push(data);
    const older = this.#byNode.get(node) ?? [];
    const own = [
      ...older.filter(({ segment, offset }) => segment !== data.segment || offset > data.offset),
      data,
    ];
    this.#byNode.set(node, own);
    return own.length > keptPerNode ? own.shift() : undefined;
  }
}
