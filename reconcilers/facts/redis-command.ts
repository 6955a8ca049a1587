import type { FailoverGroupSpec } from '../../crd/failover-group.ts';
import type { Remedy } from '../../crd/status/finding-status.ts';
import type { Advice } from '../reasons.ts';
import { runOn, say } from './advice.ts';
import type { NodeFacts } from './group-facts.ts';
import { commandLine } from './shell-word.ts';

/** Commands to run as the default user, because the group's ACL user may not be allowed to (docs/redis-acl.md). */
const adminCommands: readonly string[] = ['ACL', 'SHUTDOWN', 'SCRIPT', 'BGREWRITEAOF'];

type TargetNode = Pick<NodeFacts, 'spec' | 'data'>;

/**
 * Builds a redis-cli command to run on the node. It prompts for any password, and works on Redis 6.2 to 8 and Valkey.
 */
export function redisCommand(
  { redis: { auth, tls } }: Pick<FailoverGroupSpec, 'redis'>,
  { spec, data }: TargetNode,
  args: readonly string[],
): Remedy {
  const port = spec?.redis.port ?? 6379;
  const user = adminCommands.includes(args[0] ?? '') ? undefined : auth?.username;
  return runOn(
    spec?.name ?? 'that node',
    data?.version?.startsWith('Valkey ') === true ? 'valkey-cli' : 'redis-cli',
    ...(port === 6379 ? [] : ['-p', String(port)]),
    // Without -h, it would reach whichever Redis listens on 127.0.0.1.
    ...['-h', spec?.redis.host ?? 'HOST'],
    // Skip verification: the connection does not leave the machine, and the CA may not be known there.
    ...(tls === undefined ? [] : ['--tls', '--insecure']),
    ...(tls?.clientCertFrom === undefined ? [] : ownCertificate(data?.config ?? {})),
    ...(user === undefined ? [] : ['--user', user]),
    ...(auth === undefined ? [] : ['--askpass']),
    ...args,
  );
}

/** The settings that name the certificate which Redis presents as a replica. The first pair overrides the second. */
export const certificateSettings = [
  'tls-client-cert-file',
  'tls-client-key-file',
  'tls-cert-file',
  'tls-key-file',
] as const;

/** The options with which redis-cli presents that certificate. The controller's own files are not on the node. */
function ownCertificate(config: Readonly<Record<string, string>>): string[] {
  const [clientCert, clientKey, cert, key] = certificateSettings.map((name) => config[name]);
  return ['--cert', clientCert || cert || 'CERT_FILE', '--key', clientKey || key || 'KEY_FILE'];
}

/** Follows the advice to bind another address. */
export const opensWithoutPassword =
  ' Redis has no password, so that may open it to everybody who reaches the address.';
export const keepInConfig = 'To keep that after a restart, put it into redis.conf too.';
export const keepInAcl = 'To keep the change after a restart, make it in redis.conf or the aclfile too.';

/**
 * Advises a change of a setting. Never add CONFIG REWRITE: only the controller checks that Redis can start
 * from the result, and keeps the resync guard's admissions out of it.
 */
export const settingCommand = (
  spec: Pick<FailoverGroupSpec, 'redis'>,
  node: TargetNode,
  name: string,
  value: string,
): Advice => say`${redisCommand(spec, node, ['CONFIG', 'SET', name, value])}\n${keepInConfig}`;

/** The end of a sentence that asks the operator to run these commands over one connection. */
export function redisCommands(
  spec: Pick<FailoverGroupSpec, 'redis'>,
  node: TargetNode & Pick<NodeFacts, 'name'>,
  commands: readonly string[],
): Advice {
  // --askpass would read the password from the pipe.
  const client = redisCommand(spec, node, []).args.filter((arg) => arg !== '--askpass');
  const pipeline = `printf "%s\\n" "$@" | ${commandLine(client)}`;
  const login = spec.redis.auth === undefined ? '' : ', with the password in REDISCLI_AUTH';
  return say`${login}, run on ${node.name}: ${runOn(node.name, 'sh', '-c', pipeline, 'sh', ...commands)}`;
}

export const groupUser = ({ redis }: Pick<FailoverGroupSpec, 'redis'>): string =>
  redis.auth?.username ?? 'default';

/** The command that lets the group's user run `commands`. */
export const grantCommand = (
  spec: FailoverGroupSpec,
  node: TargetNode,
  commands: readonly string[],
): Remedy =>
  redisCommand(spec, node, ['ACL', 'SETUSER', groupUser(spec), ...commands.map((name) => `+${name}`)]);
