import type { SinkSpec } from '../../../../crd/spec/notify-spec.ts';
import type { PlayedService } from './played-service.ts';
import { serviceSchemas, settingsOf } from './service-schemas.ts';

/** The secrets that sinkFor names, by their environment variables. */
export const secretsOf = ({ name, origin }: PlayedService): Readonly<Record<string, string>> =>
  Object.fromEntries(
    Object.entries(serviceSchemas[name].secrets).map(([field, value]) => [
      `${name}_${field}`,
      value.startsWith('/') ? `${origin}${value}` : value,
    ]),
  );

/** What an owner writes to have messages sent to this service. */
export function sinkFor({ name, origin }: PlayedService): SinkSpec {
  const settings = settingsOf(name);
  return { [name]: 'server' in settings ? { ...settings, server: origin } : settings };
}
