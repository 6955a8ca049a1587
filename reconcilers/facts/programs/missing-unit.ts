import { isTimer } from '../../../crd/spec/unit-spec.ts';
import { type Advice, type Finding, Reason } from '../../reasons.ts';
import { runOn, say } from '../advice.ts';
import type { NodeFacts } from '../group-facts.ts';
import { worded } from '../wording.ts';

export function missingUnit(units: readonly string[], { name: node, host }: NodeFacts): Finding | undefined {
  if (host.state !== 'answers') return undefined;
  for (const unit of units) {
    const unitView = host.units.find(({ name }) => name === unit);
    if (unitView === undefined || unitView.state === 'unknownUnit')
      return {
        reason: Reason.CandidateUnitMissing,
        subject: `${node}/${unit}`,
        ...advice(node, unit, unitView?.result),
      };
  }
  return undefined;
}

function advice(node: string, unit: string, loadState: string | undefined): Advice {
  if (loadState === 'masked') {
    const step = say`Run there: ${runOn(node, 'systemctl', 'unmask', unit)}`;
    return worded({ fact: `The unit ${unit} is masked on ${node}, so it cannot start.`, step });
  }
  if (loadState === 'bad-setting' || loadState === 'error') {
    const step = say`To see why, run there: ${runOn(node, 'systemctl', 'status', unit)}`;
    return worded({ fact: `systemd cannot load ${unit} on ${node}.`, step });
  }
  const fact = `The unit ${unit}${isTimer(unit) ? ', or the service that it triggers,' : ''} is not installed on ${node}.`;
  return worded({ fact, step: 'Install it there.' });
}
