import { shellWord } from '../../../reconcilers/facts/shell-word.ts';
import type { GroupChoice } from '../../ports/group-access.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import type { GroupFeed } from '../../serve/page/group-feed.ts';
import type { PageRequests } from '../../serve/page/page-server.ts';
import type { GroupDocument, GroupView } from '../../serve/render/group-view.ts';
import { moveCosts, moveKind } from '../../serve/render/move-cost.ts';
import { partsOf } from '../../serve/render/wrap.ts';
import { usingGroup } from '../access/open-group.ts';
import { isPrimaryAlready, moveRequest, submitMove, whyRefused } from '../operations/move-request.ts';
import { setPaused } from '../operations/set-paused.ts';
import { storedMove, storedPause } from './page-outcomes.ts';

/** Implements the web UI's plan, switchover and pause, through the same interface as the commands. */
export function pageRequests(
  feed: GroupFeed,
  choiceOf: (document: GroupDocument) => GroupChoice,
): PageRequests {
  const viewOf = (key: string): GroupView => {
    const view = feed.groupView(key);
    if (view === undefined)
      throw new UnderstudyError('BadUsage', `The controller has no group ${shellWord(key)}.`);
    return view;
  };
  const isNode = ({ situation }: GroupView, to: string): boolean =>
    situation.spec.nodes.some(({ name }) => name === to);
  return {
    plan: (key, to) => {
      const view = viewOf(key);
      if (!isNode(view, to)) return { ok: false, words: partsOf(`The group has no node ${shellWord(to)}.`) };
      if (isPrimaryAlready(view, to)) return { ok: false, words: partsOf(`${to} is already primary.`) };
      const request = moveRequest(view.recorded, to, view.decision.verdict.current);
      const refusal = whyRefused(view, request);
      if (refusal !== undefined) return { ok: false, words: partsOf(refusal) };
      return { ok: true, kind: moveKind(view), costs: moveCosts(view, to) };
    },
    switchover: async (key, to) => {
      const view = viewOf(key);
      const request = moveRequest(view.recorded, to, view.decision.verdict.current);
      const refusal = isNode(view, to)
        ? whyRefused(view, request)
        : { message: `The group has no node ${shellWord(to)}.` };
      if (refusal !== undefined) throw new UnderstudyError('EditFailed', refusal.message);
      await usingGroup(choiceOf(view.document), (access) => submitMove(access, request));
      return storedMove(() => feed.groupView(key), to, view);
    },
    pause: async (key, isPaused) => {
      await usingGroup(choiceOf(viewOf(key).document), (access) => setPaused(access, isPaused));
      return storedPause(() => feed.groupView(key), isPaused);
    },
  };
}
