import { resolve } from 'node:path';
import { serversDraft } from '../../../../reconcilers/adopt/group-draft.ts';
import { asHosts, serverObstacles } from '../../../../reconcilers/adopt/server-obstacles.ts';
import { hasTlsFiles } from '../../../../reconcilers/adopt/surveyed-host.ts';
import { operatorCommand } from '../../../../reconcilers/facts/operator-command.ts';
import { optionsOf } from '../../../../reconcilers/facts/shell-word.ts';
import { Secret } from '../../../ports/secret.ts';
import { groupSchemaUrl } from '../../../ports/shipped-files.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { surveyServers } from '../../operations/survey/survey-servers.ts';
import { givenTls } from '../../operations/survey/tls-trial.ts';
import { putFile } from '../setup/local-files.ts';
import { type Adoption, type AdoptOptions, rerunOf } from './adoption.ts';
import { parseServerUrls } from './server-urls.ts';

const tradeOffs = [
  'fencing: BestEffort replaces an unreachable primary without proof that it has stopped. What it still accepts is lost.',
  'stoppedGraceSeconds: 0 fails over at once, so a restart of the primary moves it too.',
];

/** Inspects the servers that URLs name. `given` is the password from --password-from. */
export async function adoptServers(options: AdoptOptions, given: string | undefined): Promise<Adoption> {
  const { passwordFrom, namespace } = options;
  const inEnvironment = process.env.REDISCLI_AUTH || undefined;
  const {
    servers: urls,
    usesTls,
    username,
    password: inUrl,
  } = parseServerUrls(options.places, (given ?? inEnvironment) !== undefined);
  if (options.as !== 'root' || (options.identity ?? options.port) !== undefined)
    throw new UnderstudyError('BadUsage', '--as, --identity and --port are for SSH hosts, not for URLs.');
  if (!usesTls && hasTlsFiles(options))
    throw new UnderstudyError('BadUsage', 'The options for TLS are for servers named as rediss://HOST.');
  const password = given ?? inUrl ?? inEnvironment;
  const login = {
    ...(password && { password: new Secret(password), ...(username && { username }) }),
    ...(usesTls && { tls: await givenTls(options) }),
  };
  const servers = await surveyServers(urls, login);
  const runIds = servers.flatMap(({ view }) => (view.state === 'answers' ? [view.runId] : []));
  if (new Set(runIds).size < runIds.length)
    throw new UnderstudyError(
      'BadUsage',
      'Two of the URLs lead to the same Redis: the primary needs a standby.',
    );
  const hosts = asHosts(servers, usesTls ? 'rediss' : 'redis');
  const again = rerunOf({ ...options, places: urls.map(({ shown }) => shown) });
  const { blocking, others: obstacles } = serverObstacles(servers, hosts, again);
  const paused = obstacles.some(({ urgency }) => urgency === 1);
  const passwordFile = (file: string): string => resolve(passwordFrom ?? `${file}.password`);
  return {
    hosts,
    blocking,
    obstacles,
    draft: (name, file) => {
      const source = (given ?? inUrl) ? { file: passwordFile(file) } : { env: 'REDISCLI_AUTH' };
      const auth = password === undefined ? undefined : { username, passwordFrom: source };
      const tls = usesTls ? options : undefined;
      return serversDraft(name, hosts, groupSchemaUrl(), { namespace, paused, auth, tls });
    },
    // The group refers to the password where it came from. One from a URL has no such place, so it gets a file.
    savePassword: async (file) => {
      if (given !== undefined || inUrl === undefined) return undefined;
      await putFile(passwordFile(file), `${inUrl}\n`, 0o600);
      return `The password is in ${passwordFile(file)}. Keep that file out of Git.`;
    },
    tradeOffs,
    nextStep: (file) => {
      const command = (verb: string): string => operatorCommand({}, verb, ...optionsOf({ file }));
      const start = `start the controller (docs/docker.md): ${command('run')}`;
      return paused
        ? `The group is paused. Next: clear the obstacles, remove paused from the file, and ${start}`
        : `${obstacles.length === 0 ? '' : 'The group can start, but clear these soon. '}Next: ${start}`;
    },
  };
}
