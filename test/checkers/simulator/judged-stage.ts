import { Stage } from '../../support/node/stage.ts';
import { Chance } from './chance.ts';
import { Judge } from './judge.ts';
import { Network } from './network.ts';
import type { Setting } from './setting.ts';
import { settingOf, specOf } from './setting.ts';
import { SimStore } from './sim-store.ts';
import { SimTime } from './sim-time.ts';

/** Nodes and their judge without any controller: a test plays that. */
export function judgedStage(setting: Partial<Setting>): { stage: Stage; store: SimStore; judge: Judge } {
  const whole = { ...settingOf(1), writesPerSecond: 100, ...setting };
  const time = new SimTime();
  const stage = new Stage(whole, time.now);
  const network = new Network(time, stage, new Chance(1, 'network'), { wayMs: [1, 1], faultRate: 0 });
  const store = new SimStore(network, specOf(whole));
  const witnesses = () => ({ leaders: ['@1'], frozen: [], hasHosts: true });
  const isShipped = whole.shipped !== undefined;
  return { stage, store, judge: new Judge({ stage, store, witnesses, isShipped, note: () => undefined }) };
}
