import type { RehearsalView } from '../../../reconcilers/facts/observation.ts';
import type { SimGroup } from './sim-group.ts';

const check = 'bot-check.service';

/** Gives a program a check, whose result on a node changes only when the controller runs it there. */
export function addCheck(group: SimGroup, unit: string, fails: (node: string) => boolean): void {
  const { world, programs } = group;
  const results = new Map<string, { readonly state: 'passed' | 'failed'; readonly at: number }>();
  group.edit({ units: group.spec.units.map((one) => (one.name === unit ? { ...one, check } : one)) });
  const viewOn = (node: string): RehearsalView => {
    const { state, at } = results.get(node) ?? {};
    const last = at === undefined ? {} : { endedSeconds: (world.now - at) / 1000 };
    return { checks: [{ unit: check, state: state ?? 'never', ...last }], files: {} };
  };
  const pass = group.pass.bind(group);
  group.pass = async () => {
    const result = await pass();
    for (const event of group.events)
      if (event.kind === 'acted' && event.action.kind === 'rehearse') {
        const { node } = event.action;
        results.set(node, { state: fails(node) ? 'failed' : 'passed', at: world.now });
      }
    return result;
  };
  group.programs = () => ({
    ...programs(),
    rehearsals: Object.fromEntries(group.spec.nodes.map(({ name }) => [name, viewOn(name)])),
  });
}
