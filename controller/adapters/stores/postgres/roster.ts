import { z } from 'zod';
import type { Peer } from '../../leadership/succession.ts';
import { asFault, type Mirror } from './mirror.ts';
import type { Row } from './table.ts';

const prefix = 'controller/';

const memberSchema = z.object({
  identity: z.string(),
  node: z.string().optional(),
  reach: z.object({ redis: z.array(z.string()).readonly(), hosts: z.array(z.string()).readonly() }),
  /** The database runs on its machine. */
  hasDatabase: z.boolean().optional(),
  /** Why it cannot probe the group. */
  problem: z.string().optional(),
  /** Why it keeps losing the lease. Its terms are too short to say so in status. */
  flapping: z.string().optional(),
  /** The fields of the spec whose secrets it cannot read. */
  unreadable: z.array(z.string()).optional(),
  /** Why it could not use a fence. That does not keep it from leading. */
  fenceProblem: z.string().optional(),
  /** Keyed hashes that show whether two controllers have the same Redis password. */
  passwordTag: z.tuple([z.string(), z.string()]).optional(),
  /** It has shut down. */
  hasLeft: z.boolean().optional(),
});

/** What a controller reports about itself, for one group. */
export type Member = z.infer<typeof memberSchema>;

export const membersIn = (rows: readonly Row[], group: string): Member[] =>
  rows
    .filter((row) => row.group === group && row.kind.startsWith(prefix))
    .flatMap(({ value }) => memberSchema.safeParse(value).data ?? []);

/** The controllers of one group. A row that keeps changing shows that its writer is alive; no clock is compared. */
export class Roster {
  readonly #mirror: Mirror;
  readonly #group: string;
  /** By identity: when (ms) its row was last seen to change. The first sight proves nothing. */
  readonly #heardAt = new Map<string, number>();
  readonly stop: () => void;

  constructor(mirror: Mirror, group: string) {
    this.#mirror = mirror;
    this.#group = group;
    const known = new Set(mirror.rows().flatMap((row) => (row.group === group ? row.kind : [])));
    this.stop = mirror.onChange((key) => {
      const [member] = membersIn([mirror.get(key) ?? []].flat(), group);
      if (member === undefined) return;
      if (known.has(key.kind)) this.#heardAt.set(member.identity, performance.now());
      known.add(key.kind);
    });
  }

  /** A report that fails is followed by another. */
  async report(name: string, member: Member): Promise<void> {
    const key = { group: this.#group, kind: `${prefix}${encodeURIComponent(name)}` };
    await this.#mirror.put(key, member, { expected: 'any' }).catch(asFault);
  }

  /** The other controllers that this process has heard from. */
  peers(identity: string): (Member & Peer)[] {
    return membersIn(this.#mirror.rows(), this.#group).flatMap((member) => {
      const heardAt = this.#heardAt.get(member.identity);
      const isPeer = member.identity !== identity && member.hasLeft !== true;
      return isPeer && heardAt !== undefined ? [{ ...member, heardAt }] : [];
    });
  }
}
