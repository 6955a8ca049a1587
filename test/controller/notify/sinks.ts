import type { SinkSpec } from '../../../crd/spec/notify-spec.ts';
import type { PlayedService } from './played-service.ts';

/** The secrets that sinkFor names, by their environment variables. */
export const secretsOf = ({ name, origin }: PlayedService): Readonly<Record<string, string>> => {
  const paths: Readonly<Record<string, string>> = {
    webhook: '/hook',
    slack: '/services/T/B/X',
    discord: '/api/webhooks/1/token',
    ntfy: '/quantshift-alerts',
  };
  return {
    [`${name}_URL`]: `${origin}${paths[name] ?? ''}`,
    TELEGRAM_TOKEN: '123:ABC-def',
    ROUTING_KEY: '0123456789abcdef0123456789abcdef',
    SIGNING_KEY: `whsec_${Buffer.from('a key of some bytes').toString('base64')}`,
  };
};

/** What an owner writes to have messages sent to this service. */
export function sinkFor({ name, origin }: PlayedService): SinkSpec {
  const urlFrom = { env: `${name}_URL` };
  if (name === 'telegram')
    return { telegram: { tokenFrom: { env: 'TELEGRAM_TOKEN' }, chatId: '-1001', server: origin } };
  if (name === 'pagerduty') return { pagerduty: { routingKeyFrom: { env: 'ROUTING_KEY' }, server: origin } };
  return { [name]: { urlFrom } };
}
