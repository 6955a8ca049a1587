import { say } from '../facts/advice.ts';
import type { GroupFacts } from '../facts/group-facts.ts';
import { installNode } from '../facts/operator-command.ts';
import type { Finding } from '../reasons.ts';

export const outdatedScript = (group: GroupFacts, node: string): Finding => ({
  reason: 'script',
  subject: node,
  ...say`The script of Understudy on ${node} is of another version than the controller, so it may lack checks and fixes. To update it, run: ${installNode(group, node)}`,
});

export const outdatedScripts = (group: GroupFacts): Finding[] =>
  group.nodes
    .filter(({ host }) => host.state === 'answers' && host.isOutdated === true)
    .map(({ name }) => outdatedScript(group, name));
