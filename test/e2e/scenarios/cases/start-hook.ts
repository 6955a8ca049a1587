/** Redis restarts under the start hook while no controller runs. */
import assert from 'node:assert/strict';
import { Reason } from '../../../../reconcilers/reasons.ts';
import { until } from '../../../support/redis/until.ts';
import { groupName, nodeNames, redisUnit } from '../group-document.ts';
import type { Scenario } from '../scenario.ts';
import type { Stage } from '../stage.ts';

const config = '/etc/redis/redis.conf';
const group = { user: 'understudy', failover: { leaseSeconds: 15 } };

const onBoth = (stage: Stage, command: string): Promise<string[]> =>
  Promise.all(nodeNames.map((node) => stage.on(node, command)));

/** Waits until both hosts have recorded that node as the primary. */
async function recorded(stage: Stage, primary: string): Promise<void> {
  await until('the start records', async () => {
    const records = await onBoth(stage, `cat /var/lib/understudy/${groupName}/start/record || :`);
    return records.every((line, at) => line !== '' && / - /.test(line) === (nodeNames[at] === primary));
  });
}

/** A write on the primary is accepted, and reaches the standby. */
async function works(stage: Stage, primary: string, standby: string): Promise<void> {
  const value = String(performance.now());
  await until(
    `a write on ${primary} to reach ${standby}`,
    async () => {
      await stage.lab.redis(primary, 'SET', 'start-hook', value).catch(() => undefined);
      return (await stage.lab.redis(standby, 'GET', 'start-hook').catch(() => '')).includes(value);
    },
    { timeoutMs: 60_000, everyMs: 250 },
  );
}

export const oldConfigFiles: Scenario = {
  name: 'old-config-files',
  about:
    'After a switchover, both nodes get their first redis.conf back and restart with no controller: the primary keeps its role and its data.',
  group,
  before: async (stage) => {
    await onBoth(stage, `cp -p ${config} /root/original.conf`);
    await stage.install();
  },
  run: async (stage) => {
    await stage.switchOver('ct101');
    await recorded(stage, 'ct101');
    await stage.stopController();
    await onBoth(stage, `cmp ${config} /root/original.conf`);
    await onBoth(stage, `systemctl stop ${redisUnit}`);
    // Plain Redis would now copy the empty node.
    await stage.on('ct100', 'rm -r /var/lib/redis/dump.rdb /var/lib/redis/appendonlydir');
    await onBoth(stage, `cat /root/original.conf >${config} && systemctl start ${redisUnit}`);
    const keys = Number(await stage.lab.redis('ct101', 'DBSIZE'));
    assert.ok(keys > 0);
    await stage.redisSays('ct100', 'role:slave');
    await stage.redisSays('ct101', 'role:master');
    assert.equal(await stage.on('ct101', `stat -c '%U %a' ${config}`), 'redis 640');
    await onBoth(stage, `cmp ${config} /root/original.conf`);
    await until('ct100 to be rejected', async () =>
      /WRONGPASS/.test(await stage.on('ct100', 'tail -n 5 /var/log/redis/redis-server.log')),
    );
    stage.startController();
    await works(stage, 'ct101', 'ct100');
    await stage.settled('ct101');
    assert.ok(Number(await stage.lab.redis('ct100', 'DBSIZE')) >= keys);
    return { primary: 'ct101' };
  },
};

const template = '/etc/redis/template.conf';
const isUntouched = `[ -L ${config} ] && cmp ${config} /root/original.conf && [ "$(stat -Lc '%U %a' ${config})" = 'root 640' ]`;
const putBack = `${isUntouched} && install -m 640 -g redis /root/original.conf ${template} && systemctl restart ${redisUnit}`;

