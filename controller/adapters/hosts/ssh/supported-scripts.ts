/**
 * Says which node scripts this controller supports: its own, and that of the previous release. Every release
 * greets with the same protocol number, so only the hash tells them apart.
 */
import type { NodeScript } from './node-script.ts';

/** The `NodeScript.version` of 0.8.0. */
const previousVersion = 'c2929fc76ab851eb';

/** `version`: what a probe reports, which is a hash, `piped` for the script that we have sent, or nothing. */
export function scriptSupport(
  version: string | undefined,
  own: NodeScript,
): 'current' | 'previous' | 'unsupported' {
  if (version === 'piped' || version === own.version) return 'current';
  return version === previousVersion ? 'previous' : 'unsupported';
}
