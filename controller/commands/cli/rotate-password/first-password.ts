/** Gives a password to a group that has none: the command adds it to the spec, and the controller sets it. */
import { setTimeout as delay } from 'node:timers/promises';
import { operatorCommand } from '../../../../reconcilers/facts/operator-command.ts';
import { Reason } from '../../../../reconcilers/reasons.ts';
import type { GroupAccess } from '../../../ports/group-access.ts';
import type { GroupNode } from '../../../ports/group-nodes.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { usingNodes } from '../../operations/connect-nodes.ts';
import { connectedClients } from '../../operations/redis-clients.ts';
import { type CommandOutcome, done, refused, timedOut } from '../outcome.ts';
import { clientLines } from './client-lines.ts';

interface FirstPasswordOptions {
  /** Set it even if programs are connected. */
  readonly yes?: boolean | undefined;
  readonly timeout: number;
}

const recheckMs = 200;

export async function setFirstPassword(
  target: GroupAccess,
  password: string,
  { yes, timeout }: FirstPasswordOptions,
): Promise<CommandOutcome> {
  const obstacle = await whyNotSet(target);
  if (obstacle !== undefined) throw new UnderstudyError('EditFailed', `Nothing was changed. ${obstacle}`);
  const secret = await target.firstPassword?.();
  if (secret === undefined) throw new UnderstudyError('NotSupported', stepsByHand);
  const former = (await usingNodes(target, connectedClients)).filter(({ user }) => user === 'default');
  if (former.length > 0 && yes !== true) {
    const lines = [
      'Refused: these are connected without a password. They would stay connected, but need it to connect again:',
      ...clientLines(former),
      'To give them a password beforehand, see docs/redis-acl.md#a-first-password.',
      `To set it now, run: ${operatorCommand(target, 'rotate-password', '--yes')}`,
    ];
    return refused(lines.join('\n'), { reason: 'FormerInUse', former });
  }
  await secret.write(password);
  if (!(await untilRequired(target, timeout))) {
    const text = `The password is in ${secret.location} and the spec names it, but not every node has confirmed it yet. The controller goes on trying. To see why, run: ${operatorCommand(target, 'status')}`;
    return timedOut(text, { message: text });
  }
  const lines = [
    `Every node now requires the password in ${secret.location}. Keep that file out of Git.`,
    'Put the password into the settings of your programs on every node, the standby included, and restart them.',
    ...(former.length === 0 ? [] : ['These work only until they connect again:', ...clientLines(former)]),
  ];
  return done(lines.join('\n'), { former });
}

const stepsByHand = [
  'Nothing was changed: Redis has no password in this group, and this command cannot add its source to the spec. To set one:',
  '1. Save a password in a new file or Secret that every controller can read, and give it to your programs.',
  '2. Name it in spec.redis.auth.passwordFrom. The controller then sets it on every node, and new connections need it.',
].join('\n');

async function whyNotSet(target: GroupAccess): Promise<string | undefined> {
  if (target.group.spec.paused) return 'The group is paused.';
  const { findings = [] } = (await target.record()).status;
  const unsaved = findings.find(({ reason }) => reason === Reason.ConfigFileNotWritten);
  if (unsaved !== undefined) return `A password would not survive a restart of Redis. ${unsaved.message}`;
  const obstacles = await usingNodes(target, (nodes) => Promise.all(nodes.map(obstacleOn)));
  return obstacles.find((one) => one !== undefined);
}

async function obstacleOn({ name, redis, host }: GroupNode): Promise<string | undefined> {
  const [view, hostView] = await Promise.all([redis.observe(), host?.observe()]);
  if (view.state !== 'answers') return `Redis on ${name} is unreachable.`;
  if (hostView !== undefined && hostView.state !== 'answers')
    return `The host of ${name} is unreachable, and its watchdog needs the password.`;
  if (view.configFile === undefined && hostView?.hasStartHook !== true)
    return `Redis on ${name} has no config file, so a password would not survive its restart. Start it from one first.`;
  if (view.guard?.groupId === undefined)
    return `Redis on ${name} has no resync guard, by which the controller knows its own servers. Let ResyncGuarded become True first.`;
  return undefined;
}

/** Waits until every node requires the password, replicates with it and has saved both. Returns whether they do. */
async function untilRequired(target: GroupAccess, seconds: number): Promise<boolean> {
  const deadline = performance.now() + seconds * 1000;
  const source = { ...target, group: await target.read() };
  const isSetOn = async ({ redis }: GroupNode): Promise<boolean> => {
    const view = await redis.observe();
    return view.state === 'answers' && view.password === 'only' && view.replicationLogin === 'right';
  };
  for (;;) {
    // Each round logs in anew, because a connection remembers that it needed no password.
    const isSet = await usingNodes(
      source,
      async (nodes) => !(await Promise.all(nodes.map(isSetOn))).includes(false),
    );
    if (isSet && ((await target.record()).status.configNotSaved ?? []).length === 0) return true;
    if (performance.now() >= deadline) return false;
    await delay(recheckMs);
  }
}
