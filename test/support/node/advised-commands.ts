/** The commands that findings advise, as a simulated node runs them. */
import type { Remedy } from '../../../crd/status/finding-status.ts';
import { startsUnits } from './machine.ts';
import { type Server, startProcess } from './server.ts';
import type { Stage } from './stage.ts';
import { enter, isPastGate } from './unit.ts';

/** Each returns whether it has changed anything. */
const commands: Readonly<Record<string, (server: Server, now: number) => boolean>> = {
  'systemctl start redis-server.service': (server, now) => {
    const isDown = server.process === 'crashed' || server.process === 'stopped';
    if (isDown) startProcess(server, now);
    return isDown;
  },
  'redis-cli CLIENT UNPAUSE': (server) => {
    const answers = server.process === 'running' && !server.isFull;
    if (answers) server.pausedUntil = 0;
    return answers;
  },
};

const keyOf = ({ args }: Remedy): string => args.join(' ').replace(/ -h \S+/, '');

export const isNodeCommand = (remedy: Remedy): boolean => Object.hasOwn(commands, keyOf(remedy));

/** Whether the remedy is the restart that makes a program warm again. */
export const isProgramRestart = ({ args }: Remedy): boolean =>
  /^systemctl restart bot-\S+$/.test(args.join(' '));

export function restartProgram(stage: Stage, { on, args }: Remedy): boolean {
  const unit = stage.machine(on).units.get(args.at(-1) ?? '');
  const isWorking = unit?.state === 'running' && isPastGate(unit);
  if (isWorking) enter(unit, 'running', stage.now);
  return isWorking;
}

export const runOnNode = (stage: Stage, remedy: Remedy): boolean =>
  startsUnits(stage.machine(remedy.on)) &&
  commands[keyOf(remedy)]?.(stage.server(remedy.on), stage.now) === true;
