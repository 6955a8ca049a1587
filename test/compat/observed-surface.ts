import { writeFile } from 'node:fs/promises';
import { commandsOf } from '../docs/reference/extract/commands.ts';
import { freePort } from '../support/redis/free-port.ts';
import { Deployment } from './deployment.ts';
import { routeEntries, token } from './routes.ts';

/** What a script sees when it operates a real group: exit codes, outcomes, top-level JSON fields and HTTP responses. */
export async function observedSurface(root: string): Promise<string[]> {
  const commands = (await commandsOf(root)).map(({ command }) => command);
  const hasWebUi = commands.some(({ options }) => options.some(({ long }) => long === '--http-token-from'));
  await using group = await Deployment.start(root);
  const entries: string[] = [];

  const run = async (situation: string, line: string): Promise<void> => {
    const args = line.split(' ');
    if (!commands.some((command) => command.name() === args[0])) return;
    const { code, document } = await group.run(...args);
    // lookAgainInMs depends on the moment of the probe.
    const fields = Object.keys(document).filter((field) => field !== 'lookAgainInMs');
    const values = fields.filter((field) => ['ok', 'ready', 'outcome', 'reason'].includes(field));
    const facts = [
      `exits ${code}`,
      ...fields.map((field) => (values.includes(field) ? `.${field} = ${document[field]}` : `.${field}`)),
    ];
    entries.push(...facts.map((fact) => `run ${line} (${situation}) ${fact}`));
  };

  for (const line of [
    'validate',
    'validate missing.yaml',
    'status --wrong',
    'status',
    'switchover b',
    'switchover nowhere',
  ])
    await run('no controller', line);

  const address = `127.0.0.1:${await freePort()}`;
  await writeFile(group.path('token'), token, { mode: 0o600 });
  group.startController(...(hasWebUi ? ['--http', address, '--http-token-from', group.path('token')] : []));
  await group.untilPrimary('a');
  if (hasWebUi) entries.push(...(await routeEntries(`http://${address}`)));
  for (const line of ['status', 'plan', 'switchover a', 'failback', 'pause']) await run('healthy', line);
  for (const line of ['switchover b', 'resume']) await run('paused', line);
  await group.untilPrimary('a');
  await run('healthy', 'switchover b');
  await group.untilPrimary('b');
  for (const line of ['drain a --wait', 'undrain a', 'hold bot.service', 'release bot.service'])
    await run('b is primary', line);
  return entries;
}
