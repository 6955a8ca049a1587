import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pairFailover } from '../../../../reconcilers/adopt/group-draft.ts';
import { runCommand } from '../../../support/controller/controller-process.ts';
import { PostgresServer } from '../../../support/postgres/postgres-server.ts';
import { controllerName } from '../chaos-stage.ts';
import { Door } from '../door.ts';
import { clientAddress, TwinStage } from './twin-stage.ts';

const port = 5_432;

/** The controller keeps the group in PostgreSQL, which it reaches through a door of its own. */
export class DatabaseTwinStage extends TwinStage {
  databaseDoor!: Door;
  #postgres!: PostgresServer;
  readonly #urlFile = join(this.folder, 'store-url');

  override get ordinarySpec(): TwinStage['ordinarySpec'] {
    return { ...super.ordinarySpec, failover: pairFailover };
  }

  override async raise(): Promise<void> {
    await super.raise();
    this.#postgres = await PostgresServer.start();
    this.#openDatabaseDoor();
    writeFileSync(this.#urlFile, `postgres://postgres@${clientAddress}:${port}/postgres\n`, { mode: 0o600 });
    const { code, err } = await runCommand([
      'apply',
      '--file',
      this.groupFile,
      '--database-from',
      this.#urlFile,
    ]);
    if (code !== 0) throw new Error(`apply failed: ${err}`);
  }

  override async strike(): Promise<void> {
    // Both are absent if the lab did not come up.
    this.databaseDoor?.close();
    await this.#postgres?.stop();
    await super.strike();
  }

  /** The door closes first: a server that is shutting down would wait for its idle connection. */
  async stopDatabase(): Promise<void> {
    this.databaseDoor.close();
    await this.#postgres.halt();
  }

  async startDatabase(): Promise<void> {
    await this.#postgres.launch();
    this.#openDatabaseDoor();
  }

  #openDatabaseDoor(): void {
    const hosts = { own: clientAddress, target: '127.0.0.1' };
    this.databaseDoor = Door.open(
      { own: port, target: this.#postgres.port, hosts },
      () => controllerName,
      '',
    );
  }

  override runArguments(): readonly string[] {
    return ['run', '--database-from', this.#urlFile, '--identity', controllerName, ...this.flags];
  }
}
