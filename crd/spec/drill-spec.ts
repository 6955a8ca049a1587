import { z } from 'zod';
import { listOf, utcTime as time, wholeSeconds } from '../field-formats.ts';
import type { Fault } from '../partial-check.ts';
import { refusalStatus } from '../requests/timed-request.ts';
import { canPowerOn } from './fence-spec.ts';
import type { NodeSpec } from './node-spec.ts';
import { scheduleFields } from './schedule-spec.ts';
import { isTimer } from './unit-spec.ts';

export const drillKinds = ['switchover', 'kill-redis', 'kill-programs', 'power-off'] as const;
export type DrillKind = (typeof drillKinds)[number];

export const drillSpec = z.strictObject({
  ...scheduleFields,
  kind: z
    .enum(drillKinds)
    .default('switchover')
    .describe(
      "What to test. switchover moves the primary to a standby and back, without loss. kill-redis, kill-programs and power-off kill the primary's Redis, programs or machine without warning.",
    ),
  maxSeconds: wholeSeconds
    .min(30)
    .default(120)
    .describe('Time limit. A drill that exceeds it fails, and stops at a safe point.'),
});

interface Drilled {
  readonly nodes: readonly NodeSpec[];
  readonly units: readonly { readonly name: string }[];
  readonly drill?: { readonly kind: DrillKind } | undefined;
}

/** What the spec lacks for a drill of this kind with this node as the primary, or undefined. */
export function lackForDrill({ units }: Drilled, kind: DrillKind, node: NodeSpec): string | undefined {
  if (kind === 'kill-redis' && node.ssh === undefined && node.local === undefined)
    return `${node.name} has no ssh in spec.nodes, so nothing could kill its Redis`;
  if (kind === 'power-off' && !(node.fence && canPowerOn(node.fence)))
    return `${node.name} has no fence with powerOn in spec.nodes, so nothing could switch it off and on`;
  if (kind === 'kill-programs' && units.every(({ name }) => isTimer(name)))
    return 'spec.units has no service, and a drill does not kill the jobs of timers';
  return undefined;
}

/** Finds a scheduled drill that can run on no node. Earlier releases accepted it, so the spec still loads. */
export function impossibleDrills(spec: Drilled): Fault[] {
  const kind = spec.drill?.kind ?? 'switchover';
  const lacks = spec.nodes.map((node) => lackForDrill(spec, kind, node));
  if (lacks.includes(undefined)) return [];
  return [{ path: ['spec', 'drill', 'kind'], message: `cannot be ${kind}: ${lacks[0]}` }];
}

export const drillSteps = ['Watch', 'Strike', 'TakeOver', 'Restore', 'Return'] as const;
export type DrillStep = (typeof drillSteps)[number];

const seconds = z.number().min(0).describe('How long it took');

const common = {
  kind: z.enum(drillKinds).describe('Kind of drill'),
  request: z.string().optional().describe('The annotation that requested it; absent for a scheduled drill'),
  from: z.string().describe('Node that was primary'),
  startTime: time,
  steps: listOf('A step that is done', {
    step: z.enum(drillSteps).describe('What was done'),
    seconds,
  }).describe(
    'Completed steps. Watch: a test client began to write. Strike: the fault was injected. TakeOver: another node became primary. Restore: the group recovered. Return: the original node became primary again',
  ),
};

const clientResults = {
  writes: z.int().min(0).optional().describe('Acknowledged writes of the test client'),
  lostWrites: z.int().min(0).optional().describe('Acknowledged writes that were lost'),
  clientGapSeconds: seconds.optional().describe('Longest write downtime of the test client'),
  clientProblem: z.string().optional().describe('Why the test client could not write'),
};

export const drillsStatus = z
  .strictObject({
    schedule: z.string().optional().describe('The schedule that is in force'),
    since: time.optional().describe('When this schedule took effect'),
    open: z
      .strictObject({
        ...common,
        to: z.string().describe('Standby that is to take over'),
        step: z.enum(drillSteps).describe('The step that is under way'),
        stepTime: time,
        maxSeconds: seconds.describe('How long it may take'),
      })
      .optional()
      .describe('A drill under way'),
    last: z
      .strictObject({
        ...common,
        ...clientResults,
        completionTime: time,
        outcome: z
          .enum(['Passed', 'Failed', 'Stopped'])
          .describe('Result. Stopped: another request interrupted the drill'),
        message: z.string().describe('What was wrong, or how long it took'),
      })
      .optional()
      .describe('The last drill'),
    refused: refusalStatus.optional(),
    lastPassTime: time.optional().describe('When a drill last passed'),
  })
  .describe('Drills: deliberate failures and switchovers');

export type Drills = z.infer<typeof drillsStatus>;
export type Drill = NonNullable<Drills['open']>;
export type DrillRecord = NonNullable<Drills['last']>;
