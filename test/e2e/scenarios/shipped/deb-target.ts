import assert from 'node:assert/strict';
import { copyFileSync, existsSync, readFileSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { parseDocument } from 'yaml';
import type { Status } from '../../../../crd/status.ts';
import { lanFailover } from '../../../../reconcilers/adopt/group-draft.ts';
import { shellWord } from '../../../../reconcilers/facts/shell-word.ts';
import type { CommandResult } from '../../lab/command.ts';
import type { Lab } from '../../lab/lab.ts';
import { atReadersPace, blocksOf, guide, unattended } from '../../lab/page-blocks.ts';
import { prepareController, shell } from '../../lab/shell.ts';
import { buildPackage, releasedPackage, upgradeWith, upload, uploadPackage } from './debian-package.ts';
import { type Features, type SpecFields, type Target, type TargetKind, withFields } from './target.ts';

const controller = 'ct102';
const groupFile = '/var/lib/understudy-controller/quantshift.yaml';
const archive = '/root/understudy-controller.tgz';

/** The Debian package on a third host, operated with the commands of the guides. */
export class DebTarget implements Target {
  readonly backupStore = { directory: '/var/lib/understudy-controller/backups' };
  readonly machines = [controller];
  readonly #lab: Lab;
  #built: Promise<string> | undefined;

  /** `built` replaces the package of this checkout. */
  constructor(lab: Lab, built?: Promise<string>) {
    this.#built = built;
    this.#lab = lab;
  }

  addressFor(): string {
    return this.#lab.address(controller);
  }

  secretSource(name: string): object {
    return { file: `/etc/understudy/${name}` };
  }

  /** The first half of `install`, before `setup`. */
  async unpack(): Promise<void> {
    await this.#prepareMachine();
    await this.#installPackage();
  }

  async install(): Promise<void> {
    await this.unpack();
    assert.match(await this.#follow('two-hosts', '2. '), /quantshift is protected/);
    const exposure = await this.#on('systemd-analyze security --no-pager understudy.service | tail -n 1');
    assert.ok(Number(/: (\d+\.\d+)/.exec(exposure)?.[1]) < 3, exposure);
  }

  async enable({ secrets, spec }: Features): Promise<void> {
    await this.#follow('clients', 'Sentinel protocol');
    await this.#follow('monitoring', 'Web UI');
    await this.#on("sed -i 's/^UNDERSTUDY_HTTP=/&0.0.0.0:/' /etc/default/understudy");
    await this.#storeSecrets(secrets);
    const written = parseDocument(await this.groupYaml()).toJS().spec.failover;
    assert.partialDeepStrictEqual(written, lanFailover);
    await this.editSpec({ ...spec, failover: { ...written, ...(spec.failover as object) } });
    await this.updateNodes();
  }

  async updateNodes(): Promise<void> {
    await this.#follow('two-hosts', 'Change the group');
  }

  groupYaml(): Promise<string> {
    return this.#on(`cat ${groupFile}`);
  }

  async editSpec(fields: SpecFields): Promise<void> {
    const edited = withFields(await this.groupYaml(), fields);
    await this.#on(`cat >${groupFile}.new; mv ${groupFile}.new ${groupFile}`, edited);
  }

  understudy(...args: string[]): Promise<CommandResult> {
    return this.#lab.ssh(controller, ['understudy', ...args].map(shellWord).join(' '));
  }

  async status(): Promise<Status> {
    const file = join(
      this.#lab.disk(controller),
      'var/lib/private/understudy-controller/quantshift.status.json',
    );
    return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as { status: Status }).status : {};
  }

  redisPassword(): Promise<string> {
    return this.#on('cat /etc/understudy/redis-password');
  }

  async restartController(): Promise<void> {
    await this.#on('systemctl kill -s KILL understudy');
  }

  powerOff(): Promise<void> {
    return this.#lab.kill(controller);
  }

  async powerOn(): Promise<void> {
    await this.#lab.boot(controller);
    await this.#hideCheckout();
  }

  async rebuildController(): Promise<void> {
    const [save, restore] = blocksOf(guide('maintenance'), 'Rebuild the controller');
    assert.ok(save && restore);
    await this.#on(save.script);
    const saved = join(this.#lab.folder, basename(archive));
    copyFileSync(join(this.#lab.disk(controller), archive), saved);
    await this.#replaceMachine();
    await this.#installPackage();
    await upload(this.#lab, controller, saved);
    await this.#on(`${restore.script}\nsystemctl is-enabled understudy`);
  }

  async remove(): Promise<void> {
    await this.#follow('upgrading', 'Uninstall');
    assert.equal(await this.#on("find /etc/systemd /usr /run/systemd/units -name '*understudy*'"), '');
    assert.equal(await this.#on("ss -Hltn '( sport = 8080 or sport = 26379 )'"), '');
    assert.equal(await this.#on('ls /etc/understudy'), 'database-url\npage-token\nwebhook-url');
  }

  async installReleasedPackage(checkout: string): Promise<void> {
    await this.#replaceMachine();
    await this.#installPackage(releasedPackage(this.#lab, checkout));
    assert.match(await this.#follow('two-hosts', '2. '), /quantshift is protected/);
  }

  async upgradePackage(): Promise<void> {
    await upgradeWith(this.#lab, controller, await this.#ownPackage());
  }

  log(): Promise<string> {
    return this.#on('journalctl -o cat -u understudy -u understudy-secrets');
  }

  #on(script: string, input = ''): Promise<string> {
    return shell(this.#lab, controller, script, input);
  }

  #follow(page: string, heading: string): Promise<string> {
    const blocks = blocksOf(guide(page), heading).filter(({ where }) => where.startsWith('the controller'));
    return atReadersPace(this.#on(blocks.map(({ script }) => unattended(script)).join('')));
  }

  async #storeSecrets(secrets: Features['secrets']): Promise<void> {
    for (const [name, value] of Object.entries(secrets))
      await this.#on(`umask 077; cat >/etc/understudy/${name}`, `${value}\n`);
  }

  async #prepareMachine(): Promise<void> {
    await prepareController(this.#lab, controller);
    await this.#hideCheckout();
  }

  /** The package must work without the repository, which every lab host has mounted. */
  async #hideCheckout(): Promise<void> {
    await this.#on('mount -t tmpfs none /opt/understudy');
  }

  async #replaceMachine(): Promise<void> {
    await this.#lab.kill(controller);
    rmSync(join(this.#lab.disk(controller), '..'), { recursive: true });
    await this.#lab.up({ nodes: 3, hypervisor: true });
    await this.#prepareMachine();
  }

  #ownPackage(): Promise<string> {
    this.#built ??= buildPackage(this.#lab);
    return this.#built;
  }

  async #installPackage(file: Promise<string> = this.#ownPackage()): Promise<void> {
    await uploadPackage(this.#lab, controller, await file);
    await this.#follow('two-hosts', '1. ');
  }
}

export const deb: TargetKind = { hosts: 3, open: async (lab) => new DebTarget(lab) };
