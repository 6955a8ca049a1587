import { setTimeout as delay } from 'node:timers/promises';
import type { Client } from 'pg';
import { isAddressUnit } from '../../crd/spec/address-spec.ts';
import { namesIn, replaceNames } from '../../crd/spec/notify-spec.ts';
import { isTimer } from '../../crd/spec/unit-spec.ts';
import type { ProgramRole } from '../../reconcilers/notices/program-roles.ts';
import { connectPostgres } from '../heartbeats/postgres/connect.ts';
import { UnderstudyError } from '../ports/understudy-error.ts';
import { type Delivery, failed, whyNoAnswer } from './delivery.ts';

const limitMs = 10_000;
/**
 * How long the transaction waits for a row before it lets go of those it holds, and starts again. This is well below
 * deadlock_timeout (1 s by default), after which the server might abort a program's transaction instead.
 */
const lockWaitMs = 100;
const lockNotAvailable = '55P03';

/** The content that a table is to show. */
export interface TableContent {
  readonly statement: string;
  readonly group: string;
  readonly epoch: number;
  readonly roles: readonly ProgramRole[];
}

type Values = Readonly<Record<string, string | number>>;

/** The values for each run of the statement. Without $node there is one for each program: PRIMARY, if it runs anywhere. */
function runsOf({ statement, group, epoch, roles }: TableContent): readonly Values[] {
  const programs = roles.filter(({ unit }) => !isAddressUnit(unit) && !isTimer(unit));
  const each = programs.map(({ unit, node, role }) => ({
    unit: unit.replace(/\.service$/, ''),
    node,
    role,
    epoch,
    group,
  }));
  if (namesIn(statement).includes('node')) return each;
  // PRIMARY comes last, so that it stays.
  return [...new Map(each.map((values) => [values.unit, values])).values()];
}

/** Runs the statement for every program, all or nothing. `isTrial`: takes it back at the end. Never rejects. */
export async function writeTable(
  connectionString: string,
  content: TableContent,
  isTrial = false,
): Promise<Delivery> {
  let client: Client | undefined;
  try {
    ({ client } = await connectPostgres(connectionString, limitMs));
    const deadline = performance.now() + limitMs - 1000;
    for (;;) {
      try {
        return await transact(client, content, { isTrial, deadline });
      } catch (cause) {
        const isLocked = (cause as { code?: string }).code === lockNotAvailable;
        if (!isLocked || performance.now() + 2 * lockWaitMs > deadline) throw cause;
        await client.query('ROLLBACK');
        await delay(lockWaitMs);
      }
    }
  } catch (cause) {
    return judged(cause);
  } finally {
    await client?.end().catch(() => undefined);
  }
}

async function transact(
  client: Client,
  content: TableContent,
  { isTrial, deadline }: { readonly isTrial: boolean; readonly deadline: number },
): Promise<Delivery> {
  // `$role` becomes `$1`: the server gets the values apart from the text, so none can change it.
  const names = [...new Set(namesIn(content.statement))];
  const text = replaceNames(content.statement, (name) => `$${names.indexOf(name) + 1}`);
  await client.query('BEGIN');
  // Otherwise the server goes on with a slow statement after this side has left.
  await client.query(
    `SET LOCAL statement_timeout = ${Math.max(1, Math.round(deadline - performance.now()))}`,
  );
  await client.query(`SET LOCAL lock_timeout = ${lockWaitMs}`);
  let rows = 0;
  const missing = new Set<string>();
  for (const values of runsOf(content)) {
    const { rowCount } = await client.query({ text, values: names.map((name) => values[name]) });
    rows += rowCount ?? 0;
    if (rowCount === 0) missing.add(String(values.unit));
  }
  if (isTrial && missing.size > 0)
    return failed(
      `the statement changes no row for ${[...missing].join(', ')}: $unit is the name without .service.`,
    );
  await client.query(isTrial ? 'ROLLBACK' : 'COMMIT');
  return { kind: 'delivered', detail: `${rows} ${rows === 1 ? 'row' : 'rows'}` };
}

/** What a person can do about it. */
const hints: Readonly<Record<string, string>> = {
  '42P08': ' PostgreSQL cannot tell the type of a value: write $role::text',
  '42P18': ' PostgreSQL cannot tell the type of a value: write $role::text',
  [lockNotAvailable]: ' It waited too long: the table or a row may be locked',
  '57014': ' It took too long: the table may be locked',
};

/** A server's own words may hold values: status gets only its code. */
function judged(cause: unknown): Delivery {
  if (cause instanceof UnderstudyError) return failed(cause.message);
  const { code, message } = cause as { code?: string; message?: string };
  const detail = message === undefined ? {} : { detail: message.slice(0, 300) };
  return /^[0-9A-Z]{5}$/.test(code ?? '')
    ? {
        ...failed(
          `the database refused the ${code?.startsWith('28') ? 'login' : 'statement'} (SQLSTATE ${code}).${hints[code ?? ''] ?? ''}`,
        ),
        ...detail,
      }
    : { ...failed(`${whyNoAnswer(cause)}.`), ...detail };
}
