/* The result of an agent's `off`. ClusterLabs' library logs in, reads the state, and switches only a machine that is on. */

import type { AgentRun } from './run-agent.ts';

/** `unconfirmed`: it exited with 0, but without the library's success message. `failed`: the command may have been sent. */
export type CommandResult = 'switchedOff' | 'alreadyOff' | 'unconfirmed' | 'unsent' | 'failed';

/** Errors of the library, each with the agents that raise it only before sending the command. Others also do so after it. */
const earlyErrors: readonly { readonly error: RegExp; readonly agents: RegExp }[] = [
  {
    error: /Unable to connect\/login to fencing device$/m,
    agents:
      /^fence_(apc|hetzner_cloud|ilo2?|ilo\d?_ssh|nutanix_ahv|pve|vbox|virsh|vmware_(rest|soap|vcloud)|wti)$/,
  },
  {
    error: /Failed: Unable to obtain correct plug status or plug is not available$/m,
    agents: /^fence_(idrac|ilo[345]|imm|ipmilan(plus)?|pve)$/,
  },
];

export function commandResult(
  agent: string,
  { code, stdout, stderr }: Extract<AgentRun, { kind: 'exited' }>,
): CommandResult {
  if (code !== 0)
    return earlyErrors.some(({ error, agents }) => agents.test(agent) && error.test(stderr))
      ? 'unsent'
      : 'failed';
  if (/^Success: Already OFF$/m.test(stdout)) return 'alreadyOff';
  return /^Success: Powered OFF$/m.test(stdout) ? 'switchedOff' : 'unconfirmed';
}
