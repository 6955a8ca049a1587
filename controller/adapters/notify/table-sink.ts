import { setTimeout as delay } from 'node:timers/promises';
import type { Client } from 'pg';
import { secretsIn } from '../../../crd/mask.ts';
import { plural } from '../../../crd/plural.ts';
import { isAddressUnit } from '../../../crd/spec/address-spec.ts';
import { namesIn, replaceNames, type SinkSpec } from '../../../crd/spec/notify-spec.ts';
import { isTimer } from '../../../crd/spec/unit-spec.ts';
import type { Status } from '../../../crd/status.ts';
import type { SinkReport } from '../../../reconcilers/facts/observation.ts';
import type { Situation } from '../../../reconcilers/facts/situation.ts';
import { redactReply } from '../../ports/secret.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { connectPostgres } from '../postgres/connect.ts';
import { lockNotAvailable, sqlStateOf } from '../postgres/sql-state.ts';
import { Attempts } from './attempts.ts';
import { type Delivery, failed, tryDelivery, whyNoAnswer } from './delivery.ts';
import type { OnRecord, Sink, SinkContext } from './sink.ts';

type Settings = NonNullable<SinkSpec['postgres']>;

/** Writes where the programs run to a PostgreSQL table: on every change, and once in each new controller process. */
export class TableSink implements Sink {
  readonly #settings: Settings;
  readonly #context: SinkContext;
  readonly #attempts: Attempts;
  #lastWritten: string | undefined;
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
    if (JSON.stringify(content) !== this.#lastWritten) void this.#update(content);
  }

  async test({ key, group: { spec }, status }: OnRecord): Promise<Delivery> {
    // Before the first status, or during a change of primary, any content will do: the test is rolled back.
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
    const delivery = await this.#attempts.run(() => this.#write(content, false));
    if (delivery.kind === 'delivered') this.#lastWritten = JSON.stringify(content);
    this.#isWriting = false;
  }

  #write(content: TableContent, isTrial: boolean): Promise<Delivery> {
    return tryDelivery('written', async () => {
      const connection = await this.#context.secrets.text(this.#settings.connectionFrom, 'connectionFrom');
      return writeTable(connection, content, isTrial, this.#settings.connectionFrom.secret !== undefined);
    });
  }
}

const limitMs = 10_000;
/**
 * The lock_timeout. When it expires, the transaction releases its rows and starts again. This is well below
 * deadlock_timeout (1 s by default), after which the server might abort a program's transaction instead.
 */
const lockWaitMs = 100;

interface TableContent {
  readonly statement: string;
  readonly group: string;
  readonly epoch: number;
  readonly roles: readonly ProgramRole[];
}

type Values = Readonly<Record<string, string | number>>;

/** Returns the values for each run of the statement: one per program and node, or one per program without $node. */
function runsOf({ statement, group, epoch, roles }: TableContent): readonly Values[] {
  const programs = roles.filter(({ unit }) => !isAddressUnit(unit) && !isTimer(unit));
  const runs = programs.map(({ unit, node, role }) => ({
    unit: unit.replace(/\.service$/, ''),
    node,
    role,
    epoch,
    group,
  }));
  if (namesIn(statement).includes('node')) return runs;
  // The last entry for a unit wins, which is why `programRoles` sorts PRIMARY last.
  return [...new Map(runs.map((values) => [values.unit, values])).values()];
}

/** Runs the statement for every program in one transaction. `isTrial`: rolls it back at the end. Never rejects. */
export async function writeTable(
  connectionString: string,
  content: TableContent,
  isTrial = false,
  inCluster = false,
): Promise<Delivery> {
  let client: Client | undefined;
  try {
    ({ client } = await connectPostgres(connectionString, limitMs, { inCluster }));
    const deadline = performance.now() + limitMs - 1000;
    for (;;) {
      try {
        return await transact(client, content, { isTrial, deadline });
      } catch (cause) {
        const isLocked = sqlStateOf(cause) === lockNotAvailable;
        if (!isLocked || performance.now() + 2 * lockWaitMs > deadline) throw cause;
        await client.query('ROLLBACK');
        await delay(lockWaitMs);
      }
    }
  } catch (cause) {
    return failedDeliveryOf(cause, connectionString);
  } finally {
    await client?.end().catch(() => undefined);
  }
}

