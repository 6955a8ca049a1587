import type { Status } from '../../../crd/status.ts';
import { describeChange, sentences } from '../../../reconcilers/report/change-lines.ts';
import type { Outcome, StoredRequest } from '../../serve/page/page-server.ts';
import type { GroupView } from '../../serve/render/group-view.ts';
import { type MoveVerdict, moveStep, moveVerdict } from '../operations/move-verdict.ts';

/** How long (s) a request may take, apart from the trial of the programs, before its outcome counts as unknown. */
const waitSeconds = 60;

const waiting = (message = 'waiting for the controller'): Outcome => ({ level: 'waiting', message });

function storedRequest(
  latestView: () => GroupView | undefined,
  seconds: number,
  check: (view: GroupView) => Outcome,
): StoredRequest {
  const deadline = performance.now() + seconds * 1000;
  const message = `The request is stored, but its outcome was unknown after ${seconds} s. The group's page shows its progress.`;
  return {
    outcome: () => {
      const view = latestView();
      const outcome = view === undefined ? waiting() : check(view);
      return outcome.level === 'waiting' && performance.now() > deadline
        ? { level: 'warn', message }
        : outcome;
    },
  };
}

export const storedPause = (latestView: () => GroupView | undefined, isPaused: boolean): StoredRequest =>
  storedRequest(latestView, waitSeconds, ({ situation }) =>
    situation.spec.paused === isPaused
      ? { level: 'good', message: `The group is ${isPaused ? 'paused' : 'resumed'}.` }
      : waiting(),
  );

/** The last argument is the view at the request. */
export const storedMove = (
  latestView: () => GroupView | undefined,
  to: string,
  { recorded: before, situation }: GroupView,
): StoredRequest =>
  storedRequest(latestView, waitSeconds + situation.spec.switchover.trialSeconds, ({ recorded }) => {
    const verdict = moveVerdict(before, recorded, to);
    return verdict === undefined ? waiting(moveStep(recorded, to)) : describeVerdict(verdict, to, before);
  });

function describeVerdict(verdict: MoveVerdict, to: string, before: Status): Outcome {
  switch (verdict.kind) {
    case 'done': {
      const {
        downtime = [],
        losses = [],
        severity = 'info',
      } = verdict.record ? describeChange(verdict.record, before) : {};
      const message = `${to} is primary now. ${sentences([...downtime, ...losses])}`.trimEnd();
      return { level: severity === 'info' ? 'good' : 'warn', message };
    }
    case 'rolledBack':
      return { level: 'bad', message: `Rolled back: ${verdict.message}` };
    case 'failed':
      return { level: 'bad', message: `${to} is primary now, but refuses writes: ${verdict.message}` };
    case 'refused':
      return { level: 'warn', message: `The request stands, but has not started yet: ${verdict.message}` };
    case 'superseded':
      return { level: 'warn', message: verdict.message };
  }
}
