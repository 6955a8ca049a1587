/** Computes fields of `status.internal`, so that later passes need not take these facts from findings or conditions. */

import { type Fault, faultReasons, type Internal } from '../../crd/status/internal-status.ts';
import type { Condition } from '../../crd/status.ts';
import { damagedAof } from '../facts/causes/damaged-aof.ts';
import { lastFenceOnRecord } from '../facts/clients/admits-nobody.ts';
import { isVacated } from '../facts/drained-nodes.ts';
import { replicaStartOf } from '../facts/replication/replica-start.ts';
import { mayExitUnsaved } from '../facts/replication/server-abilities.ts';
import { podLoss } from '../findings/pods.ts';
import { type Found, isSameFinding, type Pass } from '../findings/reported.ts';
import { firstAofOf } from '../plan/settings/first-aof.ts';
import { opensToWrites } from '../plan/settings/write-fence.ts';
import { lastPersistence } from '../primary/awaited-standby.ts';
import { cleanStopOf } from '../primary/clean-stop.ts';
import { dataOffer } from '../primary/stale-primary.ts';
import { Reason } from '../reasons.ts';

const guardStates = { True: 'Verified', Unknown: 'Unverified', False: undefined } as const;

/** `guarded` is the status of the ResyncGuarded condition. `vacated` lists drained nodes that may start no program. */
export function passRecord(pass: Pass, findings: readonly Found[], guarded?: Condition['status']): Internal {
  const { blocked } = pass.plan;
  const { nodes, status } = pass.group;
  const isAnyUp = nodes.some(({ data }) => data !== undefined);
  const isOpening = pass.plan.actions.some((one) => opensToWrites(one) && one.node === pass.primary?.name);
  return {
    cleanStop: cleanStopOf(pass.group),
    damagedAofs: nodes.flatMap((node) => damagedAof(pass.group, node) ?? []),
    firstAofs: nodes.flatMap((node) => firstAofOf(pass.group, node) ?? []),
    persistence: nodes.flatMap((node) => {
      const isOn = lastPersistence(status, node);
      const before = status.internal?.persistence?.find((one) => one.node === node.name);
      const mayLose = node.data === undefined ? before?.mayExitUnsaved : mayExitUnsaved(node.data);
      return isOn === undefined ? [] : [{ node: node.name, isOn, ...(mayLose && { mayExitUnsaved: true }) }];
    }),
    lastFence: pass.primary && lastFenceOnRecord(pass.group, pass.primary, isOpening),
    replicaStarts: nodes.flatMap((node) => replicaStartOf(pass.group, node) ?? []),
    vacated: nodes.filter((node) => isVacated(pass.group, node)).map(({ name }) => name),
    faults: faultsIn(pass, findings),
    resyncGuard: isAnyUp ? guardStates[guarded ?? 'False'] : status.internal?.resyncGuard,
    refusedSetting: blocked?.reason === Reason.SettingRefused ? blocked.message : undefined,
  };
}

/** Picks the findings that one probe cannot show, such as a crash loop. Later passes read them back with `faultOn`. */
const faultsIn = ({ group, verdict }: Pass, findings: readonly Found[]): Fault[] =>
  group.nodes.flatMap((node) =>
    faultReasons.flatMap((reason): Fault[] => {
      // Of several findings with this reason and node, take the first: only that one is shown to the operator.
      const finding = findings.find((one) => isSameFinding(one, { reason, subject: node.name }));
      if (finding === undefined) return [];
      const { until, asksForData } = finding;
      // Record the key counts shown with `accept-data-of`. Only after this offer may it replace a live primary.
      const offer = asksForData === true ? dataOffer(group, node, verdict.current) : undefined;
      const pod = reason === Reason.PodLost ? podLoss(group, node) : undefined;
      return [{ ...pod, node: node.name, reason, ...(until && { until }), ...(offer && { offer }) }];
    }),
  );
