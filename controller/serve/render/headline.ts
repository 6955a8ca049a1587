import type { FailoverGroupSpec } from '../../../crd/failover-group.ts';
import { forCount, plural } from '../../../crd/plural.ts';
import { isAddressUnit } from '../../../crd/spec/address-spec.ts';
import { headlineOf } from '../../../reconcilers/notices/headline.ts';
import type { Headline } from '../../../reconcilers/notices/headline-layout.ts';
import { Reason } from '../../../reconcilers/reasons.ts';
import type { GroupHealth } from './conditions.ts';

export interface Banner extends Omit<Headline, 'short'> {
  readonly level: 'good' | 'warn' | 'bad';
}

/** The top of `status` and the web UI: the headline, or else what works. */
export const bannerOf = (health: GroupHealth, spec: FailoverGroupSpec): Banner =>
  problemBanner(health) ?? { level: 'good', message: `Healthy: ${summaryOf(health, spec)}`, details: [] };

export function problemBanner(health: GroupHealth): Banner | undefined {
  const headline = headlineOf(health);
  const isCritical = health.findings.some(({ severity }) => severity === 'critical');
  return headline && { ...headline, level: isCritical ? 'bad' : 'warn' };
}

function summaryOf({ currentPrimary: primary, findings }: GroupHealth, spec: FailoverGroupSpec): string {
  const standbys = spec.nodes.map(({ name }) => name).filter((name) => name !== primary);
  const sync = `${standbys.join(', ')} ${forCount(standbys.length, 'is', 'are')} in sync`;
  const programs = spec.units.filter(({ name }) => !isAddressUnit(name));
  const running = programs.filter(
    ({ name }) => !findings.some(({ reason, subject }) => reason === Reason.UnitHeld && subject === name),
  ).length;
  const units =
    programs.length === 0
      ? ''
      : `, ${plural(running, 'program')} ${forCount(running, 'runs', 'run')} on ${primary}`;
  const vip = spec.address === undefined ? '' : ` ${spec.address.ip.replace(/\/.*/, '')} leads there.`;
  return `${primary} is primary, ${sync}${units}.${vip}`;
}
