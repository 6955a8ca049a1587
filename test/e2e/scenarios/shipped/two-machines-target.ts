import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import type { Status } from '../../../../crd/status.ts';
import { pairFailover } from '../../../../reconcilers/adopt/group-draft.ts';
import { shellWord } from '../../../../reconcilers/facts/shell-word.ts';
import type { PostgresServer } from '../../../support/postgres/postgres-server.ts';
import type { CommandResult } from '../../lab/command.ts';
import type { Lab } from '../../lab/lab.ts';
import { controllerAddress, hypervisorNode } from '../../lab/lab-nodes.ts';
import { atReadersPace, blocksOf, guide, unattended } from '../../lab/page-blocks.ts';
import { shell } from '../../lab/shell.ts';
import { nodeNames } from '../group-document.ts';
import { buildPackage, releasedPackage, upgradeWith, uploadPackage } from './debian-package.ts';
import { stateTable } from './leadership.ts';
import { type Features, type SpecFields, type Target, type TargetKind, withFields } from './target.ts';

const password = 'secret-of-the-store';

/** The Debian package on both nodes, with the bots' PostgreSQL as store. Commands run on the nodes in turn. */
class TwoMachines implements Target {
  readonly backupStore = {
    ssh: { host: hypervisorNode.address, user: 'archive', directory: '/home/archive/backups' },
  };
  readonly machines = nodeNames;
  readonly #lab: Lab;
  readonly #database: PostgresServer;
  #commands = 0;
  #package: Promise<string> | undefined;

  constructor(lab: Lab, database: PostgresServer) {
    this.#lab = lab;
    this.#database = database;
  }

  /** Every run has a new database. With `--keep`, the controllers fill it from their copies. */
  static async open(lab: Lab, database: PostgresServer): Promise<TwoMachines> {
    const [, statements = ''] = /```sql\n(.*?)```/s.exec(guide('two-machines')) ?? [];
    await database.query(statements.replace('YOUR-PASSWORD', password));
    const target = new TwoMachines(lab, database);
    await target.#onBoth('[ ! -e /etc/understudy/store-url ] || systemctl restart understudy');
    return target;
  }

  addressFor(node: string): string {
    return this.#lab.address(node);
  }

  secretSource(name: string): object {
    return { file: `/etc/understudy/${name}` };
  }

  install(): Promise<void> {
    return this.#install(this.#ownPackage());
  }

  installReleasedPackage(checkout: string): Promise<void> {
    return this.#install(releasedPackage(this.#lab, checkout));
  }

  async upgradePackage(node: string = assert.fail('name one of the two machines')): Promise<void> {
    await upgradeWith(this.#lab, node, await this.#ownPackage());
  }

  async #install(file: Promise<string>): Promise<void> {
    await Promise.all(nodeNames.map((node) => this.prepareNode(node, file)));
    await this.#onBoth(
      'umask 077; cat >/root/.ssh/id_ed25519',
      readFileSync(this.#lab.privateKeyFile, 'utf8'),
    );
    await this.#onBoth(
      'umask 077; cat >/root/store-url',
      `postgres://understudy:${password}@${controllerAddress}/postgres\n`,
    );
    const [, setUp] = blocksOf(guide('two-machines'), '2. ');
    assert.ok(setUp);
    assert.match(await atReadersPace(this.#on('ct100', unattended(setUp.script))), /quantshift is protected/);
  }

  async prepareNode(node: string, file: Promise<string> = this.#ownPackage()): Promise<void> {
    await uploadPackage(this.#lab, node, await file);
    const [install] = blocksOf(guide('two-machines'), '2. ');
    assert.ok(install);
    await atReadersPace(this.#on(node, unattended(install.script)));
  }

  async enable({ secrets, spec }: Features): Promise<void> {
    const key = await this.#on('ct101', 'cat /etc/understudy/ssh-key.pub');
    await this.#on(
      'hypervisor',
      `useradd -m -p '*' archive; su archive -c 'mkdir ~/.ssh ~/backups; cat >~/.ssh/authorized_keys'`,
      `${key}\n`,
    );
    await this.#onBoth(
      "printf 'UNDERSTUDY_SENTINEL=26379\\nUNDERSTUDY_HTTP=0.0.0.0:8080\\n' >>/etc/default/understudy",
    );
    for (const [name, value] of Object.entries(secrets))
      await this.#on('ct100', `umask 077; cat >/etc/understudy/${name}`, `${value}\n`);
    const exported = await this.groupYaml();
    const written = { lease: 'Always', ...pairFailover };
    assert.deepEqual(parse(exported).spec.failover, written);
    const failover = { ...written, ...(spec.failover as object) };
    await this.#on('ct100', 'cat >/root/edited.yaml', withFields(exported, { ...spec, failover }));
    const [change] = blocksOf(guide('two-machines'), 'Change the group');
    await this.#on(
      'ct100',
      `edit() { cp /root/edited.yaml "$1"; }; EDITOR=edit\n${unattended(change?.script ?? '')}`,
    );
  }

