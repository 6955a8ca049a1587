import type { CopyOrder } from '../../../controller/ports/host.ts';
import type { Data } from './history.ts';

/** The preserved snapshots of all nodes. */
export class Snapshots {
  /** Including those that their nodes have deleted. */
  readonly everMade: Data[] = [];
  /** Newest first. */
  readonly #byNode = new Map<string, readonly { readonly data: Data; readonly order: CopyOrder }[]>();

  get onDisk(): Data[] {
    return [...this.#byNode.values()].flat().map(({ data }) => data);
  }

  /** Returns the snapshots that the node deletes. Like a real host, it goes by the command and not by their content. */
  add(node: string, data: Data, order: CopyOrder): Data[] {
    this.everMade.push(data);
    const older = this.#byNode.get(node) ?? [];
    const others = older.filter(
      (old) => old.order.replicationId !== order.replicationId || old.order.offset > order.offset,
    );
    const kept = [{ data, order }, ...others].slice(0, order.keep);
    this.#byNode.set(node, kept);
    return older.filter((old) => !kept.includes(old)).map((old) => old.data);
  }
}
