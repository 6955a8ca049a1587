/** The Sentinel and HTTP ports of the packaged service, as clients on other machines see them. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { reapOnExit } from '../../../../controller/commands/demo/reap-on-exit.ts';
import { until } from '../../../support/redis/until.ts';
import { repository } from '../../../support/repository.ts';
import { run } from '../../lab/command.ts';
import { controllerAddress } from '../../lab/lab-nodes.ts';
import { guide } from '../../lab/page-blocks.ts';
import type { Scenario } from '../scenario.ts';
import type { Site } from '../shipped/site.ts';

const controller = 'ct102';
const options = '/etc/default/understudy';
const dropIns = '/run/systemd/system/understudy.service.d';
const patience = { timeoutMs: 60_000, everyMs: 100 };

const restartWith = (setting: string): string =>
  `mkdir -p ${dropIns}; printf '[Service]\\n${setting}\\n' >${dropIns}/case.conf
  systemctl daemon-reload; systemctl restart understudy || :`;
const crash = 'systemctl kill -s KILL understudy';
const restartAsShipped = `rm -r ${dropIns}; systemctl daemon-reload; systemctl restart understudy`;

/** Asks both ports for the primary on new connections, without a retry, until a new process has answered. */
async function answersThrough(site: Site, primary: string, script: string): Promise<void> {
  const { lab } = site;
  const host = lab.address(controller);
  const questions = [
    [
      `redis-cli -h ${host} -p 26379 SENTINEL get-master-addr-by-name quantshift`,
      `${lab.address(primary)}\n6379`,
    ],
    [`busybox wget -qO- http://${host}:8080/quantshift/${primary}/primary`, `${primary}: primary`],
    [`busybox wget -qO- http://${host}:8080/readyz`, 'ok'],
  ];
  const pid = (): Promise<string> => site.on(controller, 'systemctl show -P MainPID understudy');
  const before = await pid();
  // A connection that the process has accepted dies with it, so the questions begin after a crash.
  if (script === crash) await site.on(controller, script);
  const wrong: string[] = [];
  const state = { isOver: false };
  const asking = questions.map(async ([command, expected]) => {
    for (let isLast = false; !isLast;) {
      isLast = state.isOver;
      const { stdout, stderr } = await lab.ssh('hypervisor', `timeout 30 ${command}`);
      if (stdout.trim() !== expected) wrong.push(`${command}: ${stdout}${stderr}`);
    }
  });
  try {
    if (script !== crash) await site.on(controller, script);
    await until('a new process runs', async () => !['0', before].includes(await pid()), patience);
  } finally {
    state.isOver = true;
    await Promise.all(asking);
  }
  assert.deepEqual(wrong, [], script);
}

async function untilListening(site: Site, expected: readonly string[]): Promise<void> {
  const list = "ss -Hltn '( sport = 8080 or sport = 26379 or sport = 26380 )' | awk '{print $4}' | sort";
  const isSo = async (): Promise<boolean> => (await site.on(controller, list)) === expected.join('\n');
  await until(`the open ports are: ${expected.join(', ') || 'none'}`, isSo, patience);
}

/** HAProxy, set up by the guide, must not change the state of a server during `work`. */
async function proxyKeepsState(site: Site, standby: string, work: () => Promise<void>): Promise<void> {
  const { lab } = site;
  await run(['sh', join(repository, 'deploy/bootstrap.sh'), 'haproxy']);
  const file = join(lab.folder, 'haproxy.cfg');
  const printed = /```haproxy\n([\s\S]*?)```/.exec(guide('clients'))?.[1] ?? '';
  writeFileSync(
    file,
    printed.replace(`agent-addr ${controllerAddress}`, `agent-addr ${lab.address(controller)}`),
  );
  const unpacked = join(repository, '.cache/debian/usr');
  const [command = '', ...args] = lab.enter([join(unpacked, 'sbin/haproxy'), '-db', '-f', file]);
  const env = { ...process.env, LD_LIBRARY_PATH: join(unpacked, 'lib/x86_64-linux-gnu') };
  const proxy = spawn(command, args, { env, stdio: ['ignore', 'ignore', 'pipe'] });
  reapOnExit(proxy);
  let log = '';
  proxy.stderr.on('data', (text: Buffer) => {
    log += text;
  });
  const changes = (): string[] => log.match(/\w+ is (UP|DOWN)/g) ?? [];
  try {
    await until('HAProxy has heard the agent', async () => changes().length > 0, patience);
    await work();
    assert.deepEqual(changes(), [`${standby} is DOWN`], log);
  } finally {
    proxy.kill('SIGKILL');
  }
}

export const heldPorts: Scenario<'deb'> = {
  name: 'held ports',
  about: 'Connections wait through a restart, a crash and an upgrade. A stop or a crash loop refuses them.',
  on: ['deb'],
  async run(site, { primary, standby }) {
    const both = ['0.0.0.0:26379', '0.0.0.0:8080'];
    await proxyKeepsState(site, standby, async () => {
      await answersThrough(site, primary, 'systemctl restart understudy');
      await answersThrough(site, primary, crash);
      await answersThrough(site, primary, 'dpkg -i understudy_*.deb');
      // Longer than HAProxy waits for its agent.
      await answersThrough(site, primary, restartWith('ExecStartPre=/bin/sleep 5'));

      for (const fault of ['ExecStartPre=/bin/false', 'LoadCredential=absent:/etc/understudy/absent']) {
        await site.on(controller, restartWith(fault));
        await untilListening(site, []);
        await site.on(controller, restartAsShipped);
        await site.untilClientsReach(primary, [primary]);
        await answersThrough(site, primary, 'systemctl restart understudy');
      }

      await site.on(controller, 'systemctl stop understudy');
      await untilListening(site, []);
      await site.on(controller, `cp ${options} options; systemctl start understudy`);
      await untilListening(site, both);
    });

    const edits: readonly (readonly [line: string, open: readonly string[]])[] = [
      ['UNDERSTUDY_SENTINEL=26380', ['0.0.0.0:26380', '0.0.0.0:8080']],
      ['UNDERSTUDY_HTTP=8080', ['0.0.0.0:26380', '127.0.0.1:8080']],
      ['UNDERSTUDY_SENTINEL_CERT_FROM=/etc/understudy/absent', ['127.0.0.1:8080']],
      ['UNDERSTUDY_HTTP=', []],
    ];
    for (const [line, open] of edits) {
      await site.on(controller, `echo ${line} >>${options}; systemctl restart understudy`);
      await untilListening(site, open);
    }
    await site.on(controller, `mv options ${options}; systemctl restart understudy`);
    await site.settled(primary);
    assert.doesNotMatch(await site.log(), /EADDRINUSE|port not handed over/);
    const { stdout } = await site.target.understudy('doctor', '--json');
    const { notes } = JSON.parse(stdout) as { notes: { reason: string }[] };
    assert.ok(
      notes.some(({ reason }) => reason === 'single-sentinel'),
      stdout,
    );
  },
};
