import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import type { Lab } from './lab.ts';

/** Runs a script as root on a host and returns its stdout. Any failing command fails the test. */
export async function shell(lab: Lab, node: string, script: string, input = ''): Promise<string> {
  const { code, stdout, stderr } = await lab.ssh(node, `set -e\n${script}`, { input });
  assert.equal(code, 0, `on ${node}: ${script}\n${stdout}${stderr}`);
  return stdout.trim();
}

/** Turns a host into an operator's machine: no Redis of its own, and a key that root accepts everywhere. */
export async function prepareController(lab: Lab, node: string): Promise<void> {
  const script = 'systemctl disable --now redis-server; umask 077; cat >/root/.ssh/id_ed25519';
  await shell(lab, node, script, readFileSync(lab.privateKeyFile, 'utf8'));
}

/** The checkout is mounted read-only, so without this every command would compile it again. */
export async function cacheCompiledCode(lab: Lab, node: string): Promise<void> {
  await shell(lab, node, 'sed -i "1i export NODE_COMPILE_CACHE=/var/cache/node" /root/.bashrc');
}
