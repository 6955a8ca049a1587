// Every way in which this checkout means something else than a recorded release.
import type { Meaning } from './facts.ts';

/** The value of a fact that was not seen. */
export const absent = 'absent';

interface Documented {
  /** One row of the upgrade guides has all of these. */
  readonly documented: readonly string[];
}

interface Contradiction extends Documented {
  readonly release: string;
  /** The later release, whose recorded values are promised instead. */
  readonly stands: string;
  readonly facts: RegExp;
  /** Put in place of the match, it names the fact that now has the earlier value. */
  readonly replacement?: string;
}

const by030 = { release: '57238ae', stands: '11bb65b' } as const;

/** No script could work with both releases, so the later one stands. */
export const contradictions: readonly Contradiction[] = [
  {
    ...by030,
    facts: /(?<=^GET .*)\/(primary|read-write)$/,
    replacement: '/writable',
    documented: ['/primary', '/writable'],
  },
  { ...by030, facts: /\/replica$/, replacement: '/linked', documented: ['/replica', '/linked'] },
  { ...by030, facts: /\/read-only$/, replacement: '/working', documented: ['/read-only', '/working'] },
  { ...by030, facts: /\/agent$/, documented: ['/agent', '/writable'] },
  {
    ...by030,
    facts: / (tcp-keepalive|repl-backlog-ttl|other settings that were changed)$/,
    documented: ['tcp-keepalive', 'repl-backlog-ttl'],
  },
  { ...by030, facts: / masterauth$/, documented: ['`masterauth` was'] },
  { ...by030, facts: / master_host$/, documented: ['`master_host` was'] },
  { ...by030, facts: /^finding DataPreserved /, documented: ['DataPreserved', 'severity'] },
  {
    ...by030,
    facts: /^(pagerduty|alertmanager) gets /,
    documented: ['PagerDuty', 'Alertmanager', 'webhook'],
  },
];

/** Changes since 0.3.0, each with its exact value. */
export const sinceLatest: readonly (Documented & { readonly now: Meaning })[] = [
  {
    documented: ['validate', 'timeZone'],
    now: {
      'an abbreviated time zone: EST': { 'exit code of validate': '0' },
      'an abbreviated time zone: PST': { 'exit code of validate': '0' },
      'an abbreviated time zone: committed with a switchover': {
        'exit code of sync': '0',
        'commit in force': 'the newest',
        currentPrimary: 'b',
      },
    },
  },
  {
    documented: ['webhook', 'outage-TIME', 'resolved'],
    now: {
      'a failover with a lost write: it has returned': {
        'webhook gets dev.understudy.protection resolved protection with a snapshot': absent,
        'filtered-webhook gets dev.understudy.protection resolved protection with a snapshot': absent,
      },
    },
  },
  {
    documented: ['webhook', 'snapshot', 'severity', 'warning'],
    now: {
      'a failover with a lost write: it has returned': {
        'webhook gets dev.understudy.primary.changed news epoch-2 with a snapshot': 'warning',
      },
    },
  },
  {
    documented: ['webhook', 'summary', 'once'],
    now: {
      'a failover with a lost write: it has returned': {
        'webhook gets dev.understudy.protection news outage-TIME with a snapshot': absent,
      },
    },
  },
];
