/**
 * Turns a status that any release has stored into today's shape. No other code knows how a status once looked. A field that
 * was merely added later is optional, and needs no step here.
 */
import { z } from 'zod';
import { mapStrings, redacted } from './mask.ts';
import { type Outage, outageSchema } from './status/outage-status.ts';
import type { Interruption, Program, Resume, Sightings, Stop } from './status/sightings-status.ts';

type Stored = Record<string, unknown>;

/** The current name of each field that 0.1.0 stored under another. Up to 0.8.0, both names were written. */
const renamed: Readonly<Record<string, string>> = {
  handledPrimary: 'lastRequestedPrimary',
  lapsedAnswers: 'expiredOverrides',
  unsaved: 'configNotSaved',
  unheardSeconds: 'unreplicatedSeconds',
};

export const formerNames: ReadonlyMap<string, string> = new Map(
  Object.entries(renamed).map(([former, name]) => [name, former]),
);

const raised = <Value extends z.ZodType>(value: Value) =>
  z.object({
    node: z.string().describe('Name of the node'),
    previous: value.describe('The value to restore'),
    raised: value.describe('The value until then'),
  });

const moved = 'Former place of an entry of internal.temporarySettings, which is only read';

/** The CRD keeps these, or the API server would drop them from a stored status before we have read it. */
export const formerFields = {
  raisedBuffer: raised(z.string()).optional().describe(moved),
  raisedBacklogs: z
    .array(raised(z.int().min(0)).describe('One node'))
    .optional()
    .describe(moved),
};

/** Returns a copy. What it does not understand stays as it is, for the schema to judge. */
export function migrateStatus(stored: unknown): unknown {
  if (typeof stored !== 'object' || stored === null || Array.isArray(stored)) return stored;
  const steps = [withCurrentNames, withTemporarySettings, withoutCheckOutput, withSightings];
  return steps.reduce((status, step) => step(status), stored as Stored);
}

/** Where both names are stored, the former ones count: a 0.1.0 after a downgrade has updated only those. */
function withCurrentNames(status: Stored): Stored {
  const hasFormer = Object.hasOwn(status, 'handledPrimary');
  return mapNames(status, (name) =>
    hasFormer && formerNames.has(name) ? [] : [renamed[name] ?? name],
  ) as Stored;
}

/** A deep copy in which every field has the names that `namesOf` gives. Each read of status makes one. */
function mapNames(value: unknown, namesOf: (name: string) => string[]): unknown {
  if (Array.isArray(value)) return value.map((item) => mapNames(item, namesOf));
  if (typeof value !== 'object' || value === null) return value;
  const copy: Record<string, unknown> = {};
  for (const [field, inner] of Object.entries(value))
    for (const name of namesOf(field)) if (name !== '__proto__') copy[name] = mapNames(inner, namesOf);
  return copy;
}

const withRaisedValues = z.looseObject({
  ...formerFields,
  internal: z
    .looseObject({
      temporarySettings: z.array(z.looseObject({ node: z.string(), name: z.string() })).optional(),
    })
    .optional(),
});

/** Up to 0.3.0, two settings had fields of their own. Those count, since later releases only copied to them. */
function withTemporarySettings(status: Stored): Stored {
  if (status.raisedBuffer === undefined && status.raisedBacklogs === undefined) return status;
  const parsed = withRaisedValues.safeParse(status).data;
  if (parsed === undefined) return status;
  const { raisedBuffer, raisedBacklogs = [], internal, ...rest } = parsed;
  const entry = (
    name: string,
    prefix: string,
    one: { node: string; previous: unknown; raised: unknown },
  ) => ({
    node: one.node,
    name,
    earlier: `${prefix}${one.previous}`,
    value: `${prefix}${one.raised}`,
  });
  const all = [
    ...(internal?.temporarySettings ?? []),
    ...(raisedBuffer === undefined ? [] : [entry('client-output-buffer-limit', 'replica ', raisedBuffer)]),
    ...raisedBacklogs.map((one) => entry('repl-backlog-size', '', one)),
  ];
  const temporarySettings = [...new Map(all.map((one) => [`${one.node} ${one.name}`, one])).values()];
  return { ...rest, internal: { ...internal, temporarySettings } };
}

/** Up to 0.8.0, findings, events and queued notifications may quote a failed check's output, and with it a secret. */
const withoutCheckOutput = (status: Stored): Stored =>
  mapStrings(status, (text) =>
    text.replace(/(Its last words: )(.*(?= To run it again, run: )|.*)/g, `$1${redacted}`),
  );

const named = z.array(z.object({ name: z.string() })).default([]);

const withOutage = z.object({
  outage: outageSchema.strip(),
  nodes: z.array(z.object({ units: named })).default([]),
  heldUnits: named,
  internal: z.looseObject({ sightings: z.unknown().optional() }).default({}),
});

/**
 * Up to 0.8.0, `outage` was the only record. In a rolling upgrade, that release also leaves the sightings behind as it
 * found them. So they count only while they describe the same outage in the same state. One that is over needs none.
 */
function withSightings(status: Stored): Stored {
  const parsed = status.outage === undefined ? undefined : withOutage.safeParse(status).data;
  if (parsed === undefined) return status;
  const {
    outage,
    nodes,
    heldUnits,
    internal: { sightings, ...internal },
  } = parsed;
  const units = nodes.flatMap((node) => node.units.map(({ name }) => name));
  const rebuilt = sightingsOf(outage, new Set(units).difference(new Set(heldUnits.map(({ name }) => name))));
  const stored = sightings as Partial<Sightings> | undefined;
  const isCurrent =
    stored?.detectionTime === rebuilt.detectionTime &&
    stored.group?.state === rebuilt.group.state &&
    stored.writes?.state === rebuilt.writes?.state;
  if (isCurrent) return status;
  if (outage.endTime === undefined) return { ...status, internal: { ...internal, sightings: rebuilt } };
  return sightings === undefined ? status : { ...status, internal };
}

/** Those releases did not tell the programs apart, and knew only the inner times of a lower bound. */
function sightingsOf(outage: Outage, units: ReadonlySet<string>): Sightings {
  const { cause, node, startTime, detectionTime = startTime, earlierStopSeconds, relapsed, atLeast } = outage;
  const { writesStopTime, writesResumeTime, unitsStartTime, endTime } = outage;
  const stopAt = (time: string): Stop => ({
    ...(!atLeast && { lastWorkingTime: time }),
    firstDownTime: time,
  });
  const resumeAt = (time: string): Resume => ({
    lastDownTime: time,
    ...(!atLeast && { workingAgainTime: time }),
  });
  const between = (from: string, to: string | undefined): Interruption =>
    to === undefined
      ? { state: 'Down', stop: stopAt(from) }
      : { state: 'Back', stop: stopAt(from), resume: resumeAt(to) };
  const programOf = (name: string): Program =>
    unitsStartTime === undefined
      ? { name, state: 'Down', stop: stopAt(startTime) }
      : {
          name,
          state: 'Started',
          stop: stopAt(startTime),
          start: resumeAt(unitsStartTime),
          isRestarted: true,
        };
  return {
    cause,
    ...(node && { node }),
    detectionTime,
    group: between(startTime, endTime),
    ...(writesStopTime && { writes: between(writesStopTime, writesResumeTime) }),
    ...(earlierStopSeconds && { earlierStopSeconds }),
    programs: [...units].map(programOf),
    ...(relapsed && { relapsed }),
  };
}
