import type { SinkSpec } from '../../crd/spec/notify-spec.ts';
import type { SinkReport } from '../../reconcilers/facts/observation.ts';
import { programRoles } from '../../reconcilers/notices/program-roles.ts';
import { Attempts } from './attempts.ts';
import { attempted, type Delivery } from './delivery.ts';
import type { SinkTerms } from './message-sink.ts';
import { type TableContent, writeTable } from './program-table.ts';
import type { OnRecord, Sink } from './sink.ts';
import type { SinkSecrets } from './sink-secrets.ts';

/** What the table of a postgres sink is to show now; undefined while something moves. */
export function contentFor({ key, group, status }: OnRecord, statement: string): TableContent | undefined {
  const roles = programRoles(group.spec, status);
  return roles === undefined ? undefined : { statement, group: key, epoch: status.epoch ?? 0, roles };
}

/** Writes the content of a table once. Never rejects. */
export const fillTable = (
  { connectionFrom }: NonNullable<SinkSpec['postgres']>,
  content: TableContent,
  { secrets, isTrial = false }: { readonly secrets: SinkSecrets; readonly isTrial?: boolean },
): Promise<Delivery> =>
  attempted('written', async () =>
    writeTable(await secrets.text(connectionFrom, 'connectionFrom'), content, isTrial),
  );

/**
 * A table that shows where the programs run. It is written whenever that has changed, and once by each new process: whatever
 * became of the table meanwhile, it is right then.
 */
export class TableSink implements Sink {
  readonly #terms: SinkTerms;
  readonly #attempts: Attempts;
  /** What it shows, as far as this process has written it. */
  #shown: string | undefined;
  #isWriting = false;

  constructor(terms: SinkTerms) {
    this.#terms = terms;
    this.#attempts = new Attempts(terms.clock);
  }

  offer(stored: OnRecord): void {
    const { spec } = this.#terms;
    if (spec.postgres === undefined || this.#isWriting || !this.#attempts.isDue) return;
    const content = contentFor(stored, spec.postgres.statement);
    if (content === undefined) return;
    if (JSON.stringify(content) !== this.#shown) void this.#write(spec.postgres, content);
  }

  get report(): SinkReport | undefined {
    return this.#attempts.report;
  }

  async #write(spec: NonNullable<SinkSpec['postgres']>, content: TableContent): Promise<void> {
    this.#isWriting = true;
    const delivery = await this.#attempts.make(() => fillTable(spec, content, this.#terms));
    if (delivery.kind === 'delivered') this.#shown = JSON.stringify(content);
    this.#isWriting = false;
  }
}