export const managedConfig: Scenario = {
  name: 'managed-config',
  about:
    "redis.conf is a link to root's template. It is put back and Redis is restarted: on each node, on both, and during a switchover.",
  group,
  redisRestartsItself: true,
  before: async (stage) => {
    await onBoth(
      stage,
      `mv ${config} /root/original.conf && install -m 640 -g redis /root/original.conf ${template} && ln -s ${template} ${config}`,
    );
    await stage.install();
  },
  run: async (stage, { check }) => {
    const settles = async (): Promise<string> => {
      await stage.written();
      const primary = await stage.primary();
      await stage.settled(primary);
      return primary;
    };
    await stage.switchOver('ct101');
    for (const nodes of [['ct100'], nodeNames, ['ct101']]) {
      await Promise.all(nodes.map((node) => stage.on(node, putBack)));
      await settles();
    }
    const target = (await settles()) === 'ct100' ? 'ct101' : 'ct100';
    const begun = stage.logged('the programs to stop', ({ action }) => action === 'stopUnits');
    await Promise.all([stage.understudy('switchover', target), begun.then(() => stage.on(target, putBack))]);
    if ((await settles()) !== 'ct101') await stage.switchOver('ct101');
    await check({ primary: 'ct101' });
    // Its template has a replicaof, and systemd restarts it before a controller could help.
    await stage.stopController();
    await stage.crash('ct101', redisUnit);
    await until('the link to lead to the real file again', async () => {
      const file = /config_file:(\/run\S+)/.exec(await stage.lab.redis('ct101', 'INFO').catch(() => ''))?.[1];
      return file !== undefined && (await stage.on('ct101', `readlink -m ${file}`)) === template;
    });
    await stage.redisSays('ct101', 'role:master');
    stage.startController();
    const primary = await settles();
    await onBoth(stage, isUntouched);
    return { primary, mayLose: true };
  },
};

export const rewriteAfterCrash: Scenario = {
  name: 'rewrite-after-crash',
  about:
    "The controller starts a crashed Redis from a copy of its config. An administrator's CONFIG REWRITE still reaches the real file.",
  group,
  before: (stage) => stage.install(),
  run: async (stage) => {
    await recorded(stage, 'ct100');
    // It saves an enabled guard user, which only a copy can leave out.
    assert.equal(await stage.lab.redis('ct100', 'CONFIG', 'REWRITE'), 'OK');
    await stage.moves('ct101', () => stage.crash('ct100', redisUnit), 'Failover');
    await stage.settled('ct101');
    assert.match(await stage.lab.redis('ct100', 'INFO', 'server'), /config_file:\/run\//);
    const rewrite = () => stage.lab.redis('ct100', 'CONFIG', 'REWRITE').catch(String);
    await until('CONFIG REWRITE to succeed', async () => (await rewrite()) === 'OK', { everyMs: 250 });
    await stage.on('ct100', `grep ^replicaof ${config}`);
    return { primary: 'ct101', mayLose: true };
  },
};

export const withoutController: Scenario = {
  name: 'restarts-without-controller',
  about: 'With no controller, replication comes back after ACL LOAD, a restart of the primary, and a reboot.',
  group,
  before: async (stage) => {
    const user = `user default on >$(cat /etc/quantshift/redis-password) ~* &* +@all`;
    await onBoth(
      stage,
      `echo "${user}" >/etc/redis/users.acl && chown redis: /etc/redis/users.acl &&
       echo 'aclfile /etc/redis/users.acl' >>${config} && systemctl restart ${redisUnit}`,
    );
    await stage.install();
  },
  run: async (stage) => {
    await recorded(stage, 'ct100');
    await stage.stopController();
    // The watchdog must do it alone, as on a node whose Redis has run for long.
    await stage.on('ct100', `systemctl kill understudy-start-${groupName} || :`);
    await stage.lab.redis('ct100', 'ACL', 'LOAD');
    await stage.lab.redis('ct100', 'CLIENT', 'KILL', 'TYPE', 'replica');
    await works(stage, 'ct100', 'ct101');
    await stage.on('ct100', `systemctl restart ${redisUnit}`);
    await works(stage, 'ct100', 'ct101');
    await stage.lab.shutdown('ct100');
    await stage.lab.boot('ct100');
    await works(stage, 'ct100', 'ct101');
    const started = stage.logged('programs that are started', ({ action }) => action === 'startUnits');
    stage.startController();
    await started;
    await stage.settled('ct100');
    // The exit of a paused group's controller leaves the guard on, also for the next start.
    await stage.command('pause');
    await stage.said('Paused', Reason.Paused);
    await stage.stopController();
    assert.deepEqual(await onBoth(stage, `cut -d' ' -f1 /var/lib/understudy/*/start/record`), [
      'understudy-replica-ct100',
      'understudy-replica-ct101',
    ]);
    await stage.startControllerAndWait();
    await stage.command('resume');
    await recorded(stage, 'ct100');
    await stage.settled('ct100');
    return { primary: 'ct100' };
  },
};
