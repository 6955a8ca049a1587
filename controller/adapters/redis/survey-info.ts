import type { SurveyedInfo } from '../../../reconcilers/adopt/surveyed-host.ts';
import { countKeys, modeOf, parseInfo, version } from './probe/info.ts';

/** What INFO says to somebody who is about to take a Redis into a group. */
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
