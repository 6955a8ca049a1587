/** Reports side effects ("leftovers") of CONFIG REWRITE in redis.conf, such as a line that overrides `requirepass`. */
import { commandLine, rewriteHazard } from '../plan/settings/config-rewrite.ts';
import { implicitSettings } from '../plan/settings/imposed-settings.ts';
import { type Finding, Reason } from '../reasons.ts';
import type { WithFix } from './doctor-finding.ts';
import type { ConfigLine, ConfigState, ExaminedGroup, ExaminedNode, Leftover } from './examined-group.ts';

/** The controller always sets these. If redis.conf overrides an included file on one of them, that is intended. */
const managedAlways = [
  ...implicitSettings,
  'replicaof',
  'masteruser',
  'masterauth',
  'primaryuser',
  'primaryauth',
];

const locationText = (place: ConfigLine | undefined): string =>
  place === undefined || place.file === commandLine ? "Redis's command line" : `${place.file}:${place.line}`;

function findingOf(node: string, { kind, name, at, overrides }: Leftover): Finding {
  const [here, there] = [locationText(at), locationText(overrides)];
  const remedy =
    'Delete that line, or give it the new password if its other rules are yours. Then restart Redis.';
  switch (kind) {
    case 'open':
      return {
        reason: Reason.PasswordOverridden,
        severity: 'critical',
        message: `Redis on ${node} starts without a password: 'user default on nopass' in ${here} overrides requirepass in ${there}. CONFIG REWRITE adds such a line. ${remedy}`,
      };
    case 'password':
      return {
        reason: Reason.PasswordOverridden,
        message: `Redis on ${node} ignores requirepass in ${there}, because 'user default' in ${here} overrides it. CONFIG REWRITE adds such a line. ${remedy}`,
      };
    case 'pinned':
      return {
        reason: Reason.PasswordOverridden,
        severity: 'info',
        message: `CONFIG REWRITE has added 'user default' in ${here} on ${node}, so Redis would ignore a new requirepass. Set passwords with rotate-password, or delete that line when you set one.`,
      };
    case 'overriding':
      return {
        reason: Reason.IncludeOverridden,
        message: `Redis on ${node} ignores ${name} in ${there}, because CONFIG REWRITE has put another value in ${here}. Delete the line in ${here}; the included value applies from the next restart.`,
      };
    case 'copied':
      return {
        reason: Reason.IncludeOverridden,
        severity: 'info',
        message: `CONFIG REWRITE has repeated ${name} in ${here} on ${node}, below ${there}. Delete the copy when you edit the included file.`,
      };
    case 'readable':
      return {
        reason: Reason.ConfigFileReadable,
        message: `Every user of ${node} can read the password in ${here} (${name}). CONFIG REWRITE resets a file's mode, so run Redis with umask 007. Make the file private to Redis's user or group: Redis does not start if it cannot read it.`,
      };
  }
}

/** Returns a finding for each leftover on the node. `managed`: the names of the settings in `spec.redis.config`. */
export function leftoverFindings(
  node: string,
  { leftovers = [], ignoresRequirepass }: ConfigState,
  managed: readonly string[] = [],
): WithFix<Finding>[] {
  const isIntended = ({ kind, name }: Leftover): boolean =>
    kind === 'overriding' && [...managedAlways, ...managed].includes(name);
  const findings = leftovers.map((one) =>
    findingOf(node, isIntended(one) ? { ...one, kind: 'copied' } : one),
  );
  const isUnexplained = ignoresRequirepass === true && !leftovers.some(({ kind }) => kind === 'open');
  return [...(isUnexplained ? [noPasswordNeeded(node)] : []), ...findings].map((one) => ({
    ...one,
    subject: node,
    on: node,
  }));
}

const noPasswordNeeded = (node: string): Finding => ({
  reason: Reason.PasswordOverridden,
  severity: 'critical',
  message: `Redis on ${node} accepts commands without a password although requirepass is set, because 'user default on nopass' overrides it. CONFIG REWRITE adds that line to redis.conf: delete it, or give the default user the password in the aclfile if there is one. Then restart Redis.`,
});

export function rewriteNotes(nodes: readonly string[]): Finding[] {
  if (nodes.length === 0) return [];
  const message = [
    `The controller saves roles on ${nodes.join(', ')} with CONFIG REWRITE, because there is no start hook, which needs host access and a unit that runs Redis directly.`,
    "A rewrite adds a 'user default' line to redis.conf, which overrides any later requirepass: set passwords with rotate-password.",
    'It copies values from included files below the include, where they win: delete the copy when you edit one.',
    "It resets the file's mode, from 600 to 644 under the usual umask, with the passwords inside: run Redis with umask 007.",
    'It replaces a symlink with a regular file: start Redis with the real path.',
  ].join(' ');
  return [{ reason: Reason.ConfigFileRewritten, message }];
}

/**
 * Suggests a `user default` line as the cause of a rejected login. Without a login, the config file cannot be located.
 */
function possibleCause({ facts, leftovers, ignoresRequirepass }: ExaminedNode): Finding[] {
  if (facts.redis.state !== 'unauthorised' || leftovers !== undefined || ignoresRequirepass) return [];
  const message = `The config file of Redis on ${facts.name} could not be checked. If its requirepass is right, look for a 'user default' line from CONFIG REWRITE, which overrides it. Delete that line and restart Redis.`;
  return [{ reason: Reason.PasswordOverridden, severity: 'info', subject: facts.name, message }];
}

const isRewritten = ({ lacksStartHook, config }: ExaminedNode): boolean =>
  lacksStartHook === true && config?.loaded.file !== undefined && !rewriteHazard(config);

export function rewriteFindings({ group, nodes }: ExaminedGroup): WithFix<Finding>[] {
  const managed = Object.keys(group.spec.redis.config);
  const rewritten = nodes.filter(isRewritten).map(({ facts }) => facts.name);
  return [
    ...nodes.flatMap((node) => [...leftoverFindings(node.facts.name, node, managed), ...possibleCause(node)]),
    ...rewriteNotes(rewritten),
  ];
}
