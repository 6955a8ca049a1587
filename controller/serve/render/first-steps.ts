import { operatorCommand } from '../../../reconcilers/facts/operator-command.ts';

/** Advice for a user who has no group yet. */
export const firstSteps: string = [
  `To protect hosts that run Redis, run: ${operatorCommand({}, 'setup', 'HOST1', 'HOST2')}`,
  `To see a failover on temporary servers, run: ${operatorCommand({}, 'demo')}`,
].join('\n');
