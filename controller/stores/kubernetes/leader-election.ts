import { Election, type ElectionTerms, type ElectionTimes } from '../../leadership/election.ts';
import type { ApiFault } from './api-fault.ts';
import type { KubeAccess } from './kube-access.ts';
import { LeaderLease, type LeaseName } from './leader-lease.ts';

/** client-go's own figures (k8s.io/client-go/tools/leaderelection, core components' defaults). */
const times: ElectionTimes = { leaseMs: 15_000, renewDeadlineMs: 10_000, retryMs: 2_000, attemptMs: 4_000 };

/** The election among the replicas in a cluster. */
export class LeaderElection extends Election<ApiFault> {
  constructor(access: KubeAccess, terms: LeaseName & Omit<ElectionTerms<ApiFault>, 'times'>) {
    super(new LeaderLease(access, terms), { ...terms, times });
  }
}
