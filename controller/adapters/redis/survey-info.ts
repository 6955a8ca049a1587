import type { SurveyedInfo } from '../../../reconcilers/adopt/surveyed-host.ts';
import { countKeys, modeOf, parseInfo, version } from './probe/info.ts';

/** The facts in INFO that matter before a Redis is added to a group. */
export function surveyInfo(lines: readonly string[]): SurveyedInfo {
  const info = parseInfo(lines.join('\r\n'));
  const source = info.get('master_host');
  return {
    mode: modeOf(info),
    keys: countKeys(info).keys,
    ...version(info),
    ...(info.get('role') === 'slave' && source !== undefined ? { follows: source } : {}),
  };
}
