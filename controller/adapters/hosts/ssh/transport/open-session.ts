import { hash } from 'node:crypto';
import { connect, type Socket } from 'node:net';
import { NodeSSH } from 'node-ssh';
import { UnderstudyError } from '../../../../ports/understudy-error.ts';
import { RoundTrip } from '../../../redis/transport/round-trip.ts';
import { Deadline } from '../../../time/deadline.ts';
import { remoteText } from '../remote-text.ts';
import { fingerprint, hostKeyAlgorithms, KnownHosts, keyType, knownHostsName } from './known-hosts.ts';
import type { AuthResult } from './login-backoff.ts';
import { publicKeyOf } from './private-key.ts';
import { loginMs, loginName, type SshCredentials, type SshLogin, type Unreached } from './ssh-login.ts';
import { keepaliveMs, SshSession } from './ssh-session.ts';

/** Limit (ms) for the TCP handshake. It is short, so that a host that returns is found without TCP's own backoff. */
const connectMs = 2_000;
/** The round trips until the keys are exchanged: TCP, the offers of algorithms, and the exchange itself. */
const keyExchangeTrips = 3;

/** Opens an SSH connection, verifies the host key and logs in by key. Returns why if that fails; never rejects. */
export async function openSession(
  login: SshLogin,
  limitMs?: number,
  roundTrip: RoundTrip = new RoundTrip(),
): Promise<SshSession | Unreached> {
  try {
    const credentials = await login.read();
    const limits = { connectMs: limitMs ?? connectMs, loginMs: limitMs ?? loginMs, roundTrip };
    const { backoff, urgency = 'routine' } = login;
    const id = loginId(login, credentials);
    const recent = backoff?.recentFailure(id, urgency);
    const cachedFailure = recent && (await recent);
    if (cachedFailure !== undefined) return cachedFailure;
    const admit: Admit = async (result) => backoff?.admit(id, urgency, result, failure) ?? true;
    const opening = logIn(login, credentials, admit, limits);
    const failure = opening.then(
      (opened) => (opened instanceof SshSession ? undefined : opened),
      () => undefined,
    );
    backoff?.cacheFailure(id, failure);
    return await opening;
  } catch (cause) {
    if (cause instanceof UnderstudyError) return unusable(cause.message);
    const why = cause instanceof Error ? cause.name : 'no reason given';
    return unusable(`${loginName(login)}: no connection could be made (${why}).`);
  }
}

const loginId = ({ user }: SshLogin, { privateKey, knownHosts }: SshCredentials): string =>
  hash('sha256', JSON.stringify([user, privateKey.reveal(), knownHosts]));

/** Asks the login backoff whether the key may be sent now, and tells it the result. */
type Admit = (result: Promise<AuthResult>) => Promise<boolean>;

