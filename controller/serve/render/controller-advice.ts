import { runOn, say, theController } from '../../../reconcilers/facts/advice.ts';
import { understudy } from '../../../reconcilers/facts/operator-command.ts';
import { optionsOf } from '../../../reconcilers/facts/shell-word.ts';
import { worded } from '../../../reconcilers/facts/wording.ts';
import { optionsForFile } from '../../adapters/stores/file/options-for-file.ts';
import type { ControllerAdvice, KubeChoice } from '../../ports/group-access.ts';

const restartService = say`To restart it, run: ${runOn(theController, 'systemctl', 'restart', 'understudy')}`;

/**
 * Advice on starting the controller of a group in a file. The service comes first: it outlives the operator's session.
 */
export const fileAdvice = (path: string): ControllerAdvice => ({
  absent: 'No controller is running on this machine',
  start: worded({
    step: say`To start it, run: ${runOn(theController, 'systemctl', 'start', 'understudy')}`,
    more: say`If it is not set up as a service, run: ${understudy({ commandOptions: optionsForFile(path) }, 'run')}`,
  }),
  restart: restartService,
});

/** Like `fileAdvice`, for a group from Git. It suggests no bare `run`, which would stop following the repository. */
export const gitAdvice = (path: string): ControllerAdvice => ({
  ...fileAdvice(path),
  start: say`Start it again with its --git options. For the service, run: ${runOn(theController, 'systemctl', 'start', 'understudy')}`,
});

const listPods = ['get', 'pods', '--all-namespaces', '--selector', 'app.kubernetes.io/name=understudy'];

export function clusterAdvice({ kubeconfig, context }: KubeChoice = {}): ControllerAdvice {
  const config = optionsOf({ kubeconfig, context });
  const pods = say`To see the controllers, run: ${runOn(theController, 'kubectl', ...config, ...listPods)}`;
  return {
    absent: 'No controller in this cluster manages this group',
    start: say`With shards, its labels must match a selector. ${pods}`,
    restart: say`Delete the leader's pod. ${pods}`,
  };
}

export const databaseAdvice = (group: string): ControllerAdvice => ({
  absent: 'No controller leads this group',
  start: worded({
    why: 'A leader needs the database.',
    step: say`Check it, and on each node: ${runOn(theController, 'journalctl', '-n', '20', '-u', 'understudy')}`,
    more: say`If a node is down too and you cannot wait, power that node off, then run on the other: ${runOn(theController, '/usr/local/lib/understudy/understudy-node', 'take-over', group)}`,
  }),
  restart: say`Log in to the leader's machine. ${restartService}`,
});
