/** Tries the TLS options of `adopt` and `setup` before a group is written with them. */
import type { SurveyedHost, TlsFiles } from '../../../../reconcilers/adopt/surveyed-host.ts';
import { flagOf } from '../../../../reconcilers/facts/shell-word.ts';
import type { RedisTls } from '../../../adapters/redis/options.ts';
import { surveyServer } from '../../../adapters/redis/survey-server.ts';
import { readTls } from '../../../adapters/secrets/redis-secrets.ts';
import { textIn } from '../../../adapters/secrets/resolve-secret.ts';

/** Reads the files that the options name. Throws UnderstudyError. */
export const givenTls = (files: TlsFiles): Promise<RedisTls> =>
  readTls(files, async (file, key) => ({ pem: await textIn(file, flagOf(key)), name: file, file }));

/**
 * Connects to the host's Redis as the controller will, but sends no password. A certificate seldom has the host's
 * address, so its `name` is tried too. A Redis that this machine cannot reach passes: the controller may run elsewhere.
 */
export async function tryTls(
  { address, redis }: SurveyedHost,
  name: string | undefined,
  tls: RedisTls,
): Promise<Pick<SurveyedHost, 'tlsFault' | 'tlsName'>> {
  if (redis === undefined) return {};
  const view = await surveyServer({ host: address, port: redis.port, tls });
  if (view.state !== 'unusable') return {};
  if (view.isOtherName !== true || name === undefined || tls.serverName !== undefined)
    return { tlsFault: view.detail };
  const byName = await surveyServer({ host: address, port: redis.port, tls: { ...tls, serverName: name } });
  return byName.state === 'unusable' ? { tlsFault: byName.detail } : { tlsName: name };
}
