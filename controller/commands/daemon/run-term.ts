import { once } from 'node:events';
import { heartbeatsFrom } from '../../adapters/heartbeats/read-heartbeat.ts';
import type { Term } from '../../adapters/leadership/election.ts';
import type { Log } from '../../adapters/log/log.ts';
import { Notifier } from '../../adapters/notify/notifier.ts';
import { passwordFindings } from '../../adapters/secrets/redis-secrets.ts';
import { monotonicClock } from '../../adapters/time/monotonic-clock.ts';
import { guardedConnect } from '../../loop/guarded/guarded-nodes.ts';
import { Controller, type ControllerOptions } from '../../loop/pass/controller.ts';
import type { SecretsPort } from '../../ports/secrets.ts';
import { exitWith } from './own-process.ts';

interface TermOptions extends Omit<ControllerOptions, 'clock' | 'notifier' | 'readHeartbeat'> {
  readonly secrets: SecretsPort;
  readonly log: Log;
  /** Called when the term ends, before the running passes have finished. */
  readonly onEnd?: () => void;
}

/** Work still running when a term ends must finish within this (ms), or the process exits. */
const stopTimeoutMs = 30_000;

/**
 * Runs the reconcile loop for one term (period as leader). Everything that acts is created here and ends with the term.
 */
export async function runTerm(term: Term, { log, onEnd, ...options }: TermOptions): Promise<void> {
  const { secrets, connect, findingSources = [] } = options;
  const heartbeats = heartbeatsFrom(secrets);
  const clock = monotonicClock();
  const controller = new Controller({
    ...options,
    masker: log.masker,
    isElected: true,
    findingSources: [({ group }) => passwordFindings(group, secrets), ...findingSources],
    readHeartbeat: heartbeats.read,
    connect: guardedConnect(connect, term),
    clock,
    notifier: new Notifier(clock, secrets),
  });
  const ended = term.signal.aborted ? Promise.resolve() : once(term.signal, 'abort');
  await Promise.race([controller.start(), ended]);
  await ended;
  onEnd?.();
  // A controller with a hanging pass could never lead again.
  const giveUp = (): never => exitWith(log, 'fatal', 'could not stop in time', { reason: 'Unexpected' });
  const timer = setTimeout(giveUp, stopTimeoutMs);
  await controller.stop(term.isLast() ? 'exit' : 'termEnded');
  clearTimeout(timer);
  await heartbeats.close();
}
