import { checkKeyIsConfined, checkSecretsAreHidden } from '../../lab/exposure.ts';
import type { Scenario } from '../scenario.ts';

export const exposure: Scenario<'deb'> = {
  name: 'exposure',
  about: "The controller's key can do nothing else, and the earlier cases have left no secret to be seen.",
  on: ['deb'],
  async run({ lab }, { primary }) {
    await checkKeyIsConfined(lab, 'ct102', primary);
    await checkSecretsAreHidden(lab, 'ct102', { 'the secret of a sink or fence': 'secret-of-the-' });
  },
};
