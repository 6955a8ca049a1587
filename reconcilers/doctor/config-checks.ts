import type { Declaration, StartupConfig } from '../plan/settings/config-rewrite.ts';
import { mustBeUnique, placeName, rewriteHazard } from '../plan/settings/config-rewrite.ts';
import type { Ailment, Patient } from './patient.ts';

/** Config files that Redis cannot start from, or that cannot be checked for that. */
export const configAilments = ({ nodes }: Patient): Ailment[] =>
  nodes.flatMap(({ facts: { name }, config }) => {
    if (config === undefined) return [];
    const damage = [...duplicates(name, config), ...usersBesideAclFile(name, config)];
    return damage.length > 0 ? damage : unsafeRewrite(name, config);
  });

function duplicates(node: string, { loaded, declared = [] }: StartupConfig): Ailment[] {
  return declared.filter(mustBeUnique).flatMap((second): Ailment[] => {
    const first = declared.find(({ kind, name }) => kind === second.kind && name === second.name);
    if (first === undefined || first === second) return [];
    const isFatal = loaded.rejectsDuplicates || second.kind === 'loadmodule';
    const extra = second.place === loaded.file ? first : second;
    const message = `Redis on ${node} will not start ${isFatal ? 'again' : 'after an upgrade to Redis 7'}: '${second.kind} ${second.name}' is declared twice, in ${placeName(first)} and in ${placeName(second)}. Remove the duplicate from ${placeName(extra)}.`;
    return [{ subject: 'config-damaged', urgency: isFatal ? 1 : 3, message, on: node, about: node }];
  });
}

function usersBesideAclFile(node: string, { declared = [] }: StartupConfig): Ailment[] {
  const find = (kind: Declaration['kind']) => declared.find((one) => one.kind === kind);
  const [user, aclFile] = [find('user'), find('aclfile')];
  if (user === undefined || aclFile === undefined) return [];
  const message = `Redis on ${node} will not start again: it has an aclfile, and ${placeName(user)} declares 'user ${user.name}'. Move every user line to ${aclFile.name}.`;
  return [{ subject: 'config-damaged', urgency: 1, message, on: node, about: node }];
}

function unsafeRewrite(node: string, { loaded, declared }: StartupConfig): Ailment[] {
  // Without the files, an earlier rewrite is no reassurance: it may have done the damage.
  const wasRewritten = loaded.wasRewritten && declared !== undefined;
  const hazard = rewriteHazard({ loaded: { ...loaded, wasRewritten }, declared });
  if (hazard === undefined) return [];
  const message = `CONFIG REWRITE is not known to be safe on ${node}: ${hazard}`;
  return [{ subject: 'config-rewrite', urgency: 2, message, on: node, about: node }];
}
