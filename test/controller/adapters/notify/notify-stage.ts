import { stringify } from 'yaml';
import type { SinkSpec } from '../../../../crd/spec/notify-spec.ts';
import { PostgresServer } from '../../../support/postgres/postgres-server.ts';
import { until } from '../../../support/redis/until.ts';
import { GroupStage } from '../../commands/cli/group-stage.ts';
import { compare, Expected, type SinkResult } from './expected.ts';
import { MailServer } from './mail-server.ts';
import { type Mood, PlayedService } from './played-service.ts';
import { serviceNames } from './service-schemas.ts';
import { secretsOf, sinkFor } from './sinks.ts';

const group = 'stage';
const table = `CREATE TABLE bot_status (bot_name text, host text, status text, PRIMARY KEY (bot_name, host));
INSERT INTO bot_status VALUES ('bot', 'a', 'UNKNOWN'), ('bot', 'b', 'UNKNOWN')`;

/** A real group with a sink of every kind, and all that they lead to. */
export class NotifyStage {
  readonly group: GroupStage;
  readonly services: readonly PlayedService[];
  readonly #mail: MailServer;
  readonly #database: PostgresServer;
  readonly #expected = new Expected();
  readonly #pollTimer: NodeJS.Timeout;

  private constructor(
    stage: GroupStage,
    others: { services: readonly PlayedService[]; mail: MailServer; database: PostgresServer },
  ) {
    this.group = stage;
    this.services = others.services;
    this.#mail = others.mail;
    this.#database = others.database;
    this.#pollTimer = setInterval(() => void this.#poll().catch(() => undefined), 15);
  }

  static async start(): Promise<NotifyStage> {
    const services = await Promise.all(serviceNames.map((name) => PlayedService.start(name)));
    const [mail, database] = await Promise.all([MailServer.start(), PostgresServer.start()]);
    await database.query(table);
    for (const service of services) Object.assign(process.env, secretsOf(service));
    Object.assign(process.env, { SMTP: mail.url, DATABASE: database.socketUrl });
    const statement = 'UPDATE bot_status SET status = $role WHERE bot_name = $unit AND host = $node';
    const sinks: SinkSpec[] = [
      ...services.map((service) => ({ ...sinkFor(service), afterSeconds: 5 })),
      { email: { smtpFrom: { env: 'SMTP' }, to: ['ops@example.org'] }, afterSeconds: 5 },
      { postgres: { connectionFrom: { env: 'DATABASE' }, statement } },
    ];
    const spec = stringify({ notify: sinks, acknowledge: [{ reason: 'NoPersistence' }] })
      .replace(/^/gm, '  ')
      .trimEnd();
    const stage = await GroupStage.start({ unit: true, spec: `${spec}\n` });
    return new NotifyStage(stage, { services, mail, database });
  }

  /** Makes every service behave so; the mail server and the database can only be there or not. */
  async all(mood: Mood): Promise<void> {
    await Promise.all(this.services.map((service) => service.be(mood)));
    if (mood === 'away') await Promise.all([this.#mail.halt(), this.#database.halt()]);
  }

  async back(): Promise<void> {
    await this.all('well');
    await Promise.all([this.#mail.launch(), this.#database.launch()]);
  }

  /** Moves the primary: a message for everybody. */
  async move(): Promise<void> {
    const { currentPrimary } = await this.group.status();
    const { code, err } = await this.group.command('switchover', currentPrimary === 'a' ? 'b' : 'a');
    if (code !== 0) throw new Error(err);
  }

  /** Until nothing is left to send. */
  async delivered(timeoutMs = 90_000): Promise<void> {
    await this.group.untilStatus(
      'every sink to have taken its messages',
      ({ notices }) => notices !== undefined && notices.last > 0 && notices.outbox === undefined,
      { timeoutMs, everyMs: 50 },
    );
    await until(
      'the table to show where the bot runs',
      async () => (await this.#tableIsRight()) || undefined,
      {
        timeoutMs,
        everyMs: 100,
      },
    );
  }

  async results(): Promise<readonly SinkResult[]> {
    if (this.#expected.unseen > 0)
      throw new Error(`${this.#expected.unseen} messages were not seen on record`);
    const mails = this.#mail.mails.map((mail) => /^Message-ID: <(.*)@understudy>$/im.exec(mail)?.[1] ?? '');
    const got = [
      ...this.services.map(({ name, taken }) => ({
        name,
        ids: taken.map(({ id }) => id).filter((id) => id !== ''),
      })),
      { name: 'email', ids: mails },
    ];
    const isRight = await this.#tableIsRight();
    return [
      ...got.map(({ name, ids }) => compare(name, ids, this.#expected.idsFor(name))),
      { name: 'postgres', delivered: isRight ? 1 : 0, duplicates: 0, lost: isRight ? 0 : 1, inOrder: true },
    ];
  }

  get faults(): readonly string[] {
    return this.services.flatMap(({ faults }) => faults);
  }

  async stop(): Promise<void> {
    clearInterval(this.#pollTimer);
    await this.group.stop();
    await Promise.all([
      ...this.services.map((service) => service.stop()),
      this.#mail.stop(),
      this.#database.stop(),
    ]);
  }

  async #poll(): Promise<void> {
    this.#expected.note(await this.group.status(), group);
  }

  async #tableIsRight(): Promise<boolean> {
    const { currentPrimary } = await this.group.status();
    const rows = (await this.#database.query('SELECT host, status FROM bot_status')) as {
      host: string;
      status: string;
    }[];
    return rows.every(({ host, status }) => status === (host === currentPrimary ? 'PRIMARY' : 'STANDBY'));
  }
}
