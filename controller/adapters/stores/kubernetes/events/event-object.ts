import { createHash } from 'node:crypto';
import { apiGroup, kind } from '../../../../../crd/failover-group.ts';

/** An Event, as `kubectl describe fg` shows it. */
export interface KubeEvent {
  readonly type: 'Normal' | 'Warning';
  readonly reason: string;
  readonly message: string;
}

/** The FailoverGroup that an Event is about. */
export interface ObjectRef {
  readonly namespace: string;
  readonly name: string;
  /** `kubectl describe` finds the Events of an object by it. */
  readonly uid: string;
}

export interface EventOptions {
  readonly name: string;
  readonly ref: ObjectRef;
  readonly news: KubeEvent;
  readonly firstAt: number;
  readonly lastAt: number;
  readonly count: number;
}

/** What core/v1 allows in `message` (k8s.io/kubernetes/pkg/apis/core/validation/events.go: NoteLengthLimit). */
const maxMessageBytes = 1_024;
const maxNameLength = 253;

/** Builds a core/v1 Event as client-go does. The server keeps only whole seconds of its timestamps (metav1.Time). */
export function eventObject(event: EventOptions, by: { component: string; instance: string }): object {
  const { name, ref, news, firstAt, lastAt, count } = event;
  return {
    apiVersion: 'v1',
    kind: 'Event',
    metadata: { name, namespace: ref.namespace },
    involvedObject: { apiVersion: `${apiGroup}/v1alpha1`, kind, ...ref },
    type: news.type,
    reason: news.reason,
    message: shortened(news.message),
    count,
    firstTimestamp: new Date(firstAt).toISOString(),
    lastTimestamp: new Date(lastAt).toISOString(),
    source: { component: by.component, host: by.instance },
    reportingComponent: by.component,
    reportingInstance: by.instance.slice(0, 128),
  };
}

/** Names an Event `GROUP.HEX`, as client-go does, so that a group's Events sort by time. */
export function eventName(group: string, stamp: bigint): string {
  const suffix = `.${stamp.toString(16)}`;
  if (group.length + suffix.length <= maxNameLength) return group + suffix;
  const hash = createHash('sha256').update(group).digest('hex').slice(0, 8);
  const prefix = group.slice(0, maxNameLength - suffix.length - hash.length - 1).replace(/[^a-z0-9]+$/, '');
  return `${prefix}-${hash}${suffix}`;
}

/** At most 1,024 bytes, not cut within a character. */
function shortened(message: string): string {
  if (Buffer.byteLength(message) <= maxMessageBytes) return message;
  const suffix = '…';
  const bytes = Buffer.from(message).subarray(0, maxMessageBytes - Buffer.byteLength(suffix));
  return bytes.toString('utf8').replace(/\uFFFD+$/, '') + suffix;
}
