import { holdAnnotation } from '../../../../crd/annotations.ts';
import { didYouMean } from '../../../../crd/nearest-name.ts';
import { forCount } from '../../../../crd/plural.ts';
import { allExcept, covers, parseHolds, type TimedName } from '../../../../crd/requests/timed-names.ts';
import type { Status } from '../../../../crd/status.ts';
import { wholeSecond } from '../../../../reconcilers/facts/iso-time.ts';
import { operatorCommand } from '../../../../reconcilers/facts/operator-command.ts';
import type { GroupAccess } from '../../../ports/group-access.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { endedStates, programsOn, untilTrue } from '../../operations/follow-status.ts';
import { whyPending } from '../../operations/who-acts.ts';
import { type CommandOutcome, done, refused, timedOut } from '../outcome.ts';
import { activeHolds, isOfAll, withHold, withoutHoldOf, withoutHoldOfAll } from './hold-edits.ts';

interface HoldOptions {
  /** Absent: every program. */
  readonly unit: string | undefined;
  /** How long to hold it (ms); absent: until it is released. */
  readonly forMs?: number | undefined;
  /** How long to wait until it has stopped, or runs again (s). */
  readonly timeout: number;
}

/** The group's services and timers. */
const allPrograms = ({ group }: GroupAccess): string[] =>
  group.spec.units.map(({ name }) => name).filter((name) => covers(allExcept([]), name));

/** Runs `understudy hold`: stops one unit, or every program, on every node until it is released. */
export async function holdCommand(access: GroupAccess, options: HoldOptions): Promise<CommandOutcome> {
  const unit = options.unit === undefined ? undefined : namedUnit(access, options.unit);
  const units = unit === undefined ? allPrograms(access) : [unit];
  const until = options.forMs === undefined ? {} : { until: wholeSecond(Date.now() + options.forMs) };
  await access.request(holdAnnotation, (value) =>
    withHold(activeHolds(access.group.spec, value), { name: unit ?? allExcept([]), ...until }),
  );
  const idleReason = await whyPending(access);
  const seconds = idleReason === undefined ? options.timeout : 0;
  const isStopped = await untilTrue(access, seconds, (status) => units.every((one) => isDown(status, one)));
  const subject = unit ?? 'Every program';
  const end = until.until === undefined ? '' : ` until ${until.until}`;
  const fields = { ...(unit === undefined ? { units } : { unit }), held: true, ...until };
  if (isStopped) {
    const release = `To let it run again, ${howToRelease(access, unit)}`;
    return done(`${subject} is stopped on every node, and nothing starts it again${end}. ${release}`, fields);
  }
  const { status } = await access.record();
  const running =
    unit === undefined
      ? units.filter((one) => !isDown(status, one)).map((one) => `${one} ${whereItRuns(status, one)}`)
      : [`it ${whereItRuns(status, unit)}`];
  const but = running.length === 0 ? '' : ` But ${running.join(', and ')}.`;
  const next = idleReason ?? `To look again, run: ${operatorCommand(access, 'status')}`;
  return timedOut(`${subject} is held${end}: nothing starts it.${but} ${next}`, fields);
}

/** Runs `understudy release`. */
export const releaseCommand = (
  access: GroupAccess,
  { unit, timeout }: HoldOptions,
): Promise<CommandOutcome> =>
  unit === undefined ? releaseAll(access, timeout) : releaseOne(access, unit, timeout);

/** Undoes `hold --all`. */
async function releaseAll(access: GroupAccess, timeout: number): Promise<CommandOutcome> {
  const { spec } = access.group;
  let holds: readonly TimedName[] = [];
  await access.request(holdAnnotation, (value) => {
    holds = activeHolds(spec, value);
    return withoutHoldOfAll(holds);
  });
  const stillHeld = spec.units
    .filter(({ name, hold }) => hold === true || holds.some((one) => one.name === name))
    .map(({ name }) => name);
  const units = allPrograms(access).filter((name) => !stillHeld.includes(name));
  const what = holds.some(isOfAll)
    ? 'The hold of all programs has ended.'
    : 'No hold of all programs was in force.';
  const notes = stillHeld.map(
    (unit) => `${unit} has a hold of its own. To let it run again, ${howToRelease(access, unit)}`,
  );
  const text = (state: string): string => [`${what} ${state}`, ...notes].join('\n');
  const fields = { units, held: false, stillHeld };
  const idleReason = await whyPending(access);
  if (idleReason !== undefined) return done(text(idleReason), { outcome: 'requested', ...fields });
  if (await untilTrue(access, timeout, (status) => units.every((unit) => isUp(status, unit))))
    return done(
      text(
        `${units.join(', ') || 'No program'} ${forCount(units.length || 1, 'runs', 'run')} beside the primary.`,
      ),
      fields,
    );
  return timedOut(
    text(`Not all of them run yet. To see why, run: ${operatorCommand(access, 'status')}`),
    fields,
  );
}

