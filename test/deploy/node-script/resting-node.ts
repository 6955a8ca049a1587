import { mkdir, readFile, rename, rm, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { RedisServer } from '../../support/redis/redis-server.ts';
import { until } from '../../support/redis/until.ts';
import { group, NodeStage } from './node-stage.ts';

export const unit = 'bot.service';
export const run = `root/run/understudy/${group}`;
export const patiently = { timeoutMs: 90_000 };
export const uptime = async () => Number.parseFloat(await readFile('/proc/uptime', 'utf8'));

/** A real primary with a replica, on a real clock, and a watchdog that has come to rest under a long renewal. */
export async function restingNode(
  t: TestContext,
  shell: readonly string[],
  prepare?: (stage: NodeStage) => unknown,
) {
  const stage = await NodeStage.set(shell);
  const primary = await RedisServer.start({ config: ['repl-ping-replica-period 1'] });
  const replica = await RedisServer.start({
    password: primary.password,
    config: [`replicaof 127.0.0.1 ${primary.port}`, `masterauth "${primary.password}"`],
  });
  const renew = async (seconds: number) => {
    await stage.put(`${run}/next`, `${((await uptime()) + seconds).toFixed(2)}\n`);
    await rename(join(stage.folder, run, 'next'), join(stage.folder, run, 'lease'));
  };
  for (const file of ['stubs/sleep', 'root/proc/uptime']) await rm(join(stage.folder, file));
  await symlink('/proc/uptime', join(stage.root, 'proc/uptime'));
  await mkdir(join(stage.root, 'bin'));
  await stage.command('bash', '#!/bin/sh\nexec /bin/bash "$@"\n');
  await symlink(join(stage.folder, 'stubs/bash'), join(stage.root, 'bin/bash'));
  await stage.useReal('redis-cli');
  await stage.unit(unit, 'active');
  await stage.put(`${run}/terms`, `ab 1 ${primary.port} 127.0.0.1:${replica.port} ${unit}\n`);
  await stage.put(`${run}/login`, `default\n${primary.password}\n`);
  await stage.put('root/run/systemd/generator/unit', '');
  await renew(600);
  await prepare?.(stage);
  const isAcknowledged = async () => /online,offset=[1-9]/.test(String(await primary.info('slave0')));
  await until('the replica acknowledges', isAcknowledged, patiently);
  const start = () => stage.run(['watch', group], { detached: true });
  let watchdog = start();
  const pid = async () => Number.parseInt((await stage.get(`${run}/started`)) ?? '', 10);
  /** Its process group stands in for the cgroup of its unit. */
  const signalAll = async (signal: NodeJS.Signals) => process.kill(-(await pid()), signal);
  /** As systemd does after it has killed every process of the unit. */
  const restart = async (signal: NodeJS.Signals = 'SIGKILL') => {
    await signalAll(signal);
    await watchdog;
    watchdog = start();
  };
  t.after(async () => {
    await rm(join(stage.folder, run, 'terms'), { force: true });
    await watchdog;
    await Promise.all([stage.strike(), primary.stop(), replica.stop()]);
  });
  const isConnected = async () =>
    / name=understudy-watchdog /.test(String(await primary.call('CLIENT', 'LIST', 'TYPE', 'normal')));
  await until('it stays connected', isConnected, patiently);
  const stopped = () => until('it stops', async () => (await stage.stateOf(unit)) === 'inactive', patiently);
  return {
    stage,
    primary,
    replica,
    renew,
    pid,
    signalAll,
    restart,
    isConnected,
    stopped,
    ended: () => watchdog,
  };
}
