import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { PostgresServer } from '../../../support/postgres/postgres-server.ts';
import { LoopbackDoor } from '../../kubernetes/loopback-door.ts';
import type { Lab } from '../../lab/lab.ts';
import { controllerAddress as host } from '../../lab/lab-nodes.ts';

export const databaseUrl: string = `postgres://postgres:secret-of-the-database@${host}:5432/postgres`;
export const webhookUrl: string = `http://${host}:8099/secret-of-the-webhook`;

export interface Notification {
  readonly kind: string;
  readonly state: string;
  readonly title: string;
  readonly text: string;
}

/** What people get through ntfy. */
export type Message = Pick<Notification, 'title' | 'text'>;

/** The bots' database and a receiver for the webhook and ntfy, reachable from every machine of the lab. */
export interface Services {
  readonly database: PostgresServer;
  readonly notifications: readonly Notification[];
  readonly messages: readonly Message[];
  close(): Promise<void>;
}

export async function startServices(lab: Lab, bots: readonly string[]): Promise<Services> {
  const database = await PostgresServer.start();
  await database.query(`CREATE TABLE bot_status (bot_name text UNIQUE, status text, last_heartbeat timestamp(3), updated_at timestamp(3));
    INSERT INTO bot_status VALUES ${bots.map((bot) => `('quantshift-${bot}', 'STANDBY')`).join()}`);
  const notifications: Notification[] = [];
  const messages: Message[] = [];
  const webhook = createServer((request, response) => {
    json(request).then(
      (body) => {
        const { data, title, message } = body as { data?: Notification; title: string; message: string };
        if (data === undefined) messages.push({ title: title.replace(/^\S+: /, ''), text: message });
        else notifications.push(data);
        response.end();
      },
      () => response.writeHead(400).end(),
    );
  }).listen(0, '127.0.0.1');
  await once(webhook, 'listening');
  const doors = await Promise.all([
    LoopbackDoor.open(database.port, lab.enter([]), { host, port: 5432 }),
    LoopbackDoor.open((webhook.address() as AddressInfo).port, lab.enter([]), { host, port: 8099 }),
  ]);
  const close = async (): Promise<void> => {
    for (const door of doors) await door.close();
    webhook.close();
    await database.stop();
  };
  return { database, notifications, messages, close };
}
