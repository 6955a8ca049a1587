import { plural } from '../../../crd/plural.ts';
import type { NodeStatus } from '../../../crd/status.ts';
import type { WriteObstacle } from '../../../reconcilers/routing/routes.ts';
import type { Directory, ListedGroup } from './directory.ts';

interface CheckInput {
  readonly group: ListedGroup;
  readonly node: string;
  readonly role: NodeStatus['role'];
  /** How far (bytes) a replica may be behind. */
  readonly lag: number;
}

/**
 * A load balancer's health check: returns why the node fails it, or undefined. Anyone may ask, so a reason quotes
 * nothing from Redis or status. Scripts search the response for a role, so a reason names neither a role nor a node.
 */
type Check = (question: CheckInput) => string | undefined;

const unreachable = 'Its Redis does not answer the controller.';
const noPrimary = 'No node takes the writes at the moment.';

const checkPrimary: Check = ({ group: { primary, isKnown }, node }) => {
  if (primary === node) return undefined;
  if (primary !== undefined) return 'Writes go to another node.';
  return isKnown ? noPrimary : 'This controller cannot tell which node takes the writes.';
};

const replicaCheck =
  (needsLink: boolean): Check =>
  ({ group, node, role, lag }) => {
    if (group.primary === node) return 'Writes go to this node.';
    const reader = group.readers.find(({ name }) => name === node);
    if (reader?.hasData !== true)
      return role === 'unknown' ? unreachable : "It has no current copy of the group's data.";
    if (!reader.isLinked && (needsLink || Number.isFinite(lag))) return 'Its upstream link is down.';
    return reader.lagBytes > lag
      ? `It is ${plural(reader.lagBytes, 'byte')} behind, and the limit is ${lag}.`
      : undefined;
  };
const checkReplica = replicaCheck(false);
const checkLinked = replicaCheck(true);

const writeObstacles: Readonly<Record<WriteObstacle, string>> = {
  disk: 'It refuses writes, because it cannot save to disk (MISCONF).',
  memory: 'It refuses writes, because it has reached maxmemory (OOM).',
  replicas: 'It refuses writes, because too few other nodes acknowledge them (NOREPLICAS).',
  pause: 'Its writes are paused.',
  failover: 'Its writes are paused for a handover.',
  noPrimary,
  unconfirmed: 'It was just promoted, and has not been probed since.',
  unavailable: 'It does not answer, or status reports that it accepts no writes.',
};

const checkWritable: Check = (question) => {
  const { writeObstacle } = question.group;
  return checkPrimary(question) ?? (writeObstacle && writeObstacles[writeObstacle]);
};

const byRole =
  (ofPrimary: Check, ofReplica: Check): Check =>
  (question) =>
    (question.group.primary === question.node ? ofPrimary : ofReplica)(question);

/** The checks, by the last segment of the URL. The role checks have the same names as in Patroni. */
const checks: Readonly<Record<string, Check>> = {
  primary: checkPrimary,
  'read-write': checkPrimary,
  replica: checkReplica,
  'read-only': byRole(checkPrimary, checkReplica),
  health: ({ role }) => (role === 'unknown' ? unreachable : undefined),
  writable: checkWritable,
  linked: checkLinked,
  working: byRole(checkWritable, checkLinked),
  // HAProxy's agent-check, whose last answer holds while the controller is down.
  agent: checkPrimary,
};

export interface HealthAnswer {
  readonly status: number;
  readonly text: string;
  /** The text alone, without HTTP around it. */
  readonly isBare?: true;
}

/** Parses a size such as `10MB` into bytes. Infinity if none is given, undefined if parsing fails. */
function parseBytes(text: string | null): number | undefined {
  if (text === null) return Number.POSITIVE_INFINITY;
  const [, count, unit = ''] = /^(\d+)\s*([kmg]?)b?$/i.exec(text) ?? [];
  return count === undefined
    ? undefined
    : Number(count) * 1024 ** ['', 'k', 'm', 'g'].indexOf(unit.toLowerCase());
}

/**
 * Answers `/GROUP/NODE/primary` and similar checks: 200, or 503 with the reason in a second line. `?no=404` gives 404
 * instead, which HAProxy can distinguish from a controller that is down. undefined: the URL is not a health check.
 */
export async function healthAnswer(directory: Directory, url: string): Promise<HealthAnswer | undefined> {
  if (!URL.canParse(url, 'http://localhost')) return undefined;
  const { pathname, searchParams } = new URL(url, 'http://localhost');
  const segments = pathname.split('/').filter((word) => word !== '');
  const [question = '', node = ''] = [segments.at(-1), segments.at(-2)];
  const check = Object.hasOwn(checks, question) ? checks[question] : undefined;
  const name = segments.slice(0, -2).join('/');
  if (check === undefined || name === '') return undefined;
  await directory.whenRead();
  const group = directory.find(name);
  const isAgent = question === 'agent';
  // On an empty reply, HAProxy keeps the node's last state.
  if (isAgent && group?.isKnown !== true) return { status: 200, text: '', isBare: true };
  if (group === undefined) return { status: 404, text: `there is no group ${name}` };
  if (!group.spec.nodes.some((one) => one.name === node))
    return {
      status: 404,
      text: `${name} has no node ${node}: ${group.spec.nodes.map((one) => one.name).join(', ')}`,
    };
  const lag = parseBytes(searchParams.get('lag'));
  if (lag === undefined) return { status: 400, text: 'lag must be a size, such as 10MB' };
  const role = directory.roleOf(group.key, node);
  const failure = check({ group, node, role, lag });
  if (isAgent) return { status: 200, text: failure === undefined ? 'up' : 'down', isBare: true };
  const text = `${node}: ${group.primary === node ? 'primary' : role}`;
  if (failure === undefined) return { status: 200, text };
  return { status: searchParams.get('no') === '404' ? 404 : 503, text: `${text}\n${failure}` };
}
