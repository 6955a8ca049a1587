import { z } from 'zod';
import { plainLine, plainLineOrInteger, unitName } from '../field-formats.ts';
import { celList, checkAcross, type Fault, isRecord } from '../partial-check.ts';
import { secretSource } from './secret-source.ts';

const roleReason = 'the controller moves the primary with it';
const authReason = 'it comes from spec.redis.auth';
const fenceReason = 'the controller switches it as the replicas come and go';
const hostReason = 'it belongs to the machine, not to the group';

/** Settings that the controller owns or that belong to one machine, and why none may be set for the group. */
const ownedSettings: Readonly<Record<string, string>> = {
  replicaof: roleReason,
  slaveof: roleReason,
  requirepass: authReason,
  masterauth: authReason,
  masteruser: 'it comes from spec.redis.auth.username',
  'min-replicas-to-write': fenceReason,
  'min-slaves-to-write': fenceReason,
  'min-replicas-max-lag': fenceReason,
  'min-slaves-max-lag': fenceReason,
  'repl-ping-replica-period': 'the controller keeps it at 1 so that silence is noticed',
  'repl-ping-slave-period': 'the controller keeps it at 1 so that silence is noticed',
  dir: hostReason,
  dbfilename: hostReason,
  port: 'it comes from spec.nodes[].redis.port',
  bind: hostReason,
};

const maxSettings = 64;
const settingName = /^[a-z][a-z0-9-]*$/;
const settingValue = z
  .union([plainLine, z.number(), z.boolean()])
  // Redis spells booleans yes and no, and YAML 1.1 readers turn yes and no into booleans.
  .transform((value, context) => {
    if (typeof value === 'boolean') return value ? 'yes' : 'no';
    if (typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER) {
      context.addIssue({
        code: 'custom',
        message: 'is too large to be read exactly as a number: put it in quotes',
      });
    }
    return String(value);
  })
  .meta(plainLineOrInteger);

function settingFaults(config: unknown): readonly Fault[] {
  if (!isRecord(config)) return [];
  const names = Object.keys(config);
  if (names.length > maxSettings)
    return [{ path: [], message: `must have at most ${maxSettings} settings, but has ${names.length}` }];
  return names.flatMap((name): Fault[] => {
    const owner = Object.hasOwn(ownedSettings, name.toLowerCase())
      ? ownedSettings[name.toLowerCase()]
      : undefined;
    if (owner !== undefined) return [{ path: [name], message: `may not be set here: ${owner}; take it out` }];
    return settingName.test(name)
      ? []
      : [{ path: [name], message: 'is no name of a Redis setting: lower-case letters, digits and hyphens' }];
  });
}

const config = checkAcross(z.record(z.string(), settingValue), settingFaults).meta({
  maxProperties: maxSettings,
  propertyNames: { pattern: settingName.source, not: { enum: Object.keys(ownedSettings) } },
  'x-kubernetes-validations': [
    {
      rule: `self.all(k, k.matches('${settingName.source}'))`,
      message: 'names of Redis settings are lower-case letters, digits and hyphens',
    },
    {
      rule: `self.all(k, !(k in ${celList(Object.keys(ownedSettings))}))`,
      message:
        'a setting that the controller owns (role, passwords, min-replicas, files, addresses) cannot be set',
    },
  ],
});

export const redisSpec = z.strictObject({
  auth: z
    .strictObject({
      username: z
        .string()
        .max(255)
        .regex(/^[^\s'"\\]+$/, 'must be an ACL user name, without spaces, quotes or backslashes')
        .optional()
        .describe('ACL user of the controller and of the replicas; without it, the default user.'),
      passwordFrom: secretSource.describe(
        'Source of the password, which is the same on every node. When it changes, the controller sets the new one on the nodes.',
      ),
      formerPasswordFrom: secretSource
        .optional()
        .describe(
          'The previous password, for nodes that do not accept the new one yet. Only needed while the password is being changed.',
        ),
      keepFormerSeconds: z
        .int()
        .min(0)
        .max(2_592_000)
        .default(86_400)
        .describe(
          'After a change of the password, how long the nodes accept the previous one too, so that clients have time to change. With 0 they stop accepting it as soon as all nodes use the new one.',
        ),
    })
    .optional()
    .describe('Redis credentials; omit them if Redis has no password.'),
  masterName: z
    .string()
    .max(253)
    .regex(/^[A-Za-z0-9_.:@-]+$/, 'must have only letters, digits and the signs _ . : @ -')
    .optional()
    .describe('Name by which Sentinel clients ask for the group. Default: metadata.name.'),
  unit: unitName
    .default('redis-server.service')
    .describe('The systemd unit of Redis itself, on each node that does not name its own.'),
  config: config
    .prefault({})
    .describe(
      'Redis settings that the controller keeps on every node, by name. Values are strings or integers; quote yes, no and fractions. replica-read-only is always yes, whatever is set here. repl-diskless-sync-delay is 5 unless it is set here: with less, a primary that restarts without its data can wipe its replica before that is promoted.',
    ),
  configRewrite: z
    .enum(['WhenSafe', 'Always'])
    .optional()
    .describe(
      'When the controller runs CONFIG REWRITE. WhenSafe (the default) skips it if an ACL user or a module may be declared outside redis.conf, because Redis 7 and later would not start again. Always confirms that none is, where the controller cannot check. The redis:8 entry point declares modules. A visible conflict still prevents the rewrite.',
    ),
  tls: z
    .strictObject({
      caFrom: secretSource
        .optional()
        .describe("Source of the CA certificate (PEM). Default: the system's trusted CAs."),
      clientCertFrom: secretSource
        .optional()
        .describe(
          'Source of the client certificate (PEM) that the controller and the nodes present to Redis, which asks for one by default. A renewed one is used without a restart.',
        ),
      clientKeyFrom: secretSource
        .optional()
        .describe('Source of the private key (PEM) of clientCertFrom. Default: the same source.'),
      serverName: z
        .string()
        .max(253)
        .regex(/^[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?$/, 'must be a host name')
        .optional()
        .describe('Name that the certificates are issued for, when that is not the host of the node.'),
      restoreCertFrom: secretSource
        .optional()
        .describe(
          "Source of the server certificate (PEM) with which a full restore sends the backup to the standby. That of any node will do. Default: the files of a node on the controller's machine.",
        ),
      restoreKeyFrom: secretSource
        .optional()
        .describe('Source of the private key (PEM) of restoreCertFrom. Default: the same source.'),
    })
    .optional()
    .describe('Connect to Redis over TLS.'),
});
