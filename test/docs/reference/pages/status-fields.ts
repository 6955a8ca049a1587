import type { Field } from '../extract/fields.ts';

/** The part of status that scripts read: each field, with those of its children that the page lists. */
const forScripts: Readonly<Record<string, readonly string[]>> = {
  observedGeneration: [],
  currentPrimary: [],
  epoch: [],
  replicaLagBytes: [],
  'conditions[]': ['type', 'status', 'reason', 'message', 'lastTransitionTime'],
  'findings[]': [
    'reason',
    'severity',
    'subject',
    'message',
    'fact',
    'why',
    'step',
    'more',
    'remedies',
    'remedies[].on',
    'remedies[].args',
    'remedies[].andThen',
    'cause',
    'until',
    'acknowledged',
  ],
  'nodes[]': ['name', 'role', 'reachable', 'inSync', 'linkStatus', 'units', 'units[].name', 'units[].state'],
  transition: ['kind', 'from', 'to'],
  lastTransition: [
    'kind',
    'from',
    'to',
    'cause',
    'completionTime',
    'writeGapSeconds',
    'unitsSeconds',
    'outage',
    'outage.atLeast',
    'lostBytes',
    'lostBytesExact',
    'unreplicatedSeconds',
    'lossWindow',
    'lossWindow.startTime',
    'lossWindow.endTime',
    'preserved',
  ],
  'history[]': ['outage.atLeast'],
  failedAttempt: ['reason', 'message'],
  outage: ['cause', 'startTime', 'endTime', 'atLeast', 'maxSeconds'],
  'preserved[]': ['node', 'path', 'bytes'],
  'heldUnits[]': ['name'],
  'drainedNodes[]': ['name'],
  repairs: [],
  backups: ['lastGoodTime', 'last.id', 'last.problem'],
  drills: ['lastPassTime', 'last.outcome'],
  rollouts: ['last.outcome'],
  source: ['commit'],
  events: [],
  'events[]': ['ended'],
  headline: [],
  lastCheckTime: [],
  internal: [],
};

/** Throws if the CRD lacks one of them. */
export function statusFieldsForScripts(fields: readonly Field[]): Field[] {
  return Object.entries(forScripts)
    .flatMap(([parent, children]) => [
      `status.${parent.replace('[]', '')}`,
      ...children.map((child) => `status.${parent}.${child}`),
    ])
    .map((wanted) => {
      const field = fields.find(({ path }) => path === wanted);
      if (field === undefined)
        throw new Error(`the CRD has no ${wanted}: update test/docs/reference/pages/status-fields.ts`);
      return field;
    });
}
