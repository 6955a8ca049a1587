import { setTimeout as delay } from 'node:timers/promises';
import type { Validity } from '../../../reconcilers/facts/observation.ts';
import { worded } from '../../../reconcilers/facts/wording.ts';
import { chainFindings } from '../../../reconcilers/findings/certificate.ts';
import { type Finding, Reason } from '../../../reconcilers/reasons.ts';
import { confirmingFailures, loginPauseMs, loginPauses } from '../../loop/pass/pollers/login-poller.ts';
import { errorText, firstError } from '../../ports/error-code.ts';

/** The certificates that a connection depends on. A chain is empty if nobody verifies it. */
export interface Chains {
  readonly server: readonly Validity[];
  readonly client: readonly Validity[];
}

interface StoreLogin {
  readonly subject: string;
  /** For messages, such as "the database". */
  readonly name: string;
  /** Opens a new connection, and closes it. */
  readonly connect: () => Promise<Chains>;
  /** Whether the open connection works. Absent: `connect` is not a full login, so its failure proves nothing. */
  readonly isServing?: () => boolean;
  readonly probeMs: number;
  readonly signal?: AbortSignal;
}

/**
 * Regularly tests a new login to the store, since an open connection hides problems. Returns a getter for the findings.
 */
export function startStoreLoginChecks(login: StoreLogin): () => readonly Finding[] {
  const { subject, name, connect, isServing = () => false, probeMs, signal } = login;
  let chains: Chains = { server: [], client: [] };
  let [failures, why] = [0, ''];
  const expiryFindings = (): Finding[] => [
    ...chainFindings(subject, name, chains.server, Date.now()),
    ...chainFindings(`${subject}/client`, `the controller for ${name}`, chains.client, Date.now()),
  ];
  const poll = async (): Promise<void> => {
    while (signal?.aborted !== true) {
      try {
        chains = await connect();
        failures = 0;
      } catch (cause) {
        failures = isServing() ? failures + 1 : 0;
        why = errorText(firstError(cause)).replace(/\.$/, '');
      }
      const probesBetweenLogins = expiryFindings().length > 0 ? loginPauses.expiring : loginPauses.healthy;
      const pauseMs = loginPauseMs(failures > 0 ? loginPauses.failing : probesBetweenLogins, probeMs);
      await delay(pauseMs, undefined, { ref: false });
    }
  };
  void poll();
  return () => {
    if (failures < confirmingFailures) return expiryFindings();
    const fact = `The open connection to ${name} works, but a new one would not.`;
    const step = `Fix that before ${name} or the controller restarts.`;
    const finding = worded({
      reason: Reason.NewLoginFails,
      subject,
      fact,
      why: `The reason: ${why}.`,
      step,
      condition: 'FailoverReady',
    });
    return [finding, ...expiryFindings()];
  };
}
