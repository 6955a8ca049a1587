import { commonEnd, type Data, type Segment } from '../../support/node/history.ts';
import { type Bench, writingMs } from './bench.ts';

/** The writes of one replication ID, after the offset `from` and up to `to`. */
interface Range {
  readonly segment: Segment;
  readonly from: number;
  readonly to: number;
}

/** The rule `kept`: every acknowledged write is on the primary, unless an answer gave it up. A snapshot does not count. */
export class KeptWrites {
  readonly #bench: Bench;
  readonly #givenUp: Range[] = [];

  constructor(bench: Bench) {
    this.#bench = bench;
  }

  /** `accept-data-of` gives up what the node lacks now, and no later write. */
  answering(node: string): void {
    this.#givenUp.push(...this.#missingFrom(this.#bench.stage.server(node).data));
  }

  areAllOn(node: string): boolean {
    const missing = this.#missingFrom(this.#bench.stage.server(node).data);
    return this.#writtenIn(this.#givenUp.reduce(without, missing)) === 0;
  }

  /** To be called when the group has come to rest. */
  check(): void {
    const { stage, store, tally, accuse } = this.#bench;
    const primary = stage.server(store.status.currentPrimary ?? '');
    for (const range of this.#missingFrom(primary.data)) {
      const lost = this.#writtenIn(this.#givenUp.reduce(without, [range]));
      tally.givenUpBytes += this.#writtenIn([range]) - lost;
      if (lost === 0) continue;
      const { id } = range.segment;
      const writes = `${lost} bytes (${Math.ceil(writingMs(stage, lost))} ms) that ${stage.log.whole(id)?.by} acknowledged`;
      accuse('kept', `the primary ${primary.name} lacks ${writes} in ${id}, and no answer gave them up`);
    }
  }

  #missingFrom(data: Data): Range[] {
    const { log, options } = this.#bench.stage;
    return options.names
      .flatMap((name) => log.writtenBy(name))
      .map((all) => ({
        segment: all.segment,
        from: Math.max(commonEnd(all, data), all.segment.parentEnd),
        to: all.offset,
      }))
      .filter(({ from, to }) => from < to);
  }

  /** In bytes. A PING moves the offset, but is no write. */
  #writtenIn(ranges: readonly Range[]): number {
    const { log } = this.#bench.stage;
    return ranges.reduce(
      (sum, { segment, from, to }) => sum + to - from - log.pingsAfter({ segment, offset: to }, from),
      0,
    );
  }
}

const without = (ranges: readonly Range[], cut: Range): Range[] =>
  ranges
    .flatMap((range) =>
      range.segment === cut.segment
        ? [
            { ...range, to: Math.min(range.to, cut.from) },
            { ...range, from: Math.max(range.from, cut.to) },
          ]
        : [range],
    )
    .filter(({ from, to }) => from < to);
