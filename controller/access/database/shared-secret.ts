import { access, constants } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import type { FailoverGroup, NodeSpec, SecretSource } from '../../../crd/failover-group.ts';
import { writeRemedy } from '../../../reconcilers/facts/causes/file-errors.ts';
import { ownNode } from '../../loop/own-machine.ts';
import { codeOf } from '../../ports/error-code.ts';
import type { WritableSecret } from '../../ports/group-access.ts';
import { Secret } from '../../ports/secret.ts';
import type { SecretsPort } from '../../ports/secrets.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { secretOrigin } from '../../secrets/secret-path.ts';
import { writableFile } from '../file/writable-file.ts';

interface Sharing {
  readonly group: FailoverGroup;
  readonly secrets: Pick<SecretsPort, 'read'>;
  /** The nodes that have a controller. */
  readonly nodes: readonly string[];
}

/** A password of which every controller has a file. It travels over SSH, so that the database never holds it. */
export async function sharedSecret(source: SecretSource, sharing: Sharing): Promise<WritableSecret> {
  const local = await writableFile(source, '/');
  const own = await ownNode(sharing.group);
  const others = sharing.group.spec.nodes.filter((node) => node !== own && sharing.nodes.includes(node.name));
  if (others.length === 0) return local;
  const file = secretOrigin(local.location);
  if (dirname(file) !== '/etc/understudy' || !file.endsWith('password'))
    throw new UnderstudyError(
      'NotSupported',
      `${file} cannot be changed on ${others.map(({ name }) => name).join(', ')}: a node accepts only /etc/understudy/*password. Rename the file on every node and in the spec.`,
    );
  const saveOnOthers = async (password?: Secret): Promise<void> => {
    for (const node of others) await saveOn(node, sharing, basename(file), password);
  };
  return {
    location: `${file} on every node`,
    check: async () => {
      await access(file, constants.W_OK).catch((cause: unknown) => {
        const remedy = writeRemedy(codeOf(cause), 'Run this as root on a node.');
        throw new UnderstudyError('EditFailed', `${file} cannot be changed. ${remedy}`, { cause });
      });
      await saveOnOthers();
    },
    write: async (value) => {
      await saveOnOthers(new Secret(value));
      await local.write(value);
    },
  };
}

/** Without a password, it only checks that the node would save one. */
async function saveOn(
  node: NodeSpec,
  { group, secrets }: Sharing,
  name: string,
  password?: Secret,
): Promise<void> {
  const { reachBySsh } = await import('../../hosts/ssh/transport/connect-ssh.ts');
  const host = node.ssh && (await reachBySsh(group, {}, secrets)).host(node);
  const reply = await host
    ?.savePassword({ name, port: node.redis.port, user: group.spec.redis.auth?.username, password })
    .finally(() => host.close());
  if (reply?.kind === 'done') return;
  const next =
    password === undefined
      ? 'Nothing was changed. If its node script is old, run: understudy setup'
      : 'The previous password still works. Run this command again, so that all controllers have the same one.';
  throw new UnderstudyError(
    'EditFailed',
    `The password cannot be saved for the controller on ${node.name}: ${reply?.message.replace(/\.$/, '') ?? 'it has no ssh in the spec'}. ${next}`,
  );
}
