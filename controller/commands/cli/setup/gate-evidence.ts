/** Collects what the upgrade must know of warm units from all nodes (deploy/node/units/helper-containers.sh). */

import { shellCommand } from '../../../../reconcilers/facts/shell-word.ts';
import { containerScript } from '../../../adapters/hosts/ssh/container-report.ts';
import { asRoot } from './admin-logins.ts';
import type { NodeState } from './node-changes.ts';

/** Makes the call on each node, and returns the distinct words of their answers. */
async function askAll(nodes: readonly NodeState[], call: readonly string[]): Promise<string[]> {
  const script = await containerScript(shellCommand(call));
  const answers = await Promise.all(nodes.map(({ login }) => asRoot(login, script)));
  const lines = new Set(answers.flatMap((answer) => answer.split('\n')));
  return [...lines].filter((line) => /^(ignores|plain)=[\w@:.\\-]+\.service$/.test(line));
}

/** Tells each node which units have ignored their gate on any node, and which of those some node shows to be plain. */
export async function withGateEvidence(nodes: readonly NodeState[]): Promise<NodeState[]> {
  const marks = await askAll(nodes, ['tell_marks']);
  const marked = marks.map((mark) => mark.slice('ignores='.length));
  const plain = marked.length === 0 ? [] : await askAll(nodes, ['tell_plain', ...marked]);
  return nodes.map((node) => ({ ...node, gateEvidence: [...marks, ...plain] }));
}
