import assert from 'node:assert/strict';
import { inspect } from 'node:util';
import { importFrom } from '../docs/reference/extract/source-tree.ts';
import { installation, Machine } from './machine.ts';
import { releaseFile } from './releases.ts';

/** Has the release in `root` install a node, start the program and preserve a snapshot in epoch 4, and archives that node's files. */
export async function recordNode(root: string, release: string): Promise<void> {
  const installer = await importFrom<
    typeof import('../../controller/adapters/hosts/ssh/node-installation.ts')
  >(root, 'controller/adapters/hosts/ssh/node-installation.ts');
  const { SshHost } = await importFrom<typeof import('../../controller/adapters/hosts/ssh/ssh-host.ts')>(
    root,
    'controller/adapters/hosts/ssh/ssh-host.ts',
  );
  const { NodeScript } = await importFrom<
    typeof import('../../controller/adapters/hosts/ssh/node-script.ts')
  >(root, 'controller/adapters/hosts/ssh/node-script.ts');
  const assertDone = (outcome: { readonly kind: string }): void =>
    assert.equal(outcome.kind, 'done', inspect(outcome));

  await using machine = await Machine.create();
  const admin = await machine.adminLogin();
  assertDone(await installer.installNode(admin, admin, installation, 'install'));
  // c05b4ec installs in one step.
  if ('installTried' in installer)
    assertDone(await installer.installNode(admin, admin, installation, 'guard'));
  const host = new SshHost({
    ...installation,
    login: await machine.controllerLogin(),
    script: await NodeScript.read(),
    probeMs: 20_000,
    // Its name until 0.5.0.
    ...{ lookMs: 20_000 },
  });
  try {
    await host.observe();
    assertDone(await host.startUnits(installation.units, 4));
    const command = { path: '/var/lib/redis/dump.rdb', epoch: 4, replicationId: 'a1b2', offset: 17, keep: 3 };
    // c05b4ec takes positional arguments.
    const args = host.copyAside.length > 1 ? [command.path, command.epoch, command.keep] : [command];
    const copy = await Reflect.apply(host.copyAside, host, args);
    assert.ok(copy.kind === 'done' && copy.value !== 'underway', inspect(copy));
  } finally {
    host.close();
  }
  machine.pack(releaseFile(release, 'node.tar.gz'));
}
