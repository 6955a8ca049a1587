import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import type { FailoverGroup } from '../../../crd/failover-group.ts';
import { attempt } from '../../ports/error-code.ts';
import { writeDurably } from '../files/durable-write.ts';

/** The current password and four previous ones: the controller can log in to a node that missed that many changes. */
const maxPasswords = 5;

export const newestPasswords = (...lists: (readonly string[])[]): string[] =>
  [...new Set(lists.flat())].slice(0, maxPasswords);

/** `owner`: see `ownerOf`. `passwords`: the newest first. */
const entrySchema = z.object({ owner: z.array(z.string()), passwords: z.array(z.string()) });
type Entry = z.infer<typeof entrySchema>;

const nameOf = ({ metadata }: FailoverGroup): string => `${metadata.namespace ?? ''}/${metadata.name}`;

/** Identifies a group, since a name can be reused: by its UID or, without one, by any of its servers. */
function ownerOf({ metadata: { uid }, spec }: FailoverGroup): string[] {
  return uid === undefined ? spec.nodes.map(({ redis }) => `${redis.host}:${redis.port}`) : [uid];
}

/** Remembers each group's recent Redis passwords, so that the controller can log in to a node that missed a change. */
export class GroupPasswords {
  readonly #folder: string | undefined;
  readonly #entries = new Map<string, Entry>();

  /** `folder` keeps them for the next process. It is in memory (systemd's RuntimeDirectory), so a reboot empties it. */
  constructor(folder?: string) {
    this.#folder = folder;
  }

  /** Returns the group's passwords, newest first. */
  recall(group: FailoverGroup): readonly string[] {
    const name = nameOf(group);
    const entry = this.#entries.get(name) ?? parseFile(this.#path(name), entrySchema);
    if (entry === undefined) return [];
    return ownerOf(group).some((one) => entry.owner.includes(one)) ? entry.passwords : [];
  }

  /** Records the current password before it is used, and returns the previous ones. Never rejects. */
  async remember(group: FailoverGroup, password: string): Promise<readonly string[]> {
    const name = nameOf(group);
    const passwords = newestPasswords([password], this.recall(group));
    const entry = { owner: ownerOf(group), passwords };
    this.#entries.set(name, entry);
    const [path, text] = [this.#path(name), JSON.stringify(entry)];
    // A failed write is ignored: only a process that starts in the middle of a password change needs the file.
    if (path !== undefined && text !== attempt(() => readFileSync(path, 'utf8')))
      await writeDurably(path, text, 0o600).catch(() => undefined);
    return passwords.slice(1);
  }

  /** Forgets the groups that are not among these, and returns the passwords that remain. */
  keepOnly(groups: readonly FailoverGroup[]): string[] {
    const names = new Set(groups.map(nameOf));
    for (const name of this.#entries.keys()) if (!names.has(name)) this.#entries.delete(name);
    return [...this.#entries.values()].flatMap(({ passwords }) => passwords);
  }

  #path(key: string): string | undefined {
    const hash = createHash('sha256').update(key).digest('hex').slice(0, 16);
    return this.#folder === undefined ? undefined : join(this.#folder, `passwords-${hash}`);
  }
}

function parseFile<T>(path: string | undefined, schema: z.ZodType<T>): T | undefined {
  return path === undefined ? undefined : attempt(() => schema.parse(JSON.parse(readFileSync(path, 'utf8'))));
}
