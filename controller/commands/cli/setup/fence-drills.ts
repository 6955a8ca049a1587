import type { FailoverGroupSpec } from '../../../../crd/failover-group.ts';
import { canPowerOn } from '../../../../crd/spec/fence-spec.ts';
import type { Status } from '../../../../crd/status.ts';
import type { DoctorFinding } from '../../../../reconcilers/doctor/doctor-finding.ts';
import { isFenceFault } from '../../../../reconcilers/doctor/fence-checks.ts';
import { operatorCommand, type Target } from '../../../../reconcilers/facts/operator-command.ts';
import type { GroupChoice } from '../../../ports/group-access.ts';
import { usingGroup } from '../../access/open-group.ts';
import { untilTrue } from '../../operations/follow-status.ts';
import { confirmed } from '../confirmed.ts';
import { drillCommand, drillObstacle } from '../drill/drill-command.ts';
import { defaultTargetSeconds } from '../drill/drill-flags.ts';
import { ExitCode } from '../exit-code.ts';
import type { CommandOutcome } from '../outcome.ts';
import { switchoverCommand } from '../switchover/switchover-command.ts';
import type { Terminal } from '../terminal.ts';
import { type ChangeFlags, withAdvice } from './changes.ts';

/** The arguments of an `understudy` command. */
type DrillStep = readonly ['drill', 'power-off'] | readonly ['switchover', string];

export interface FenceOffer extends Target {
  readonly spec: Pick<FailoverGroupSpec, 'nodes'>;
  readonly status: Pick<Status, 'powerFences' | 'currentPrimary'>;
  /** The findings of `doctor`, whether acknowledged or not. */
  readonly found: readonly DoctorFinding[];
  /** Shows the text, and returns whether the operator agrees. undefined: there is nobody to ask. */
  readonly agrees: (text: string) => Promise<boolean | undefined>;
  readonly run: (step: DrillStep) => Promise<CommandOutcome>;
}

/** After a successful setup, reports faulty power fences, or offers `drill power-off` for those that are untested. */
export async function offerFenceDrills(outcome: CommandOutcome, offer: FenceOffer): Promise<CommandOutcome> {
  const { spec, status, found } = offer;
  if (found.some(isFenceFault))
    return withAdvice(
      outcome,
      'A failover cannot count on the fences yet: see the final checks. Correct them, and repeat the setup.',
    );
  const untested = spec.nodes.filter(
    ({ name }) => !status.powerFences?.some(({ node, drillTime }) => node === name && drillTime),
  );
  const possible = untested.flatMap(({ name, fence }) => (fence && canPowerOn(fence) ? name : []));
  const impossible = untested.flatMap(({ name, fence }) => (fence && !canPowerOn(fence) ? name : []));
  const drillOutcome = await offerDrills(outcome, offer, possible);
  if (impossible.length === 0) return drillOutcome;
  return withAdvice(drillOutcome, `${untestedText(impossible)} For that drill, add powerOn to the fence.`);
}

const untestedText = (nodes: readonly string[]): string =>
  `No power-off drill has shown yet that the fence of ${nodes.join(' and that of ')} switches the right machine.`;

/**
 * Lists the commands that test these nodes' fences. A drill powers off only the primary, so standbys are
 * promoted first.
 */
function stepsFor(nodes: readonly string[], primary: string): DrillStep[] {
  const drill = ['drill', 'power-off'] as const;
  const standbys = nodes.filter((node) => node !== primary);
  return [
    ...(nodes.includes(primary) ? [drill] : []),
    ...standbys.flatMap((node): DrillStep[] => [['switchover', node], drill]),
    ...(standbys.length > 0 ? [['switchover', primary] as const] : []),
  ];
}

async function offerDrills(
  outcome: CommandOutcome,
  offer: FenceOffer,
  nodes: readonly string[],
): Promise<CommandOutcome> {
  const { currentPrimary: primary } = offer.status;
  if (nodes.length === 0 || primary === undefined) return outcome;
  const steps = stepsFor(nodes, primary);
  const lines = steps.map((step) => `\n  ${operatorCommand(offer, ...step)}`);
  const text = `${untestedText(nodes)} Each drill is a real failover, and may lose the latest writes. The commands are:${lines.join('')}`;
  const isAgreed = await offer.agrees(text);
  if (isAgreed !== true) return isAgreed === undefined ? withAdvice(outcome, text) : outcome;
  for (const [at, step] of steps.entries()) {
    const { code, text: report } = await offer.run(step);
    if (code === ExitCode.done) continue;
    const message = `${report}\nThe group is set up, but the drills have stopped. When the cause is fixed, continue with:${lines.slice(at).join('')}`;
    return { code, text: message, document: { outcome: 'failed', message } };
  }
  return outcome;
}

/** Asks whether to run the drills. Only a person may start one: --yes covers only the changes of the setup. */
export const askOperator =
  (terminal: Terminal, { yes }: ChangeFlags): FenceOffer['agrees'] =>
  async (text) =>
    yes === true || !terminal.isInteractive
      ? undefined
      : confirmed(terminal, text, 'run them now, or press Enter to skip');

const settleSeconds = 90;
const switchoverSeconds = 120;

/** Runs one drill or switchover. Reopens the group each time, because a switchover edits the spec. */
export const runStep =
  (terminal: Terminal, choice: GroupChoice): FenceOffer['run'] =>
  ([command, argument]) =>
    usingGroup(choice, async (access) => {
      terminal.err(`\n${operatorCommand(access, command, argument)}\n`);
      const kind = command === 'drill' ? argument : command;
      // Wait for the standby's sync and the next fence check. After a timeout, the command says what is missing.
      await untilTrue(access, settleSeconds, (status) => !drillObstacle(access, status, kind));
      const outcome = await (command === 'drill'
        ? drillCommand(terminal, access, { kind, yes: true, targetSeconds: defaultTargetSeconds })
        : switchoverCommand(terminal, access, argument, { timeout: switchoverSeconds }));
      if (outcome.code === ExitCode.done) terminal.out(`${outcome.text}\n`);
      return outcome;
    });
