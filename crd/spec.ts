import { z } from 'zod';
import { dnsLabel } from './field-formats.ts';
import { checkAcross } from './partial-check.ts';
import { addressSpec } from './spec/address-spec.ts';
import { backupSpec } from './spec/backup-spec.ts';
import { divergedDataSpec } from './spec/diverged-data-spec.ts';
import { drillSpec } from './spec/drill-spec.ts';
import { nodeSpec } from './spec/node-spec.ts';
import { sinkKinds, sinkSpec } from './spec/notify-spec.ts';
import { failbackSpec, failoverSpec, switchoverSpec } from './spec/policy-spec.ts';
import { redisSpec } from './spec/redis-spec.ts';
import { repairSpec } from './spec/repair-spec.ts';
import { secretSource } from './spec/secret-source.ts';
import { specFaults } from './spec/spec-checks.ts';
import { unitSpec } from './spec/unit-spec.ts';

const acknowledgementSpec = z
  .strictObject({
    reason: z
      .string()
      .max(64)
      .regex(
        /^[A-Za-z][A-Za-z0-9-]*$/,
        'must be a reason as status or doctor prints it, such as NoPersistence',
      )
      .describe('Reason of the finding, as status or doctor prints it.')
      .meta({ example: 'NoPersistence' }),
    subject: z
      .string()
      .min(1)
      .max(512)
      .optional()
      .describe('Limits it to one subject. The name of a node also covers NODE/DETAIL.')
      .meta({ example: 'ct101' }),
  })
  .describe('An accepted warning.');

const specFields = z.strictObject({
  primary: dnsLabel
    .describe('Name of the node that should be primary. To switch over, edit it.')
    .meta({ example: 'ct100' }),
  nodes: z
    .array(nodeSpec)
    .min(2)
    .max(16)
    .describe('The Redis nodes of the group, at least two.')
    .meta({ example: [{ name: 'ct100', redis: { host: '10.92.3.27' } }] }),
  redis: redisSpec.prefault({}).describe('Redis settings for every node.'),
  ssh: z
    .strictObject({
      privateKeyFrom: secretSource.describe(
        'Source of the private key (OpenSSH or PEM, without a passphrase).',
      ),
      knownHostsFrom: secretSource.describe(
        'Source of the known_hosts lines. The controller refuses a host that is not listed.',
      ),
    })
    .optional()
    .describe('SSH credentials of the controller; required if a node has ssh or fence.'),
  units: z
    .array(unitSpec)
    .max(64)
    .default([])
    .describe(
      'Units that run only on the node of the primary, never on two nodes at once. They start in this order. The controller stops a unit that you remove from this list, and starts a new one only after that.',
    ),
  address: addressSpec
    .optional()
    .describe(
      'A virtual IP that moves with the primary, for clients on other machines (docs/clients.md). After changing it, run understudy setup, or node install for each node.',
    ),
  failover: failoverSpec.prefault({}).describe('When and how to fail over.'),
  switchover: switchoverSpec.prefault({}).describe('How to switch over on request.'),
  failback: failbackSpec.prefault({}).describe('Whether to move back after a failover.'),
  divergedData: divergedDataSpec
    .optional()
    .describe('What becomes of data that only one node has, before that node resyncs.'),
  repair: repairSpec
    .optional()
    .describe('What the controller repairs by itself. Each kind is on unless you set it to false.'),
  drill: drillSpec
    .optional()
    .describe(
      'Scheduled drills, which verify that a standby can take over (docs/maintenance.md). A drill begins only when the group is healthy.',
    ),
  backup: backupSpec.optional().describe('Backups. Each is read back and verified (docs/backups.md).'),
  notify: z
    .array(sinkSpec)
    .max(16)
    .optional()
    .describe(
      'Where notifications go. Each entry is one sink, such as a chat, a mailbox or a database (docs/monitoring.md).',
    )
    .meta({ example: [{ ntfy: { urlFrom: { file: '/etc/understudy/ntfy-url' } } }] }),
  acknowledge: z
    .array(acknowledgementSpec)
    .max(64)
    .optional()
    .describe(
      'Lasting warnings that you accept. They stay listed, but send no notification and do not fail doctor. Critical findings cannot be acknowledged (docs/monitoring.md).',
    )
    .meta({ example: [{ reason: 'NoPersistence' }] }),
  paused: z
    .boolean()
    .default(false)
    .describe(
      'While this is true, the controller watches the group and changes nothing. It does not fail over either.',
    ),
});

const uniqueBy = (what: string): string => `self.nodes.all(n, self.nodes.exists_one(m, ${what}))`;

export const specSchema = checkAcross(specFields, specFaults).meta({
  'x-kubernetes-validations': [
    {
      rule: 'self.nodes.exists(n, n.name == self.primary)',
      message: 'primary must be the name of one of the nodes',
      // Since Kubernetes 1.27; older servers show the message above.
      messageExpression: "'primary is ' + self.primary + ', which is none of the nodes'",
    },
    { rule: uniqueBy('m.name == n.name'), message: 'node names must differ' },
    {
      rule: uniqueBy('m.redis.host == n.redis.host && m.redis.port == n.redis.port'),
      message: 'every node has its own Redis: redis host and port must differ',
    },
    {
      rule: 'self.nodes.all(n, !has(n.ssh) || self.nodes.exists_one(m, has(m.ssh) && m.ssh.host == n.ssh.host && m.ssh.port == n.ssh.port))',
      message: 'ssh host and port must differ from node to node',
    },
    {
      rule: 'size(self.units) == 0 || self.nodes.all(n, has(n.ssh) || has(n.local))',
      message: 'units need a host on every node: give each node ssh or local',
    },
    {
      rule: '!has(self.address) || self.nodes.all(n, has(n.ssh))',
      message: 'an address needs a host on every node: give each node ssh',
    },
    {
      rule: 'self.units.all(u, u.name != self.redis.unit)',
      message: 'the unit of Redis itself cannot be a unit of the group',
    },
    {
      rule: 'self.nodes.all(n, !has(n.redis.unit) || self.units.all(u, u.name != n.redis.unit && (!has(u.check) || u.check != n.redis.unit)))',
      message: "the unit of a node's Redis cannot be a unit of the group, or its check",
    },
    {
      rule: 'self.units.all(u, !has(u.check) || (u.check != self.redis.unit && self.units.all(v, v.name != u.check)))',
      message: 'a check is a unit of its own, not one that runs beside the primary',
    },
    {
      rule: '!has(self.notify) || self.notify.all(n, !has(n.name) || self.notify.exists_one(m, has(m.name) && m.name == n.name))',
      message: 'the names of sinks must differ',
    },
    {
      rule: `!has(self.notify) || (${sinkKinds.map((kind) => `self.notify.filter(n, !has(n.name) && has(n.${kind})).size() <= 1`).join(' && ')})`,
      message: 'of several sinks of a kind, each but one needs a name',
    },
    {
      rule: 'has(self.ssh) || !self.nodes.exists(n, has(n.ssh) || (has(n.fence) && has(n.fence.ssh)))',
      message: 'ssh {privateKeyFrom, knownHostsFrom} is needed when a node has ssh or fence',
    },
  ],
});

export type FailoverGroupSpec = z.infer<typeof specSchema>;