async function releaseOne(access: GroupAccess, name: string, timeout: number): Promise<CommandOutcome> {
  let wasHeld = false;
  const holds = parseHolds(access.group.metadata.annotations?.[holdAnnotation] ?? '').names;
  const unit = namedUnit(
    access,
    name,
    holds.filter((hold) => !isOfAll(hold)),
  );
  await access.request(holdAnnotation, (value) => {
    wasHeld = parseHolds(value).names.some((hold) => covers(hold.name, unit));
    return wasHeld ? withoutHoldOf(activeHolds(access.group.spec, value), unit) : value;
  });
  const inSpec = access.group.spec.units.find(({ name }) => name === unit);
  if (inSpec?.hold === true) {
    const message = `the spec holds ${unit}, too: ${howToRelease(access, unit)}`;
    return refused(`Refused: ${message}`, { unit, held: true, reason: 'HeldBySpec', message });
  }
  const fields = { unit, held: false };
  const what = wasHeld ? 'is released' : 'was not held';
  if (inSpec === undefined) return done(`${unit} ${what}. The group no longer has it.`, fields);
  const idleReason = await whyPending(access);
  if (idleReason !== undefined)
    return done(`${unit} ${what}. ${idleReason}`, { outcome: 'requested', ...fields });
  if (await untilTrue(access, timeout, (status) => isUp(status, unit)))
    return done(`${unit} ${what}. It runs beside the primary.`, fields);
  const text = `${unit} ${what}, but does not run yet. To see why, run: ${operatorCommand(access, 'status')}`;
  return timedOut(text, fields);
}

const howToRelease = (access: GroupAccess, unit: string | undefined): string =>
  access.group.spec.units.find(({ name }) => name === unit)?.hold === true
    ? 'remove "hold: true" from it in spec.units.'
    : `run: ${operatorCommand(access, 'release', unit ?? '--all')}`;

function whereItRuns(status: Status, unit: string): string {
  const names = (status.nodes ?? [])
    .map(({ name }) => name)
    .filter((node) => programsOn(status, node).includes(unit));
  return names.length === 0 ? 'may still be running' : `still runs on ${names.join(', ')}`;
}

/** True once the hold is recorded, and every host is fenced or reports that the unit is not running. */
export function isDown({ heldUnits = [], nodes = [], fences = [] }: Status, unit: string): boolean {
  const unfenced = nodes.filter(({ name }) => !fences.some(({ node }) => node === name));
  const states = unfenced.map(({ units = [] }) => units.find(({ name }) => name === unit)?.state);
  return heldUnits.some(({ name }) => name === unit) && states.every((state) => endedStates.includes(state));
}

function isUp({ heldUnits = [], nodes = [], currentPrimary }: Status, unit: string): boolean {
  const { units = [] } = nodes.find(({ name }) => name === currentPrimary) ?? {};
  const isRunning = units.some(({ name, state }) => name === unit && state === 'running');
  return isRunning && !heldUnits.some(({ name }) => name === unit);
}

/** Finds a unit in the spec or in `more`. The suffix .service or .timer is optional. Throws UnderstudyError. */
function namedUnit({ group: { spec } }: GroupAccess, name: string, more: readonly TimedName[] = []): string {
  const names = [...spec.units, ...more].map((unit) => unit.name);
  const fullName = [name, `${name}.service`, `${name}.timer`].find((one) => names.includes(one));
  if (fullName !== undefined) return fullName;
  const hint = didYouMean(/\.(service|timer)$/.test(name) ? name : `${name}.service`, names);
  const known = names.length === 0 ? 'it has none' : `only ${names.join(', ')}`;
  throw new UnderstudyError('BadUsage', `The group has no unit ${name}, ${known}.${hint}`);
}
