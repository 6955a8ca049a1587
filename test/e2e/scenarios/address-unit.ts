import { NodeScript } from '../../../controller/adapters/hosts/ssh/node-script.ts';
import type { Lab } from '../lab/lab.ts';
import { address, groupName, redisUnit } from './group-document.ts';

const lastLine = '\n"$verb" "$@"\n';

/** The part of `node install` that concerns the address, and the list of what the group has on the host. */
const addressOnly = `
lock_group
put_address
{
  printf 'redis-unit ${redisUnit}\\ndata /var/lib/redis\\nunit %s\\n' "$(address_unit "$address")"
  printf '%s' "$extras"
} | put "$conf" 644
`;

/**
 * Writes the unit that holds the clients' address on a host. All of `node install` would also restrict the controller's
 * login and guard the programs, and takes longer.
 */
export async function writeAddressUnit(lab: Lab, node: string): Promise<void> {
  const whole = (await NodeScript.read('understudy-node-install')).text;
  if (!whole.endsWith(lastLine)) throw new Error(`understudy-node-install does not end with ${lastLine}`);
  const args = [groupName, 'understudy', `address=${[address.interface, address.ip, ...address.also]}`];
  const input = whole.slice(0, -lastLine.length) + addressOnly;
  const { code, stderr } = await lab.console(node, ['sh', '-s', ...args], { input });
  if (code !== 0) throw new Error(`the address unit on ${node}: exit ${code}: ${stderr.trim()}`);
}