  async updateNodes(): Promise<void> {
    await this.#on('ct100', 'understudy setup --yes');
  }

  groupYaml(): Promise<string> {
    return this.#on('ct100', 'understudy export');
  }

  async editSpec(fields: SpecFields): Promise<void> {
    await this.#on(
      this.#next(),
      'cat >/root/next.yaml; understudy apply -f /root/next.yaml',
      withFields(await this.groupYaml(), fields),
    );
  }

  understudy(...args: string[]): Promise<CommandResult> {
    return this.#lab.ssh(this.#next(), ['understudy', ...args].map(shellWord).join(' '));
  }

  async status(): Promise<Status> {
    const rows = await this.#database
      .query(`SELECT value FROM ${stateTable} WHERE kind = 'status'`)
      .catch(() => []);
    return (rows[0] as { value: { status: Status } } | undefined)?.value.status ?? {};
  }

  async redisPassword(): Promise<string> {
    const [one = '', other] = await this.#onBoth('cat /etc/understudy/redis-password');
    assert.equal(one, other, 'the controllers have different passwords');
    assert.ok(!JSON.stringify(await this.#database.query(`TABLE ${stateTable}`)).includes(one));
    return one;
  }

  async restartController(): Promise<void> {
    await this.#onBoth('systemctl kill -s KILL understudy');
  }

  /** One node loses its secrets and state, and gets them from the other. */
  async rebuildController(): Promise<void> {
    await this.#on(
      'ct101',
      `systemctl disable --now understudy
      find /etc/understudy /var/lib/private/understudy-*/ -mindepth 1 ! -name '*.conf' -delete`,
    );
    await this.#on('ct100', 'understudy setup --yes');
  }

  async remove(): Promise<void> {
    const [teardown, purge] = blocksOf(guide('upgrading'), 'Uninstall');
    assert.ok(teardown && purge);
    await this.#on('ct101', unattended(teardown.script));
    assert.deepEqual(
      await this.#onBoth('ls /etc/understudy'),
      nodeNames.map(() => 'database-url\nwebhook-url'),
    );
    await this.#onBoth(`rm /etc/understudy/*\n${unattended(purge.script)}`);
  }

  async log(): Promise<string> {
    const logs = await Promise.all(
      nodeNames.map((node) => this.#lab.ssh(node, 'journalctl -o cat -u understudy -u understudy-secrets')),
    );
    const lines = logs.flatMap(({ stdout }, at) =>
      stdout.split('\n').map((line) => `${line} ${nodeNames[at]}`),
    );
    const timeOf = (line: string) => /"time":"(.*?)"/.exec(line)?.[1] ?? '';
    return lines.sort((one, other) => timeOf(one).localeCompare(timeOf(other))).join('\n');
  }

  #ownPackage(): Promise<string> {
    this.#package ??= buildPackage(this.#lab);
    return this.#package;
  }

  #next(): string {
    this.#commands += 1;
    return this.#commands % 2 === 0 ? 'ct100' : 'ct101';
  }

  #on(node: string, script: string, input = ''): Promise<string> {
    return shell(this.#lab, node, script, input);
  }

  #onBoth(script: string, input = ''): Promise<string[]> {
    return Promise.all(nodeNames.map((node) => this.#on(node, script, input)));
  }
}

export const twoMachines: TargetKind = {
  hosts: 2,
  open: (lab, { database }) => TwoMachines.open(lab, database),
};
