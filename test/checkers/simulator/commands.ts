import { moveRequest } from '../../../controller/commands/operations/move-request.ts';
import {
  confirmFencedAnnotation,
  drainAnnotation,
  drillAnnotation,
  failbackAnnotation,
  formatNodeAtEpoch,
  holdAnnotation,
  rolloutAnnotation,
} from '../../../crd/annotations.ts';
import { formatDrillRequest } from '../../../crd/requests/drill-request.ts';
import { formatRolloutRequest } from '../../../crd/requests/rollout-request.ts';
import type { Remedy } from '../../../crd/status/finding-status.ts';
import { isNodeCommand, runOnNode } from '../../support/node/advised-commands.ts';
import type { Fault, FaultContext } from './fault-context.ts';
import { acceptData } from './operator.ts';

export const commandKinds = [
  'switchover',
  'moveBack',
  'drain',
  'hold',
  'drill',
  'rollout',
  'advice',
] as const;
export type CommandKind = (typeof commandKinds)[number];

/** What the `understudy` commands write into the group. They skip the CLI's own refusals, as `kubectl annotate` does. */
export function commands(context: FaultContext): Readonly<Record<CommandKind, Fault>> {
  const { store, stage } = context;
  const forAWhile = (annotation: string, value = ''): void => {
    annotate(context, annotation, value);
    context.mendLater(() => annotate(context, annotation, ''));
  };
  return {
    switchover: (name) => move(context, name),
    moveBack: () => move(context, store.spec.primary),
    drain: (name) => forAWhile(drainAnnotation, name),
    hold: () => forAWhile(holdAnnotation, store.spec.units.at(-1)?.name),
    drill: () =>
      annotate(context, drillAnnotation, formatDrillRequest({ kind: 'switchover', at: stage.now })),
    rollout: () => annotate(context, rolloutAnnotation, formatRolloutRequest(stage.now)),
    advice: () => followStatus(context),
  };
}

function annotate(context: FaultContext, annotation: string, value: string): void {
  context.note(`${annotation}: "${value}"`);
  context.store.annotate({ ...context.store.annotations, [annotation]: value });
}

function move(context: FaultContext, to: string): void {
  const { store } = context;
  const { failbackEpoch } = moveRequest(store.status, to, store.status.currentPrimary);
  context.note(`asked for: ${to}`);
  store.edit({ primary: to });
  if (failbackEpoch !== undefined) annotate(context, failbackAnnotation, String(failbackEpoch));
}

/** Runs any one of the commands that status prints now. */
function followStatus(context: FaultContext): void {
  const printed = (context.store.status.findings ?? []).flatMap(({ remedies = [] }) => remedies);
  const remedy = context.chance.pick(printed.filter((one) => effectOf(context, one) !== undefined));
  if (remedy === undefined) return;
  context.note(`the operator runs on ${remedy.on}: ${remedy.args.join(' ')}`);
  effectOf(context, remedy)?.();
}

/** undefined: the command has no simulated effect, or what it would confirm is not true. */
function effectOf(context: FaultContext, remedy: Remedy): (() => void) | undefined {
  const { stage, store, judge } = context;
  if (isNodeCommand(remedy)) return () => runOnNode(stage, remedy);
  const [program, command, node = ''] = remedy.args;
  if (program !== 'understudy') return undefined;
  switch (command) {
    case 'accept-data-of':
      return stage.server(node).process === 'running'
        ? () => acceptData(stage, store, judge, node)
        : undefined;
    case 'confirm-off': {
      const answer = formatNodeAtEpoch({ node, epoch: store.status.epoch ?? 0 });
      return stage.machine(node).powered
        ? undefined
        : () => annotate(context, confirmFencedAnnotation, answer);
    }
    case 'switchover':
      return stage.servers.has(node) ? () => move(context, node) : undefined;
    case 'failback':
      return () => move(context, store.spec.primary);
    case 'resume':
      return () => store.edit({ paused: false });
    case 'undrain':
      return () => annotate(context, drainAnnotation, '');
    case 'release':
      return () => annotate(context, holdAnnotation, '');
    default:
      return undefined;
  }
}
