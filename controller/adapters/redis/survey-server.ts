import { persistenceSettings } from '../../../reconcilers/adopt/aof-default.ts';
import type { SurveyedServer } from '../../../reconcilers/adopt/server-obstacles.ts';
import { type Command, errorOf, list, textOf } from './answers.ts';
import type { RedisNodeOptions } from './options.ts';
import { parseInfo } from './probe/info.ts';
import { surveyInfo } from './survey-info.ts';
import { surveyStart } from './survey-start.ts';
import { type NoAnswer, viewOfErrorReply } from './transport/classify-fault.ts';
import { Connection } from './transport/connection.ts';
import { droppedView } from './transport/persistent-connection.ts';
import { RoundTrip } from './transport/round-trip.ts';
import { tlsOptions } from './transport/tls-options.ts';

const timeoutMs = 5_000;

/** Inspects a Redis that is in no group yet, through its port alone. Changes nothing. */
export async function surveyServer(
  login: Omit<RedisNodeOptions, 'connectionName' | 'managedSettings'>,
): Promise<Extract<SurveyedServer['view'], { state: 'answers' }> | NoAnswer> {
  const options = { ...login, connectionName: 'understudy-adopt', managedSettings: [] };
  const secure = tlsOptions(options);
  const dial = { ...options, secure, connectTimeoutMs: 2_000, roundTrip: new RoundTrip() };
  const opened = await Connection.open(dial);
  if (opened.kind === 'none') return opened.view;
  if (opened.kind === 'closed')
    return secure
      ? droppedView(true)
      : { state: 'unusable', detail: 'it closes the connection: a port with TLS needs rediss://' };
  const { connection } = opened;
  const settings = persistenceSettings.map((name): Command => ['config', 'GET', name]);
  const reply = await connection.run([['info'], ['client', 'LIST'], ...settings], timeoutMs);
  const start =
    reply.kind === 'answered' ? await surveyStart(connection, login.username, timeoutMs) : undefined;
  connection.close();
  if (reply.kind !== 'answered') return { state: 'silent' };
  const [text = '', clients = ''] = reply.answers.map(textOf);
  const info = surveyInfo([text]);
  // A Sentinel has no CONFIG, and its mode is the better explanation.
  const error = info.mode === 'standalone' ? reply.answers.map(errorOf).find(Boolean) : undefined;
  if (error !== undefined) return viewOfErrorReply(error);
  if (info.mode === 'standalone' && start === undefined) return { state: 'silent' };
  const fields = parseInfo(text);
  return {
    state: 'answers',
    info,
    settings: Object.fromEntries(reply.answers.slice(2).map(list)),
    runId: fields.get('run_id'),
    replicationId: fields.get('master_replid'),
    primaryPort: Number(fields.get('master_port')),
    start,
    hasSentinel: / name=sentinel-\S+-cmd /.test(clients),
    isBehindProxy: connection.isBehindProxy,
  };
}
