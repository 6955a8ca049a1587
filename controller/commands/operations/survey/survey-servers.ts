import type { SurveyedServer } from '../../../../reconcilers/adopt/server-obstacles.ts';
import { sharersOf } from '../../../adapters/redis/membership/twins.ts';
import type { RedisNodeOptions } from '../../../adapters/redis/options.ts';
import { surveyServer } from '../../../adapters/redis/survey-server.ts';

/** Inspects servers without SSH for `adopt`, all with one login. Changes nothing. */
export const surveyServers = (
  servers: readonly Omit<SurveyedServer, 'view'>[],
  login: Pick<RedisNodeOptions, 'username' | 'password' | 'tls'>,
): Promise<SurveyedServer[]> =>
  Promise.all(
    servers.map(async (one) => {
      const options = { ...one, ...login, connectionName: 'understudy-adopt', managedSettings: [] };
      const [view, sharers] = await Promise.all([surveyServer(options), sharersOf(options)]);
      return { ...one, view, sharers };
    }),
  );
