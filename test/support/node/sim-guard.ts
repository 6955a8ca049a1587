import type { Outcome } from '../../../reconcilers/action.ts';
import type { GuardView } from '../../../reconcilers/facts/replication/resync-guard.ts';

/** The resync guard of a simulated server, in its memory or in its config file. */
export interface SimGuard {
  readonly isOn: boolean;
  readonly admitted: readonly string[];
  /** The node name in its masteruser. Absent: the name of the server. */
  readonly user?: string;
  /** The admissions were loaded from disk, or have been saved there. */
  readonly needsSave?: boolean;
}

export interface Guarded {
  /** undefined: the controller may not manage ACL users there. */
  guard: SimGuard | undefined;
  savedGuard: SimGuard | undefined;
  /** A controller has turned its guard off, and not on again. */
  wasReleased?: boolean;
}

const off: SimGuard = { isOn: false, admitted: [] };

export const freshGuard = { guard: off, savedGuard: off };

/** As in an installation whose ACL does not allow the guard. */
export function removeGuards(servers: Iterable<Guarded>): void {
  for (const server of servers) Object.assign(server, { guard: undefined, savedGuard: undefined });
}

export function guardView({ guard }: Guarded): { guard?: GuardView } {
  if (guard === undefined) return {};
  const { needsSave, ...saved } = guard;
  return { guard: needsSave === true ? guard : saved };
}

export function changeGuard(server: Guarded, change: Partial<SimGuard>): void {
  if (server.guard !== undefined) server.guard = { ...server.guard, ...change };
}

export function setGuard(server: Guarded, isOn: boolean): void {
  changeGuard(server, { isOn, needsSave: false });
  server.wasReleased = !isOn;
}

/** The controller's CONFIG REWRITE. */
export function saveGuard(server: Guarded): void {
  if (server.guard === undefined) return;
  const { isOn, admitted } = server.guard;
  server.savedGuard = isOn
    ? { ...server.guard, admitted: [] }
    : { isOn, admitted, needsSave: admitted.length > 0 };
}

/** Whether `source` accepts the login of a replica that connects now. */
const acceptsLogin = (source: Guarded, replica: Linked): boolean =>
  replica.guard?.isOn !== true ||
  source.guard?.admitted.includes(replica.guard.user ?? replica.name) === true;

export interface Linked extends Guarded {
  readonly name: string;
  link: 'up' | 'down' | 'syncing';
  incarnation: number;
  /** The process at which the replica last logged in. */
  loggedInAt?: string;
  /** The guard of both servers was on at that login, and in their config files. */
  wasGuarded?: boolean;
}

const runIdOf = ({ name, incarnation }: Linked): string => `${name}#${incarnation}`;

/** An established link needs no new login, but it ends with the process at its other end. */
export const isLoggedIn = (replica: Linked, source: Linked): boolean =>
  replica.link !== 'down' && replica.loggedInAt === runIdOf(source);

/** false: the replica is refused. */
export function logIn(replica: Linked, source: Linked): boolean {
  if (isLoggedIn(replica, source)) return true;
  if (!acceptsLogin(source, replica)) return false;
  replica.loggedInAt = runIdOf(source);
  replica.wasGuarded = [replica, source].every(({ guard, savedGuard }) => guard?.isOn && savedGuard?.isOn);
  return true;
}

export const hasRestarted = {
  kind: 'refused',
  reason: 'NotConnected',
  message: 'Redis has restarted',
} satisfies Outcome;

export function admit(server: Linked, admitted: readonly string[], runId: string): Outcome {
  if (runIdOf(server) !== runId) return hasRestarted;
  changeGuard(server, { admitted });
  return { kind: 'done' };
}
