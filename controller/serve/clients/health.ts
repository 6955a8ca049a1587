import type { NodeStatus } from '../../../crd/status.ts';
import type { Directory, ListedGroup } from './directory.ts';

interface Question {
  readonly group: ListedGroup;
  readonly node: string;
  readonly role: NodeStatus['role'];
  /** How far (bytes) a replica may be behind. */
  readonly lag: number;
}

type Check = (question: Question) => boolean;

const isPrimary: Check = ({ group, node }) => group.primary === node;
const isReplica: Check = ({ group, node, lag }) =>
  group.readers.some(
    ({ name, hasData, isLinked, lagBytes }) =>
      name === node && hasData && (lag === Number.POSITIVE_INFINITY || (isLinked && lagBytes <= lag)),
  );
const isWritable: Check = (question) => isPrimary(question) && question.group.isWritable;
/** Any limit on the lag asks for a link. */
const hasLink: Check = (question) =>
  isReplica({ ...question, lag: Math.min(question.lag, Number.MAX_SAFE_INTEGER) });

/** What a proxy may ask about a node. The checks of its role have the names that Patroni gave them. */
const checks: Readonly<Record<string, Check>> = {
  primary: isPrimary,
  'read-write': isPrimary,
  replica: isReplica,
  'read-only': (question) => isPrimary(question) || isReplica(question),
  health: ({ role }) => role !== 'unknown',
  writable: isWritable,
  linked: hasLink,
  working: (question) => isWritable(question) || hasLink(question),
  // HAProxy's agent-check, whose last answer holds while the controller is away.
  agent: isPrimary,
};

export interface HealthAnswer {
  readonly status: number;
  readonly text: string;
  /** The text alone, without HTTP around it. */
  readonly isBare?: true;
}

/** `10MB` in bytes; without a limit every lag is small enough. */
function bytesIn(text: string | null): number | undefined {
  if (text === null) return Number.POSITIVE_INFINITY;
  const [, count, unit = ''] = /^(\d+)\s*([kmg]?)b?$/i.exec(text) ?? [];
  return count === undefined
    ? undefined
    : Number(count) * 1024 ** ['', 'k', 'm', 'g'].indexOf(unit.toLowerCase());
}

/**
 * `/GROUP/NODE/primary` and its like: 200, or 503 when it is not so. `?no=404` gives 404 instead, which HAProxy can tell from a
 * controller that is away. undefined: the path asks for something else.
 */
export async function healthAnswer(directory: Directory, url: string): Promise<HealthAnswer | undefined> {
  if (!URL.canParse(url, 'http://localhost')) return undefined;
  const { pathname, searchParams } = new URL(url, 'http://localhost');
  const words = pathname.split('/').filter((word) => word !== '');
  const [question = '', node = ''] = [words.at(-1), words.at(-2)];
  const check = Object.hasOwn(checks, question) ? checks[question] : undefined;
  const name = words.slice(0, -2).join('/');
  if (check === undefined || name === '') return undefined;
  await directory.whenRead();
  const group = directory.find(name);
  const isAgent = question === 'agent';
  // HAProxy goes on with what it has heard last.
  if (isAgent && group?.isKnown !== true) return { status: 200, text: '', isBare: true };
  if (group === undefined) return { status: 404, text: `there is no group ${name}` };
  if (!group.spec.nodes.some((one) => one.name === node))
    return {
      status: 404,
      text: `${name} has no node ${node}: ${group.spec.nodes.map((one) => one.name).join(', ')}`,
    };
  const lag = bytesIn(searchParams.get('lag'));
  if (lag === undefined) return { status: 400, text: 'lag must be a size, such as 10MB' };
  const role = directory.roleOf(group.key, node);
  const isSo = check({ group, node, role, lag });
  if (isAgent) return { status: 200, text: isSo ? 'up' : 'down', isBare: true };
  const text = `${node}: ${group.primary === node ? 'primary' : role}`;
  return { status: isSo ? 200 : searchParams.get('no') === '404' ? 404 : 503, text };
}
