import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import type { Installed } from '../../hosts/ssh/node-installation.ts';
import { publicKeyOf } from '../../hosts/ssh/transport/private-key.ts';
import { loginName, type SshLogin } from '../../hosts/ssh/transport/ssh-login.ts';
import { resolveSecret } from '../../secrets/resolve-secret.ts';

/** Where ssh(1) looks for a key when it is given none. */
const usualKeys = () => ['id_ed25519', 'id_ecdsa', 'id_rsa'].map((name) => join(homedir(), '.ssh', name));

/** The same login with the key in that file. `field`: where the path comes from, for messages. */
export function withKey(login: SshLogin, path: string, field: string): SshLogin {
  const read = async () => {
    const surroundings = { env: process.env, folder: process.cwd() };
    return {
      ...(await login.read()),
      privateKey: await resolveSecret({ file: path }, { field }, surroundings),
    };
  };
  return { ...login, read, places: { ...login.places, privateKey: `${field} (${path})` } };
}

/** The login with each key that may work: the one in the spec, then those that ssh(1) would try without asking. */
export async function withOwnKeys(login: SshLogin): Promise<readonly SshLogin[]> {
  const own = usualKeys()
    .filter((path) => existsSync(path))
    .map((path) => withKey(login, path, 'your own key'));
  const readable = await Promise.all(own.map(isReadable));
  return [login, ...own.filter((_login, index) => readable[index])];
}

/** A key with a passphrase is not: its place is the ssh-agent. */
async function isReadable({ read, places }: SshLogin): Promise<boolean> {
  try {
    publicKeyOf((await read()).privateKey, places.privateKey);
    return true;
  } catch {
    return false;
  }
}

/** Tries the logins in turn, until the node takes the key of one. */
export async function byFirstAccepted(
  logins: readonly SshLogin[],
  install: (login: SshLogin) => Promise<Installed>,
): Promise<Installed> {
  const refused: SshLogin[] = [];
  for (const login of logins) {
    const installed = await install(login);
    if (installed.kind !== 'unreached' || !installed.refusesKey) return installed;
    refused.push(login);
  }
  const [first] = refused;
  const keys = refused.map(({ places }) => places.privateKey).join(', nor of ');
  const who = first === undefined ? 'The node' : loginName(first);
  return { kind: 'unreached', message: `${who} does not take the key of ${keys}.`, refusesKey: true };
}
