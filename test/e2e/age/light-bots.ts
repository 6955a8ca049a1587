import type { Lab } from '../lab/lab.ts';
import { shell } from '../lab/shell.ts';
import { nodeNames, units } from '../scenarios/group-document.ts';

const dropIn = `[Service]
ExecStart=
ExecStart=/bin/sh -c 'REDISCLI_AUTH=$$(cat /etc/quantshift/redis-password) exec redis-cli -r -1 -i 0.1 incr ticks'
StandardOutput=null
`;

/** The lab's bots keep every write, in Redis and in a log. These count up one key instead, so they can run for hours. */
export async function useLightBots(lab: Lab): Promise<void> {
  for (const node of nodeNames) {
    for (const folder of units.map((unit) => `/etc/systemd/system/${unit}.d`))
      await shell(lab, node, `mkdir -p ${folder}; cat >${folder}/light.conf`, dropIn);
    await shell(lab, node, 'systemctl daemon-reload');
  }
}
