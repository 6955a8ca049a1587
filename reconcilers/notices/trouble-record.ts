import type { Trouble } from '../../crd/notice-status.ts';
import type { Status } from '../../crd/status.ts';
import { isoTime } from '../facts/iso-time.ts';
import { formatSeconds } from '../report/quantities.ts';
import type { Draft } from './draft.ts';
import { rowsFor } from './finding-rows.ts';
import type { Recipient } from './recipients.ts';
import { type Finding, judgeRow, type Row } from './troubles.ts';

/** It must be over for so long (ms) before that is told. If it comes back sooner, it was never over. */
const calmMs = 30_000;
/** What nobody was told of is remembered for so long (ms) after it went. If it comes back, its times add up. */
const rememberedMs = 300_000;
/** What lasted less than this (ms) is not remembered. */
const shortestMs = 3_000;

interface Told {
  readonly troubles: readonly Trouble[];
  readonly drafts: readonly Draft[];
}

/** What is wrong after this pass, and the messages that are due because of it. */
export function troublesAfter(
  before: readonly Trouble[],
  status: Status,
  { recipients, now }: { readonly recipients: readonly Recipient[]; readonly now: number },
): Told {
  const all = rowsFor(status, before).map((row): Told => {
    const known = before.find(({ subject }) => subject === row.subject);
    const judged = judgeRow(row, status);
    if (known?.told === undefined && (judged === 'unclear' || judged === 'well'))
      return { troubles: untold(known, now), drafts: [] };
    if (judged === 'unclear') return { troubles: known === undefined ? [] : [known], drafts: [] };
    if (judged === 'well') return ended(row, known, { recipients, now });
    return lasting(row, judged, { known, recipients, now });
  });
  return {
    troubles: all.flatMap(({ troubles }) => troubles),
    drafts: all.flatMap(({ drafts }) => drafts),
  };
}

interface Context {
  readonly recipients: readonly Recipient[];
  readonly now: number;
}

/** Nobody knows of it, and it is not so now. What comes and goes for hours must be told some time, too. */
function untold(known: Trouble | undefined, now: number): Trouble[] {
  if (known === undefined) return [];
  const wellSince = known.wellSince ?? isoTime(now);
  const lasted = Date.parse(wellSince) - Date.parse(known.since);
  const isOver = lasted < shortestMs || now - Date.parse(wellSince) >= rememberedMs;
  return isOver ? [] : [{ ...known, wellSince }];
}

/** It is so again. If nobody was told, the time in between does not count. */
function again({ wellSince, ...known }: Trouble, now: number): Trouble {
  if (wellSince === undefined || known.told !== undefined) return known;
  const away = now - Date.parse(wellSince);
  const later = (time: string): string => isoTime(Date.parse(time) + away);
  return { ...known, since: later(known.since), reasonSince: later(known.reasonSince) };
}

function lasting(
  row: Row,
  found: Finding,
  { known, recipients, now }: Context & { known: Trouble | undefined },
): Told {
  const { subject, graceMs, toldAgain } = row;
  const { reason, kind, severity, title, text } = found;
  const time = isoTime(now);
  const kept = again(known ?? { subject, reason, since: time, reasonSince: time }, now);
  const trouble: Trouble = kept.reason === reason ? kept : { ...kept, reason, reasonSince: time };
  const isNews = toldAgain === true && trouble.toldReason !== undefined && trouble.toldReason !== reason;
  const told = isNews ? [] : (trouble.told ?? []);
  const since = Date.parse(isNews ? trouble.reasonSince : trouble.since);
  const due = recipients.filter(
    ({ name, kinds, afterMs }) =>
      kinds.includes(kind) && !told.includes(name) && now - since >= (graceMs ?? afterMs),
  );
  if (due.length === 0) return { troubles: [trouble], drafts: [] };
  const to = due.map(({ name }) => name);
  const all = [...new Set([...(trouble.told ?? []), ...to])];
  return {
    troubles: [{ ...trouble, toldReason: reason, told: all, as: { kind, severity, title, text } }],
    drafts: [{ kind, state: 'firing', subject, severity, title, text, to }],
  };
}

function ended({ subject, over }: Row, known: Trouble | undefined, { recipients, now }: Context): Told {
  const told = known?.told ?? [];
  if (known === undefined || told.length === 0) return { troubles: [], drafts: [] };
  const wellSince = known.wellSince ?? isoTime(now);
  if (now - Date.parse(wellSince) < calmMs) return { troubles: [{ ...known, wellSince }], drafts: [] };
  const to = told.filter((name) => recipients.some((one) => one.name === name));
  const lasted = (Date.parse(wellSince) - Date.parse(known.since)) / 1000;
  const text = `The trouble lasted ${formatSeconds(lasted)}. You need not do anything.`;
  const kind = known.as?.kind ?? 'ActionNeeded';
  const draft: Draft = {
    kind,
    state: 'resolved',
    subject,
    severity: known.as?.severity ?? 'warning',
    title: over,
    text,
    to,
  };
  return { troubles: [], drafts: to.length === 0 ? [] : [draft] };
}
