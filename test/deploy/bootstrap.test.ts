import assert from 'node:assert/strict';
import { execFile, execFileSync } from 'node:child_process';
import { chmodSync, copyFileSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { temporaryFolder } from '../support/temporary-folder.ts';

const script = join(import.meta.dirname, '../../deploy/bootstrap.sh');
/** What the script itself runs, where nothing is to be installed. */
const standard = ['sh', 'dirname', 'cksum', 'cat', 'id', 'env', 'bash'];

interface Machine {
  readonly env: NodeJS.ProcessEnv;
  /** What apt-get was asked for, a line each; here it installs nothing. */
  asked(): string;
}

/** A machine of root's that has none of the programs. */
function bareMachine(context: TestContext): Machine {
  const bin = temporaryFolder(context);
  const log = join(bin, 'asked');
  writeFileSync(log, '');
  for (const name of standard) symlinkSync(whereIs(name), join(bin, name));
  executable(join(bin, 'apt-get'), `echo "$*" >>'${log}'`);
  // sudo of a machine whose user may do everything.
  executable(join(bin, 'sudo'), 'shift; exec "$@"');
  return { env: { PATH: bin, HOME: bin }, asked: () => readFileSync(log, 'utf8') };
}

const whereIs = (name: string): string =>
  execFileSync('sh', ['-c', `command -v ${name}`], { encoding: 'utf8' }).trim();

function executable(file: string, body: string): void {
  writeFileSync(file, `#!${whereIs('sh')}\n${body}\n`);
  chmodSync(file, 0o755);
}

/** Resolves to its stderr; rejects when it fails. */
async function bootstrap(env: NodeJS.ProcessEnv, ...needs: string[]): Promise<string> {
  const { stdout, stderr } = await promisify(execFile)(whereIs('sh'), [script, ...needs], { env });
  assert.equal(stdout, '', 'stdout is the caller’s');
  return stderr;
}

const packages = { openssl: 'openssl', busybox: 'busybox', 'lua5.1': 'lua5.1', kubectl: 'kubernetes-client' };

for (const [need, name] of Object.entries(packages)) {
  test(`a machine without ${need} gets the package ${name}, and is told so`, async (context) => {
    const machine = bareMachine(context);
    const result = await bootstrap(machine.env, need);
    assert.match(machine.asked(), new RegExp(`^install .*${name}$`, 'm'));
    assert.match(result, new RegExp(`installing ${name} with apt-get`));
  });

  test(`a machine with ${need} is left alone`, async (context) => {
    const machine = bareMachine(context);
    executable(join(machine.env.HOME ?? '', need), 'exit 0');
    assert.equal(await bootstrap(machine.env, need), '');
    assert.equal(machine.asked(), '');
  });
}

/** A checkout without Node packages, and an npm that brings them without a Node for this machine. */
function freshCheckout(
  context: TestContext,
  machineNode: string,
): { env: NodeJS.ProcessEnv; script: string } {
  const { env } = bareMachine(context);
  const home = env.HOME ?? '';
  for (const folder of ['deploy', '.cache/node-compile'])
    mkdirSync(join(home, 'checkout', folder), { recursive: true });
  writeFileSync(join(home, 'checkout/package-lock.json'), '{}');
  for (const name of ['mkdir', 'uname']) symlinkSync(whereIs(name), join(home, name));
  executable(join(home, 'npm'), 'mkdir -p node_modules/.bin');
  executable(join(home, 'node'), `echo ${machineNode}`);
  const copy = join(home, 'checkout/deploy/bootstrap.sh');
  copyFileSync(script, copy);
  return { env, script: copy };
}

test('a Node 26 on PATH serves where npm brings none for the machine, and nothing is installed twice', async (context) => {
  const checkout = freshCheckout(context, 'v26.1.0');
  const run = () => promisify(execFile)(whereIs('sh'), [checkout.script], { env: checkout.env });
  assert.match((await run()).stderr, /installing the Node packages/);
  assert.equal((await run()).stderr, '');
});

test('an older Node on PATH does not serve, and what to do is said', async (context) => {
  const checkout = freshCheckout(context, 'v24.21.0');
  await assert.rejects(
    promisify(execFile)(whereIs('sh'), [checkout.script], { env: checkout.env }),
    /install Node 26 and put it on PATH/,
  );
});

test('a machine on which Node does not start gets libatomic1, or is told what Node needs', async (context) => {
  const checkout = freshCheckout(context, 'v20.19.2');
  const home = checkout.env.HOME ?? '';
  const run = () => promisify(execFile)(whereIs('sh'), [checkout.script], { env: checkout.env });
  mkdirSync(join(home, 'checkout/node_modules/.bin'), { recursive: true });
  executable(join(home, 'checkout/node_modules/.bin/node'), '[ -e "$HOME/libatomic1" ]');
  await assert.rejects(run(), /does not start: it needs libatomic/);
  executable(join(home, 'apt-get'), 'for last; do :; done; : >"$HOME/$last"');
  assert.match((await run()).stderr, /installing libatomic1/);
  assert.equal((await run()).stderr, '');
});

test('an installation prints one line, and the output of the installer only if it fails', async (context) => {
  const { env } = bareMachine(context);
  const aptGet = join(env.HOME ?? '', 'apt-get');
  executable(aptGet, 'echo Unpacking; echo debconf >&2');
  assert.equal(await bootstrap(env, 'openssl'), 'understudy: installing openssl with apt-get …\n');
  executable(aptGet, 'echo Unpacking; echo disk full >&2; exit 100');
  await assert.rejects(bootstrap(env, 'openssl'), /Unpacking\ndisk full\n.*could not install openssl/);
});

for (const [need, folder, wanted] of [
  ['apiserver', 'kubernetes', 'kubernetes-server=1.34 kubernetes-client=1.34 etcd'],
  ['redis-6.2', 'redis-6.2', 'redis-server=6.2'],
  ['valkey-9', 'valkey-9', 'valkey-server=9'],
] as const)
  test(`a missing ${need} comes from conda-forge, into the folder the tests look in`, async (context) => {
    const { env, script } = freshCheckout(context, 'v26.1.0');
    const home = env.HOME ?? '';
    executable(join(home, 'micromamba'), 'echo "$*" >"$HOME/asked"');
    await promisify(execFile)(whereIs('sh'), [script, need], { env });
    assert.equal(
      readFileSync(join(home, 'asked'), 'utf8'),
      `create -y -q -p ${home}/checkout/.cache/conda/${folder} --override-channels -c conda-forge ${wanted}\n`,
    );
  });

test('two runs side by side install a program once', async (context) => {
  const { env, script } = freshCheckout(context, 'v26.1.0');
  const home = env.HOME ?? '';
  for (const name of ['flock', 'sleep', 'ln']) symlinkSync(whereIs(name), join(home, name));
  const install = 'sleep 0.3; mkdir -p "$5/bin"; ln -sf "$0" "$5/bin/helm"';
  executable(join(home, 'micromamba'), `echo create >>"$HOME/asked"; ${install}`);
  await Promise.all([1, 2].map(() => promisify(execFile)(whereIs('sh'), [script, 'helm'], { env })));
  assert.equal(readFileSync(join(home, 'asked'), 'utf8'), 'create\n');
});

test('where no kube-apiserver can be had, bootstrap says what to do', async (context) => {
  const { env, script } = freshCheckout(context, 'v26.1.0');
  for (const more of [{}, { KUBEBUILDER_ASSETS: '/nowhere' }])
    await assert.rejects(
      promisify(execFile)(whereIs('sh'), [script, 'apiserver'], { env: { ...env, ...more } }),
      /setup-envtest use -p path.*KUBEBUILDER_ASSETS/s,
    );
});

test('a need that it does not know is an error', async (context) => {
  await assert.rejects(bootstrap(bareMachine(context).env, 'kubctl'), /unknown need 'kubctl'/);
});
