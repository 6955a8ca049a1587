import { Looker } from '../../operations/look.ts';
import type { SecretsPort } from '../../ports/secrets.ts';
import type { StoredGroup } from '../../ports/store.ts';
import type { GroupDocument, Look } from '../../render/look.ts';

/** Probes a group read-only while another controller leads it, so that a broken follower is known before it is needed. */
export class FollowerProbe {
  readonly #secrets: SecretsPort;
  #looker: Looker | undefined;
  /** The group and secrets that the looker was connected with. */
  #version = '';
  #stored: StoredGroup | undefined;
  #hasLeader = false;

  constructor(secrets: SecretsPort) {
    this.#secrets = secrets;
  }

  /** One call at a time. Throws UnderstudyError. */
  async look(document: GroupDocument, stored: StoredGroup, hasLeader: boolean): Promise<Look> {
    const { group } = stored;
    [this.#stored, this.#hasLeader] = [stored, hasLeader];
    const version = JSON.stringify([group, this.#secrets.version(group)]);
    if (version !== this.#version) this.close();
    this.#version = version;
    this.#looker ??= await Looker.connect({
      ...document,
      hasPeers: true,
      secrets: this.#secrets,
      record: async () => ({
        generation: group.metadata.generation ?? 0,
        status: this.#stored?.status ?? {},
      }),
      isControllerRunning: async () => this.#hasLeader,
    });
    return this.#looker.look();
  }

  close(): void {
    this.#looker?.close();
    this.#looker = undefined;
  }
}

/** The recorded primary is one, and every other node is a replica: nothing has moved, whatever the database says. */
export function confirmsPrimary({ situation: { observation, status } }: Look): boolean {
  return observation.nodes.every(
    ({ name, redis }) =>
      redis.state === 'answers' && (redis.role === 'primary') === (name === status.currentPrimary),
  );
}
