import { z } from 'zod';
import { absolutePath, dnsLabel, host, port, unitName } from '../field-formats.ts';
import { checkAcross, valueAt } from '../partial-check.ts';
import { fenceSpec } from './fence-spec.ts';
import { sshTarget } from './ssh-target.ts';

const nodeFields = z.strictObject({
  name: dnsLabel.describe('Name of the node, unique in the group.').meta({ example: 'ct100' }),
  redis: z
    .strictObject({
      host: host.describe(
        'Host name or IP address of its Redis, as the controller and the other nodes reach it.',
      ),
      port: port.default(6379).describe('Port of its Redis.'),
      unit: unitName
        .optional()
        .describe('The systemd unit of its Redis, if that is not spec.redis.unit.')
        .meta({ example: 'valkey-server.service' }),
    })
    .describe('Address of the Redis on this node.')
    .meta({ example: { host: '10.92.3.27', port: 6379 } }),
  ssh: sshTarget
    .optional()
    .describe("SSH access to the node's host, used to manage its units and check its Redis process."),
  local: z
    .strictObject({
      directory: absolutePath
        .describe(
          'Absolute path of the folder that holds the unit files (NAME.service) which the controller itself supervises.',
        )
        .meta({ example: '/etc/understudy/units' }),
    })
    .optional()
    .describe('Instead of ssh, when the node is on the machine of the controller.'),
  fence: fenceSpec
    .optional()
    .describe(
      'Power fencing (STONITH): how the node is powered off when it is unreachable. Give agent, or ssh with command and confirm.',
    ),
  drain: z
    .boolean()
    .optional()
    .describe(
      'Drains the node for maintenance: the primary and the programs move away. It is promoted only to hand back data that would otherwise be lost. For a temporary drain, run understudy drain instead.',
    ),
});

export const nodeSpec = checkAcross(nodeFields, (node) => {
  const faults = [];
  const [ssh, fence] = [valueAt(node, 'ssh'), valueAt(node, 'fence', 'ssh')];
  if (ssh !== undefined && valueAt(node, 'local') !== undefined) {
    faults.push({ path: ['local'], message: 'cannot stand beside ssh: give the one or the other' });
  }
  const sshHost = valueAt(ssh, 'host');
  if (
    sshHost !== undefined &&
    sshHost === valueAt(fence, 'host') &&
    valueAt(ssh, 'port') === valueAt(fence, 'port')
  ) {
    faults.push({
      path: ['fence', 'ssh', 'host'],
      message: 'is the node itself, which cannot be asked when it hangs: name another machine',
    });
  }
  return faults;
}).meta({
  'x-kubernetes-validations': [
    { rule: '!(has(self.ssh) && has(self.local))', message: 'a node has ssh or local, not both' },
    {
      rule: '!has(self.ssh) || !has(self.fence) || !has(self.fence.ssh) || self.ssh.host != self.fence.ssh.host || self.ssh.port != self.fence.ssh.port',
      message: 'fence must run on another machine than the node itself',
    },
  ],
});

export type NodeSpec = z.infer<typeof nodeSpec>;

interface RedisUnits {
  readonly nodes: readonly NodeSpec[];
  readonly redis: { readonly unit: string };
}

/** The systemd unit of Redis on a node: its own, or else that of the group. */
export const redisUnitOf = ({ nodes, redis }: RedisUnits, node: string): string =>
  nodes.find(({ name }) => name === node)?.redis.unit ?? redis.unit;