async function logIn(
  login: SshLogin,
  credentials: SshCredentials,
  admit: Admit,
  limits: { readonly connectMs: number; readonly loginMs: number; readonly roundTrip: RoundTrip },
): Promise<SshSession | Unreached> {
  const { host, port, user, agent } = login;
  const privateKey = usableKey(login, credentials);
  const knownHosts = new KnownHosts(credentials.knownHosts);
  const keys = knownHosts.keysOf(host, port);
  const serverHostKey = hostKeyAlgorithms(keys.accepted);
  if (serverHostKey.length === 0) return unusable(unknownHostText(login, keys.hasAuthority));
  let refusal: string | undefined;
  const deadline = new Deadline(limits.loginMs).ignoreStalls();
  const methods = [
    ...(privateKey === undefined ? [] : ['publickey' as const]),
    ...(agent === undefined ? [] : ['agent' as const]),
  ];
  const begunAt = performance.now();
  let exchangedAt = begunAt;
  const socket = connectWithin(login, limits.connectMs);
  const ssh = new NodeSSH();
  let admitted: Promise<boolean> | undefined;
  const connecting: Promise<unknown> = ssh.connect({
    sock: socket,
    username: user,
    ...(privateKey === undefined ? {} : { privateKey }),
    ...(agent === undefined ? {} : { agent }),
    // A custom handler, because by default ssh2 tries the `none` method first.
    authHandler: (_left, _isPartial, next) => {
      // Measure the link: the first call comes one round trip after the key exchange, and includes no time for crypto.
      limits.roundTrip.noteReply(performance.now() - exchangedAt);
      admitted ??= admit(
        connecting.then(
          () => 'accepted',
          (cause) => (isRefusal(cause) ? 'refused' : 'unknown'),
        ),
      );
      // `false`, which ssh2's types lack, ends the login as refused. If no key has been sent, sshd logs no failure.
      admitted
        .then((maySend) => next(((maySend && methods.shift()) || false) as 'publickey'))
        .catch(() => socket.destroy());
    },
    readyTimeout: 0,
    // Just above the default probe period, so that a host that answers its probes is sent no keepalives.
    keepaliveInterval: keepaliveMs + 50,
    // sshd answers no keepalives while PAM opens the session. After that, SshSession notices a dead host much sooner.
    keepaliveCountMax: Math.ceil(limits.loginMs / keepaliveMs),
    algorithms: { serverHostKey },
    // Must be synchronous: ssh2 treats a returned promise as acceptance.
    hostVerifier: (key: Buffer): boolean => {
      const verdict = knownHosts.judge(host, port, key);
      if (verdict !== 'accepted') refusal = wrongKeyText(login, key, verdict);
      return verdict === 'accepted';
    },
  });
  // node-ssh takes its own listener off when the login is done; an error after that would end the process.
  ssh.connection?.on('error', () => undefined);
  // For an expired account, sshd sends PAM's message and disconnects, just as it does while the host boots.
  ssh.connection?.on('banner', (text) => {
    if (text.startsWith('Your account has expired'))
      refusal = `${loginName(login)}: the account has expired. Renew it there.`;
  });
  ssh.connection?.once('handshake', () => {
    exchangedAt = performance.now();
    limits.roundTrip.noteHandshake((exchangedAt - begunAt) / keyExchangeTrips);
  });
  try {
    if ((await deadline.race(connecting, 'late')) === 'late') throw new Error('the login timed out');
    const isReady = await deadline.race(untilSessionReady(ssh), false);
    if (!isReady || socket.destroyed) throw new Error('the login was accepted, but no session followed');
    postponeKeepalives(ssh, socket);
    batchWrites(socket);
    return new SshSession(ssh, socket, limits.roundTrip);
  } catch (cause) {
    socket.destroy();
    return refusal === undefined ? loginFailure(login, cause) : unusable(refusal);
  }
}

/**
 * Postpones keepalives while data arrives. ssh2 has no option for that; without its private method, this is a no-op.
 */
function postponeKeepalives(ssh: NodeSSH, socket: Socket): void {
  const client = ssh.connection as { _resetKA?: () => void } | null;
  socket.on('data', () => client?._resetKA?.());
}

/**
 * Batches the writes of one tick. ssh2 writes a message in three parts, each of which would be a packet and wake sshd.
 */
function batchWrites(socket: Socket): void {
  socket.write = new Proxy(socket.write, {
    apply(write, _this, parts): boolean {
      if (socket.writableCorked === 0) {
        socket.cork();
        queueMicrotask(() => socket.uncork());
      }
      return Reflect.apply(write, socket, parts);
    },
  });
}

/** Opens a socket with a connect timeout. TCP keepalives end a login whose host has restarted meanwhile. */
function connectWithin({ host, port, lookup }: SshLogin, limitMs: number): Socket {
  const socket = connect({
    host,
    port,
    lookup,
    noDelay: true,
    keepAlive: true,
    keepAliveInitialDelay: keepaliveMs,
  });
  const deadline = new Deadline(limitMs).ignoreStalls();
  const cancel = deadline.onExpiry(() => socket.destroy(new Error('the connection timed out')));
  return socket.once('connect', cancel).once('close', cancel);
}

/**
 * Waits until sshd has opened the PAM session, which runs the MOTD. Only then does it reply to requests, so
 * this sends a harmless one: it cancels a forwarding that does not exist (RFC 4254, 7.1).
 */
