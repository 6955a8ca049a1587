import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { writeDurably } from '../stores/file/durable-write.ts';

const keptSchema = z.object({
  value: z.string().optional(),
  former: z.string().optional(),
  /** The passwords before `former`, the newest first. */
  earlier: z.array(z.string()).optional(),
});

/** A password and its former values. The next process needs them for nodes that still accept only an old one. */
export type Passwords = z.infer<typeof keptSchema>;

/** Keeps passwords in a folder in memory (systemd's RuntimeDirectory), which a reboot empties. */
export class KeptPassword {
  readonly #file: string;

  /** `source`: the file that the password comes from. */
  constructor(folder: string, source: string) {
    this.#file = join(folder, `password-${createHash('sha256').update(source).digest('hex').slice(0, 16)}`);
  }

  read(): Passwords {
    try {
      return keptSchema.parse(JSON.parse(this.#text() ?? ''));
    } catch {
      return {};
    }
  }

  /** A failed write is ignored: only a process that starts in the middle of a password change needs the file. */
  async write(passwords: Passwords): Promise<void> {
    const text = JSON.stringify(passwords);
    if (text === this.#text()) return;
    await writeDurably(this.#file, text, 0o600).catch(() => undefined);
  }

  #text(): string | undefined {
    try {
      return readFileSync(this.#file, 'utf8');
    } catch {
      return undefined;
    }
  }
}
