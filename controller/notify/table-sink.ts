import type { SinkSpec } from '../../crd/spec/notify-spec.ts';
import type { SinkReport } from '../../reconcilers/facts/observation.ts';
import { programRoles } from '../../reconcilers/notices/program-roles.ts';
import { Attempts } from './attempts.ts';
import { attempted, type Delivery } from './delivery.ts';
import { type TableContent, writeTable } from './program-table.ts';
import type { OnRecord, Sink, SinkContext } from './sink.ts';

type Settings = NonNullable<SinkSpec['postgres']>;

/** A table that shows where the programs run. It is written on every change, and once by each new controller process. */
export class TableSink implements Sink {
  readonly #settings: Settings;
  readonly #context: SinkContext;
  readonly #attempts: Attempts;
  /** The content that this process wrote last. */
  #shown: string | undefined;
  #isWriting = false;

  constructor(settings: Settings, context: SinkContext) {
    this.#settings = settings;
    this.#context = context;
    this.#attempts = new Attempts(context.clock);
  }

  offer({ key, group, status }: OnRecord): void {
    if (this.#isWriting || !this.#attempts.isDue) return;
    const roles = programRoles(group.spec, status);
    if (roles === undefined) return;
    const content = { statement: this.#settings.statement, group: key, epoch: status.epoch ?? 0, roles };
    if (JSON.stringify(content) !== this.#shown) void this.#update(content);
  }

  async test({ key, group: { spec }, status }: OnRecord): Promise<Delivery> {
    // Before the first record, or during a move, any content will do: it is rolled back.
    const roles =
      programRoles(spec, status) ??
      spec.units.flatMap(({ name: unit }) =>
        spec.nodes.map(({ name: node }) => ({ unit, node, role: 'STANDBY' as const })),
      );
    const content = { statement: this.#settings.statement, group: key, epoch: status.epoch ?? 0, roles };
    const delivery = await this.#write(content, true);
    if (delivery.kind === 'failed') return delivery;
    return { ...delivery, detail: `the statement changes ${delivery.detail}; it was taken back` };
  }

  get report(): SinkReport | undefined {
    return this.#attempts.report;
  }

  async #update(content: TableContent): Promise<void> {
    this.#isWriting = true;
    const delivery = await this.#attempts.make(() => this.#write(content, false));
    if (delivery.kind === 'delivered') this.#shown = JSON.stringify(content);
    this.#isWriting = false;
  }

  #write(content: TableContent, isTrial: boolean): Promise<Delivery> {
    return attempted('written', async () => {
      const connection = await this.#context.secrets.text(this.#settings.connectionFrom, 'connectionFrom');
      return writeTable(connection, content, isTrial);
    });
  }
}
