import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { NodeScript } from '../../../controller/adapters/hosts/ssh/node-script.ts';
import { address, groupName, redisUnit, units } from './group-document.ts';
import type { Stage } from './stage.ts';

const folder = '/opt/steps';

/** Runs the real command, and kills the installer after a change that no earlier run has made. */
const shim = `#!/bin/sh
PATH=\${PATH#*:} name=\${0##*/}
step="$name $*"
case $step in
  rm*.new | rm*.given | rm*.sudoers | 'systemctl show'* | 'systemctl is-active'*) exec "$name" "$@" ;;
  rm*) [ -e "$2" ] || exec "$name" "$@" ;;
  *daemon-reload) step="$step $(grep -c /etc/systemd ${folder}/seen)" ;;
esac
"$name" "$@" || exit
! grep -Fqx -- "$step" ${folder}/seen || exit 0
echo "$step" >>${folder}/seen
kill -s KILL "$INSTALLER"
`;

export interface SteppedRun {
  readonly node: string;
  readonly how: 'cold' | 'warm' | 'remove';
  readonly afterStep: () => Promise<unknown>;
}

/** Runs the installer again and again, one change further each time. The steps are logged in steps.txt. */
export async function installInSteps(stage: Stage, { node, how, afterStep }: SteppedRun): Promise<void> {
  const { lab } = stage;
  const [installer, script] = await Promise.all([
    NodeScript.read('understudy-node-install'),
    NodeScript.read(),
  ]);
  await stage.on(node, `mkdir -p ${folder} && : >${folder}/seen`);
  await lab.console(node, ['sh', '-c', `cat >${folder}/installer`], { input: installer.text });
  await lab.console(node, ['sh', '-c', `cd ${folder} && tee mv rm systemctl useradd userdel && chmod +x *`], {
    input: shim,
  });
  const key = readFileSync(`${lab.privateKeyFile}.pub`, 'utf8').split(' ', 2).join(' ');
  const args = [
    ...[
      groupName,
      'understudy',
      redisUnit,
      '-',
      ...units,
      `understudy-address-${address.ip.split('/')[0]}.service`,
    ],
    ...(how === 'warm' ? units.map((unit) => `warm=${unit}`) : []),
    `address=${[address.interface, address.ip, ...address.also]}`,
    `peer=${lab.address(node === 'ct100' ? 'ct101' : 'ct100')}`,
    'hold=30',
  ].join(' ');
  let last = '';
  for (const phase of how === 'remove' ? ['--remove'] : ['', '--guard'])
    for (;;) {
      const command = `INSTALLER=$$ UNDERSTUDY_PATH=${folder} exec sh ${folder}/installer ${phase} ${args}`;
      const { code, stderr } = await lab.console(node, ['sh', '-c', command], {
        input: `${key}\n${script.text}`,
      });
      if (code === 0) break;
      const step = await stage.on(node, `tail -n 1 ${folder}/seen`);
      if (step === last) throw new Error(`the installer failed after "${last}": ${stderr}`);
      last = step;
      appendFileSync(join(stage.folder, 'steps.txt'), `${node} ${how}: ${step}\n`);
      await afterStep();
    }
  if (last === '') throw new Error('the installer was never interrupted');
}
