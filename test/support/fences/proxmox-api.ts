import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { TlsAuthority } from '../redis/tls-authority.ts';
import type { Power } from './power.ts';

export interface ProxmoxOptions {
  readonly password: string;
  /** By their IDs. They are on the second member of the cluster, so that an agent has to search. */
  readonly containers: Readonly<Record<string, Power>>;
}

/** Proxmox gives the reason for an error in the status line, and `null` as data. */
type Reply = readonly [status: number, reason: string, data?: unknown];

const username = 'understudy@pve';
const members = ['pve1', 'pve2'];

/** The part of the Proxmox VE API that powers containers (pve.proxmox.com/pve-docs/api-viewer), on loopback. */
export class ProxmoxApi {
  /** For fence_pve, beside ip, ipport, plug and password. */
  readonly parameters = { username, vmtype: 'lxc', pve_node_auto: '1', ssl_insecure: '1' };
  /** Containers that a backup has locked: a task to stop one is accepted, and then fails. */
  readonly locked = new Set<string>();
  /** What the user may do with the containers. */
  readonly privileges = new Set(['VM.Audit', 'VM.PowerMgmt']);
  /** Requests get no reply while this is true. */
  isHung = false;
  /** The member that holds the containers. */
  member = 'pve2';
  password: string;
  /** The cluster's own authority in PEM, as in /etc/pve/pve-root-ca.pem. */
  authority = '';
  readonly #containers: ProxmoxOptions['containers'];
  readonly #server: Server;
  readonly #ticket = `PVE:${username}:${randomUUID()}`;
  readonly #csrfToken = randomUUID();

  private constructor({ password, containers }: ProxmoxOptions, key: Buffer, cert: Buffer) {
    this.password = password;
    this.#containers = containers;
    this.#server = createServer({ key, cert }, async (request, response) => {
      const body = await text(request).catch(() => undefined);
      if (this.isHung || body === undefined) return;
      const [status, reason, data = null] = this.#reply(request, new URLSearchParams(body));
      response
        .writeHead(status, reason, { 'content-type': 'application/json' })
        .end(JSON.stringify({ data }));
    });
  }

  static async start(options: ProxmoxOptions): Promise<ProxmoxApi> {
    const authority = await TlsAuthority.create();
    const { keyFile, certificateFile } = await authority.issue('IP:127.0.0.1');
    const api = new ProxmoxApi(options, await readFile(keyFile), await readFile(certificateFile));
    api.authority = await authority.pem();
    await authority.remove();
    await once(api.#server.listen(0, '127.0.0.1'), 'listening');
    return api;
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  async stop(): Promise<void> {
    const closed = new Promise((resolve) => this.#server.close(resolve));
    this.#server.closeAllConnections();
    await closed;
  }

  #reply({ method, url = '', headers }: IncomingMessage, form: URLSearchParams): Reply {
    const route = `${method} ${url.replace(/^\/api2\/json/, '')}`;
    if (route === 'POST /access/ticket')
      return form.get('username') === username && form.get('password') === this.password
        ? [200, 'OK', { username, ticket: this.#ticket, CSRFPreventionToken: this.#csrfToken }]
        : [401, 'authentication failure'];
    if (!headers.cookie?.includes(`PVEAuthCookie=${this.#ticket}`)) return [401, 'No ticket'];
    if (method !== 'GET' && headers.csrfpreventiontoken !== this.#csrfToken)
      return [401, 'Permission denied - invalid csrf token'];
    if (route === 'GET /nodes') return [200, 'OK', members.map((node) => ({ node, status: 'online' }))];
    const [, member, type, id, verb] =
      /^\w+ \/nodes\/(\w+)\/(lxc|qemu)(?:\/(\d+)\/status\/(\w+))?$/.exec(route) ?? [];
    if (member === undefined) return [501, `Method '${route}' not implemented`];
    const here = member === this.member && type === 'lxc' ? this.#containers : {};
    if (id === undefined)
      return [200, 'OK', this.privileges.has('VM.Audit') ? Object.entries(here).map(summaryOf) : []];
    const needed = method === 'GET' ? 'VM.Audit' : 'VM.PowerMgmt';
    if (!this.privileges.has(needed)) return [403, `Permission check failed (/vms/${id}, ${needed})`];
    const power = here[id];
    if (power === undefined)
      return [500, `Configuration file 'nodes/${member}/${type}/${id}.conf' does not exist`];
    if (method === 'GET' && verb === 'current') return [200, 'OK', summaryOf([id, power])];
    if (method !== 'POST' || (verb !== 'stop' && verb !== 'start'))
      return [501, `Method '${route}' not implemented`];
    if (power.isOn() === (verb === 'start'))
      return [500, `CT ${id} ${power.isOn() ? 'already' : 'not'} running`];
    if (!this.locked.has(id)) void (verb === 'stop' ? power.off() : power.on());
    return [200, 'OK', `UPID:${member}:00001234:00005678:65000000:vz${verb}:${id}:${username}:`];
  }
}

const summaryOf = ([id, power]: readonly [string, Power]): object => ({
  vmid: Number(id),
  name: `ct${id}`,
  status: power.isOn() ? 'running' : 'stopped',
});
