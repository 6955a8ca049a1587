import { holdAnnotation } from '../../../../crd/annotations.ts';
import { didYouMean } from '../../../../crd/nearest-name.ts';
import { formatTimedNames, parseHolds, type TimedName } from '../../../../crd/requests/timed-names.ts';
import type { Status } from '../../../../crd/status.ts';
import { wholeSecond } from '../../../../reconcilers/facts/iso-time.ts';
import { operatorCommand } from '../../../../reconcilers/facts/operator-command.ts';
import type { GroupAccess } from '../../../ports/group-access.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { endedStates, programsOn, untilTrue } from '../../operations/follow-status.ts';
import { whyPending } from '../../operations/who-acts.ts';
import { type CommandOutcome, done, refused, timedOut } from '../outcome.ts';

interface HoldOptions {
  readonly unit: string;
  /** How long to hold it (ms); absent: until it is released. */
  readonly forMs?: number | undefined;
  /** How long to wait until it has stopped, or runs again (s). */
  readonly timeout: number;
}

/** Runs `understudy hold`: stops one unit on every node until it is released. The other units keep running. */
export async function holdCommand(access: GroupAccess, options: HoldOptions): Promise<CommandOutcome> {
  const unit = namedUnit(access, options.unit);
  const until = options.forMs === undefined ? {} : { until: wholeSecond(Date.now() + options.forMs) };
  await access.request(holdAnnotation, (value) =>
    formatTimedNames([...otherHolds(access, value, unit), { name: unit, ...until }]),
  );
  const idleReason = await whyPending(access);
  const seconds = idleReason === undefined ? options.timeout : 0;
  const isStopped = await untilTrue(access, seconds, (status) => isDown(status, unit));
  const end = until.until === undefined ? '' : ` until ${until.until}`;
  const release = `To let it run again, ${howToRelease(access, unit)}`;
  const text = isStopped
    ? `${unit} is stopped on every node, and nothing starts it again${end}. ${release}`
    : `${unit} is held${end}: nothing starts it. But it ${await whereItRuns(access, unit)}. ${idleReason ?? `To look again, run: ${operatorCommand(access, 'status')}`}`;
  return (isStopped ? done : timedOut)(text, { unit, held: true, ...until });
}

export async function releaseCommand(access: GroupAccess, options: HoldOptions): Promise<CommandOutcome> {
  let wasHeld = false;
  const holds = parseHolds(access.group.metadata.annotations?.[holdAnnotation] ?? '').names;
  const unit = namedUnit(access, options.unit, holds);
  await access.request(holdAnnotation, (value) => {
    wasHeld = parseHolds(value).names.some((hold) => hold.name === unit);
    return wasHeld ? formatTimedNames(otherHolds(access, value, unit)) : value;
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
  if (await untilTrue(access, options.timeout, (status) => isUp(status, unit)))
    return done(`${unit} ${what}. It runs beside the primary.`, fields);
  const text = `${unit} ${what}, but does not run yet. To see why, run: ${operatorCommand(access, 'status')}`;
  return timedOut(text, fields);
}

const howToRelease = (access: GroupAccess, unit: string): string =>
  access.group.spec.units.find(({ name }) => name === unit)?.hold === true
    ? 'remove "hold: true" from it in spec.units.'
    : `run: ${operatorCommand(access, 'release', unit)}`;

async function whereItRuns(access: GroupAccess, unit: string): Promise<string> {
  const { status } = await access.record();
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

/** The holds of other units, except expired ones and those of units that have left the spec. */
const otherHolds = ({ group: { spec } }: GroupAccess, value: string, unit: string): readonly TimedName[] =>
  parseHolds(value).names.filter(
    (hold) =>
      hold.name !== unit &&
      spec.units.some(({ name }) => name === hold.name) &&
      (hold.until === undefined || Date.now() < Date.parse(hold.until)),
  );

/** Finds a unit in the spec or in `more`. The suffix .service or .timer is optional. Throws UnderstudyError. */
function namedUnit({ group: { spec } }: GroupAccess, name: string, more: readonly TimedName[] = []): string {
  const names = [...spec.units, ...more].map((unit) => unit.name);
  const fullName = [name, `${name}.service`, `${name}.timer`].find((one) => names.includes(one));
  if (fullName !== undefined) return fullName;
  const hint = didYouMean(/\.(service|timer)$/.test(name) ? name : `${name}.service`, names);
  const known = names.length === 0 ? 'it has none' : `only ${names.join(', ')}`;
  throw new UnderstudyError('BadUsage', `The group has no unit ${name}, ${known}.${hint}`);
}
