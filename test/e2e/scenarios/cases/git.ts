/** The service follows a repository, which the hypervisor serves over SSH. */
import assert from 'node:assert/strict';
import { hypervisorNode } from '../../lab/lab-nodes.ts';
import { nodeNames, redisUnit } from '../group-document.ts';
import type { Scenario } from '../scenario.ts';
import type { Site } from '../shipped/site.ts';
import { withFields } from '../shipped/target.ts';

const url = `ssh://git@${hypervisorNode.address}:2222/home/git/redis.git`;
const setup = ['setup', '--git', url, '--git-path', 'prod', '--git-interval', '2'];

/** The server has an sshd of its own, so that the power fence works without it. */
const startServer = (site: Site) =>
  site.on('hypervisor', 'systemd-run -u git-server -p Type=notify /usr/sbin/sshd -D -p 2222 -o PidFile=none');

const asGit = (site: Site, script: string, input = '') =>
  site.on('hypervisor', `su - git -c 'set -e; ${script}'`, input);

const push = (site: Site, subject: string, text: string): Promise<string> =>
  asGit(
    site,
    `cd work; cat >prod/quantshift.yaml; git add .; git commit -qm "${subject}"; git push -q; git rev-parse HEAD`,
    text,
  );

async function createRepository(site: Site): Promise<void> {
  await site.on('hypervisor', "useradd -m -p '*' git");
  await asGit(
    site,
    `git init -q --bare -b main redis.git; git clone -q redis.git work; mkdir .ssh work/prod; cd work
    git config user.name Ada; git config user.email ada@example.org; git commit -qm Begin --allow-empty; git push -q`,
  );
  await startServer(site);
}

/** Returns the group's text, which is in the repository afterwards. */
async function follow(site: Site, primary: string, standby: string): Promise<string> {
  const first = await site.target.understudy(...setup, '--yes', '--json');
  assert.equal(first.code, 3, first.stderr);
  await asGit(site, 'cat >.ssh/authorized_keys', `${JSON.parse(first.stdout).deployKey}\n`);
  const plan = await site.understudy(...setup, '--dry-run');
  assert.match(plan, /:2222 ssh-ed25519 SHA256:\S+ \(new\)/);
  const [, file, command] =
    /commit (?:(\S+)|the output of `(.*)`) as prod\/quantshift\.yaml/.exec(plan) ?? [];
  assert.ok(file ?? command, plan);
  const text = await (command ? site.on(primary, command) : site.on('ct102', `cat ${file}`));
  await push(site, 'Name the wrong primary', withFields(text, { primary: standby }));
  assert.match(
    await site.understudy(...setup, '--dry-run'),
    new RegExp(`move from ${primary} to ${standby}`),
  );
  const commit = await push(site, 'Add the group', withFields(text, { primary }));
  await site.understudy(...setup, '--yes');
  assert.partialDeepStrictEqual((await site.status()).source, { url, commit, author: 'Ada' });
  assert.doesNotMatch(await site.understudy(...setup, '--dry-run'), /Git options|for Git|Restart understudy/);
  if (command)
    for (const node of nodeNames)
      await site.on(
        node,
        'grep ^UNDERSTUDY_GIT= /etc/default/understudy; test -s /etc/understudy/git-ssh-key',
      );
  return text;
}

export const followedRepository: Scenario<'deb' | 'two-machines'> = {
  name: 'git',
  about:
    'The service follows a repository: a push moves the primary, a bad push and a dead server change nothing, and a crash meanwhile fails over.',
  on: ['deb', 'two-machines'],
  async run(site, { primary, standby, check }) {
    await createRepository(site);
    // After an earlier failover, the spec may still name the standby.
    await site.understudy('switchover', primary);
    let [text, commit] = ['', ''];
    await site.undisturbed(primary, async () => {
      text = await follow(site, primary, standby);
    });
    await site.moves(standby, async () => {
      commit = await push(site, 'Move the primary', withFields(text, { primary: standby }));
    });
    const { epoch } = await site.settled(standby);
    await site.undisturbed(standby, async () => {
      const rejected = site.expectNotification('ActionNeeded', /"Mistype a field" by Ada was rejected/);
      await push(site, 'Mistype a field', withFields(text, { primary, pasued: true }));
      await rejected();
      const resolved = site.expectNotification('ActionNeeded', /No commit waits/);
      commit = await push(site, 'Correct it', withFields(text, { primary: standby }));
      await resolved();
      const stale = site.expectNotification('ActionNeeded', /Connection refused/);
      await site.on('hypervisor', 'systemctl stop git-server');
      await site.target.updateNodes();
      await stale();
    });
    assert.partialDeepStrictEqual(await site.settled(standby), { epoch, source: { commit } });
    await check({ primary: standby });
    await site.moves(primary, () => site.crash(standby, redisUnit), 'Failover');
    await site.settled(primary);
    await startServer(site);
    assert.match(await site.understudy('sync', '--commit', commit), new RegExp(`${primary} is primary`));
    await site.undisturbed(primary, async () => {
      await site.understudy('setup', '--no-git', '--yes');
      assert.equal((await site.status()).source, undefined);
      await push(
        site,
        'Compare another file',
        withFields(text, { primary, 'units/0/sameFiles': ['/opt/quantshift/version', '/etc/os-release'] }),
      );
      await site.understudy(...setup, '--yes');
      for (const node of nodeNames) await site.on(node, 'grep os-release /etc/understudy/quantshift.conf');
      await site.settled(primary);
    });
    return { primary, mayLose: true };
  },
};