async function transact(
  client: Client,
  content: TableContent,
  { isTrial, deadline }: { readonly isTrial: boolean; readonly deadline: number },
): Promise<Delivery> {
  // `$role` becomes `$1`: the values are bound as parameters, which prevents SQL injection.
  const names = [...new Set(namesIn(content.statement))];
  const text = replaceNames(content.statement, (name) => `$${names.indexOf(name) + 1}`);
  await client.query('BEGIN');
  // Otherwise the server keeps running a slow statement after this client has disconnected.
  await client.query(
    `SET LOCAL statement_timeout = ${Math.max(1, Math.round(deadline - performance.now()))}`,
  );
  await client.query(`SET LOCAL lock_timeout = ${lockWaitMs}`);
  let rows = 0;
  const unitsWithoutRow = new Set<string>();
  for (const values of runsOf(content)) {
    const { rowCount } = await client.query({ text, values: names.map((name) => values[name]) });
    rows += rowCount ?? 0;
    if (rowCount === 0) unitsWithoutRow.add(String(values.unit));
  }
  if (isTrial && unitsWithoutRow.size > 0)
    return failed(
      `the statement changes no row for ${[...unitsWithoutRow].join(', ')}: $unit is the name without .service.`,
    );
  await client.query(isTrial ? 'ROLLBACK' : 'COMMIT');
  return { kind: 'delivered', detail: plural(rows, 'row') };
}

/** Advice for the operator, by SQLSTATE. */
const hints: Readonly<Record<string, string>> = {
  '42P08': ' PostgreSQL cannot tell the type of a value: write $role::text',
  '42P18': ' PostgreSQL cannot tell the type of a value: write $role::text',
  [lockNotAvailable]: ' It waited too long: the table or a row may be locked',
  '57014': ' It took too long: the table may be locked',
};

/** Turns an error into a failed delivery. The server's message may contain data, so status gets only its code. */
function failedDeliveryOf(cause: unknown, connectionString: string): Delivery {
  if (cause instanceof UnderstudyError) return failed(cause.message);
  const [code, { message }] = [sqlStateOf(cause), cause as Partial<Error>];
  const detail = message && redactReply(message, secretsIn(connectionString)).slice(0, 300);
  if (code === undefined) return failed(`${whyNoAnswer(cause)}.`, detail);
  const what = code.startsWith('28') ? 'login' : 'statement';
  return failed(`the database refused the ${what} (SQLSTATE ${code}).${hints[code] ?? ''}`, detail);
}

interface ProgramRole {
  readonly unit: string;
  readonly node: string;
  readonly role: 'PRIMARY' | 'STANDBY';
}

const transient = ['starting', 'stopping'];

/**
 * Returns PRIMARY for each program on the node where it runs, and STANDBY on the others. Returns undefined
 * while the primary changes or a program starts or stops: the table is then left unchanged.
 */
function programRoles(
  { units, nodes }: Pick<Situation['spec'], 'units' | 'nodes'>,
  { transition, nodes: seen = [], currentPrimary }: Status,
): readonly ProgramRole[] | undefined {
  if (transition !== undefined || currentPrimary === undefined) return undefined;
  const stateOf = (unit: string, node: string): string =>
    seen.find(({ name }) => name === node)?.units?.find(({ name }) => name === unit)?.state ?? '';
  const roles = units.flatMap(({ name: unit }) =>
    nodes.map(({ name: node }): ProgramRole => {
      const isRunning = node === currentPrimary && stateOf(unit, node) === 'running';
      return { unit, node, role: isRunning ? 'PRIMARY' : 'STANDBY' };
    }),
  );
  if (roles.some(({ unit, node }) => node === currentPrimary && transient.includes(stateOf(unit, node))))
    return undefined;
  return roles.sort((one, other) => Number(one.role === 'PRIMARY') - Number(other.role === 'PRIMARY'));
}
