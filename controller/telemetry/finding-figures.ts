import { Gauge, type Registry } from 'prom-client';
import type { ReportedFinding } from '../../crd/finding-status.ts';

/** Unlike the other figures, these also exist for a group that cannot be probed. */
export function addFindingFigures(
  registry: Registry,
  groups: ReadonlyMap<string, readonly ReportedFinding[] | undefined>,
): void {
  new Gauge({
    name: 'understudy_finding',
    help: '1 for each current finding; the series ends when the finding is resolved',
    labelNames: ['group', 'reason', 'subject', 'severity', 'condition', 'acknowledged'],
    registers: [registry],
    collect() {
      this.reset();
      for (const [group, findings = []] of groups)
        for (const { reason, subject, severity, condition = '', acknowledged = false } of findings)
          this.set({ group, reason, subject, severity, condition, acknowledged: String(acknowledged) }, 1);
    },
  });
}
