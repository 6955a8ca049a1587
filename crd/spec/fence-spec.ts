import { z } from 'zod';
import { plainLine } from '../field-formats.ts';
import { checkAcross, type Fault, isRecord, valueAt } from '../partial-check.ts';
import { fenceAgentSpec } from './fence-agent-spec.ts';
import { sshTarget } from './ssh-target.ts';

const defaultFenceTimeoutSeconds = 15;
export const maxFenceTimeoutSeconds = 600;

const command = z
  .array(plainLine)
  .min(1)
  .max(64)
  .meta({ example: ['pct', 'stop', '100'] });

const fenceFields = z.strictObject({
  agent: fenceAgentSpec.optional().describe('A fence agent, as Pacemaker uses them. The controller runs it.'),
  ssh: sshTarget.optional().describe('The other machine (the hypervisor, say) that the command runs on.'),
  command: command
    .optional()
    .describe('Command and arguments that power the node off; run without a shell, and must be idempotent.'),
  confirm: z
    .strictObject({
      command: command.describe(
        'Command and arguments that report whether the node is off; run on the same machine.',
      ),
      stdout: plainLine
        .min(1)
        .describe('What it prints, without surrounding white space, when the node is off.')
        .meta({ example: 'status: stopped' }),
    })
    .optional()
    .describe('How to check that the node is off. It counts as off only when this command confirms it.'),
  powerOn: command
    .optional()
    .describe(
      'Command and arguments that power the node on after a failover. Without it, you must power the node on yourself.',
    )
    .meta({ example: ['pct', 'start', '100'] }),
  timeoutSeconds: z
    .int()
    .min(1)
    .max(maxFenceTimeoutSeconds)
    .optional()
    .describe(
      `How long a power-off may take until it is confirmed. Default: ${defaultFenceTimeoutSeconds}. The failover does not wait for it if the lease proves the same sooner.`,
    ),
});

const sshParts = ['ssh', 'command', 'confirm'] as const;

function agentConflicts(fence: unknown): readonly Fault[] {
  if (valueAt(fence, 'agent') === undefined) return [];
  return [...sshParts, 'powerOn'].flatMap((part) => {
    const remedy = part === 'powerOn' ? 'write powerOn: true under agent' : 'give the one or the other';
    const message = `cannot stand beside agent: ${remedy}`;
    return valueAt(fence, part) === undefined ? [] : [{ path: [part], message }];
  });
}

/**
 * Requires `sshParts` in a fence without `agent`. Reports them as missing fields, to get their description and example.
 */
const hasSshParts = z.superRefine(
  (fence: unknown, context) => {
    if (!isRecord(fence) || fence.agent !== undefined) return;
    for (const part of sshParts.filter((one) => fence[one] === undefined))
      context.addIssue({ code: 'invalid_type', expected: 'object', path: [part], continue: true });
  },
  { when: () => true },
);

/** `spec.nodes[].fence`: how to power a node off, with a fence agent or with a command over SSH. */
export const fenceSpec = checkAcross(fenceFields.check(hasSshParts), agentConflicts).meta({
  'x-kubernetes-validations': [
    {
      rule: '!has(self.agent) || !(has(self.ssh) || has(self.command) || has(self.confirm) || has(self.powerOn))',
      message: 'a fence with agent has no ssh, command, confirm or powerOn beside it',
    },
    {
      rule: 'has(self.agent) || (has(self.ssh) && has(self.command) && has(self.confirm))',
      message: 'a fence needs agent, or ssh with command and confirm',
    },
  ],
});

export type FenceSpec = z.infer<typeof fenceSpec>;

export const fenceLimitMs = ({ timeoutSeconds = defaultFenceTimeoutSeconds }: FenceSpec): number =>
  timeoutSeconds * 1_000;

export const canPowerOn = ({ agent, powerOn }: FenceSpec): boolean =>
  agent !== undefined || powerOn !== undefined;

/** True if the node is to be powered on again after a failover. With an agent, that is possible but off by default. */
export const wantsPowerOn = ({ agent, powerOn }: FenceSpec): boolean =>
  agent?.powerOn === true || powerOn !== undefined;
