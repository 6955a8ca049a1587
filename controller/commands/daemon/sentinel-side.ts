import { worded } from '../../../reconcilers/facts/wording.ts';
import type { Finding } from '../../../reconcilers/reasons.ts';
import { passwordTextIn, withoutNewline } from '../../adapters/secrets/resolve-secret.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { type Listen, splitAddress } from '../../serve/clients/listening.ts';
import type { SentinelBackend } from '../../serve/sentinel/commands.ts';
import { Peers } from '../../serve/sentinel/peers.ts';
import { SentinelServer } from '../../serve/sentinel/server.ts';
import { certificateIn } from './certificate-file.ts';

export interface SentinelOptions {
  /** host:port that answers as a Redis Sentinel. */
  readonly sentinel: string;
  /** A file with the password that clients give a Sentinel. */
  readonly sentinelPasswordFrom?: string | undefined;
  /** A file with a certificate and its key. */
  readonly sentinelCertFrom?: string | undefined;
  /** host:port of the other controllers' Sentinel ports. */
  readonly sentinelPeers?: readonly string[] | undefined;
}

interface SentinelContext extends Pick<SentinelBackend, 'directory' | 'failover'> {
  /** Called when a changed certificate file cannot be used. */
  readonly warn: (detail: string) => void;
  readonly listen?: Listen;
}

export interface SentinelSide {
  /** Starts listening, and resolves with the port. Throws UnderstudyError, after which it may be retried. */
  open(): Promise<number>;
  /** Reports to `doctor` that no other controller's Sentinel port answers. */
  findings(): readonly Finding[];
  close(): Promise<void>;
}

/** The Redis version to report. Clients infer a server's features from it. */
const version = '7.0.15';

async function passwordIn(file: string): Promise<string> {
  const password = withoutNewline(await passwordTextIn(file, '--sentinel-password-from'));
  if (password !== '') return password;
  const message = `--sentinel-password-from: ${file} is empty. To make a password, run: openssl rand -hex 32`;
  throw new UnderstudyError('BadUsage', message);
}

function noPeerFinding({ others }: Peers): Finding {
  const peerList = others.map(({ host, port }) => `${host}:${port}`).join(', ');
  const [why, remedy] =
    peerList === ''
      ? [
          'no other is named in --sentinel-peers',
          'Run a second controller with a database as store, and list both in --sentinel-peers and in the clients.',
        ]
      : [`no peer answers (${peerList})`, 'Start the controller there, with --sentinel.'];
  return worded({
    reason: 'single-sentinel',
    subject: '--sentinel',
    fact: `Sentinel clients depend on this controller alone, because ${why}.`,
    why: 'While it is stopped or its machine is down, they cannot open new connections to Redis.',
    step: remedy,
  });
}

export function sentinelSide(
  options: SentinelOptions,
  { directory, failover, warn, listen }: SentinelContext,
): SentinelSide {
  const { sentinel, sentinelPasswordFrom: passwordFile, sentinelCertFrom: certificateFile } = options;
  const peers = new Peers((options.sentinelPeers ?? []).map(splitAddress), splitAddress(sentinel));
  let server: SentinelServer | undefined;
  return {
    open: async () => {
      const certificate = await certificateIn(certificateFile, { option: '--sentinel-cert-from', warn });
      const password = async () => (passwordFile === undefined ? undefined : passwordIn(passwordFile));
      await password();
      const api: SentinelBackend = { directory, version, peers: () => peers.answering, password, failover };
      const newServer = new SentinelServer(api, certificate);
      const { host, port } = splitAddress(sentinel);
      const boundPort = await newServer.listen(host, port, listen);
      server = newServer;
      return boundPort;
    },
    findings: () => (peers.answering.length === 0 ? [noPeerFinding(peers)] : []),
    close: async () => {
      peers.close();
      await server?.close();
    },
  };
}
