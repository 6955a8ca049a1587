import { Reason } from '../../../../reconcilers/reasons.ts';
import { nodeNames, units } from '../group-document.ts';
import type { Scenario } from '../scenario.ts';

const check = 'quantshift-check.service';
const library = '/opt/quantshift/exchange.mjs';
const checkEverySeconds = 60;

export const missingPackage: Scenario = {
  name: 'missing-package',
  isLong: true,
  about:
    'A library that the programs load is gone on the standby only: known within one interval of the check.',
  before: async (stage) => {
    const oneshot = `[Service]\\nType=oneshot\\nExecStart=/opt/node/bin/node ${library}\\n`;
    for (const node of nodeNames)
      await stage.on(
        node,
        `echo 'export {}' >${library} && printf '${oneshot}' >/etc/systemd/system/${check} && systemctl daemon-reload`,
      );
    stage.edit(
      ['spec', 'units'],
      units.map((name, index) => (index === 0 ? { name, check, checkEverySeconds } : { name })),
    );
  },
  run: async (stage) => {
    await stage.on('ct101', `rm ${library}`);
    await stage.said('FailoverReady', Reason.CheckFailed, (checkEverySeconds + 10) * 1_000);
    await stage.on('ct101', `echo 'export {}' >${library}`);
    const { code } = await stage.understudy('rehearse');
    if (code !== 0) throw new Error(`rehearse still fails: exit ${code}`);
    await stage.said('FailoverReady', Reason.WouldSucceed);
    await stage.written();
    return { primary: 'ct100' };
  },
};