function untilSessionReady({ connection }: NodeSSH): Promise<boolean> {
  return new Promise((resolve) => {
    if (connection === null) return resolve(false);
    connection.once('close', () => resolve(false));
    connection.unforwardIn('127.0.0.1', 0, () => resolve(true));
  });
}

/**
 * Returns the private key, or undefined to leave an unusable one to ssh-agent. Without an agent, throws
 * UnderstudyError.
 */
function usableKey({ agent, places }: SshLogin, { privateKey }: SshCredentials): string | undefined {
  try {
    publicKeyOf(privateKey, places.privateKey);
    return privateKey.reveal();
  } catch (cause) {
    if (agent === undefined) throw cause;
    return undefined;
  }
}

/** For each negotiation that can fail, an algorithm that both this client and OpenSSH support. */
const algorithmSettings: readonly (readonly [RegExp, string])[] = [
  [/no matching key exchange/i, 'curve25519-sha256 to KexAlgorithms'],
  [/no matching .*cipher/i, 'aes256-gcm@openssh.com to Ciphers'],
  [/no matching .*MAC/, 'hmac-sha2-256-etm@openssh.com to MACs'],
];

/**
 * Whether the key was refused. At boot or shutdown (pam_nologin) a host disconnects instead, which fail2ban ignores.
 */
const isRefusal = ({ level }: { level?: string | undefined }): boolean => level === 'client-authentication';

function loginFailure(login: SshLogin, cause: unknown): Unreached {
  const { level, message = 'no reason given' } = cause as { level?: string; message?: string };
  const name = loginName(login);
  if (isRefusal({ level })) {
    const keys = login.agent === undefined ? '' : ', nor one of your ssh-agent';
    const detail = `${name} does not take the key of ${login.places.privateKey}${keys}. Add its public key to ~${login.user}/.ssh/authorized_keys there, with a forced command if the manual gives one, and check that sshd allows that user (AllowUsers).`;
    const hint =
      ' To avoid a ban, the controller retries about every 6 minutes. To try at once, run: understudy doctor';
    return { state: 'unusable', detail: login.backoff ? detail + hint : detail, refusesKey: true };
  }
  const setting = algorithmSettings.find(([pattern]) => pattern.test(message));
  if (setting !== undefined)
    return unusable(
      `${name}: ${remoteText(message)}. In its sshd_config, add ${setting[1]}, and reload sshd.`,
    );
  if (level === 'handshake' && /no matching/i.test(message))
    return unusable(
      `${name}: ${remoteText(message)}. Its host key may be of another kind than the one in ${login.places.knownHosts}; see with: ${keyscan(login)}`,
    );
  return { state: 'silent', detail: `${name} cannot be reached: ${remoteText(message)}` };
}

function unknownHostText(login: SshLogin, hasAuthority: boolean): string {
  const name = knownHostsName(login.host, login.port);
  const authority = hasAuthority ? ' (its @cert-authority line is not supported)' : '';
  const advice =
    login.setup === undefined
      ? `Compare the key with the one on its console and add it: ${keyscan(login)}`
      : `To check the key and add it, run: ${login.setup.command}`;
  return `The host key of ${name} is not in ${login.places.knownHosts}${authority}. ${advice}`;
}

function wrongKeyText(login: SshLogin, key: Buffer, verdict: 'revoked' | 'different'): string {
  const name = knownHostsName(login.host, login.port);
  const shown = `${name} shows the ${remoteText(keyType(key))} key ${fingerprint(key)}`;
  if (verdict === 'revoked') return `${shown}, which is @revoked in ${login.places.knownHosts}.`;
  const advice =
    login.setup?.replacesKey === true
      ? `To check the new key and replace the old one, run: ${login.setup.command}`
      : `If you know why, replace its line there: ${keyscan(login)}`;
  return `${shown}, but ${login.places.knownHosts} has another one: the host was reinstalled, or another machine answers in its place. ${advice}`;
}

const keyscan = ({ host, port }: SshLogin): string =>
  `ssh-keyscan${port === 22 ? '' : ` -p ${port}`} ${host}`;

const unusable = (detail: string): Unreached => ({ state: 'unusable', detail });
