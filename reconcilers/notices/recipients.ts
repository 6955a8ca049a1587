import {
  kindOf,
  messagelessSinks,
  type NoticeKind,
  type SinkSpec,
  sinkName,
  wantedKinds,
} from '../../crd/spec/notify-spec.ts';

/** The options of a sink (an entry of `spec.notify`) that decide which notifications it gets, and when. */
export interface Recipient {
  readonly name: string;
  readonly kinds: readonly NoticeKind[];
  /** How long (ms) a warning must last before it is sent. */
  readonly afterMs: number;
  /** True if the service tracks each alert until it is resolved, and shows people only the open ones. */
  readonly keepsAlerts: boolean;
  /** True if a program reads the sink, which then gets every event. Only notifications for people are merged. */
  readonly isWebhook: boolean;
  readonly wantsReminders: boolean;
}

const defaultAfterSeconds = 60;

export function recipientsOf(sinks: readonly SinkSpec[]): readonly Recipient[] {
  return sinks.flatMap((sink) => {
    const kind = kindOf(sink);
    if (messagelessSinks.includes(kind)) return [];
    return {
      name: sinkName(sink),
      kinds: wantedKinds(sink),
      afterMs: (sink.afterSeconds ?? defaultAfterSeconds) * 1000,
      keepsAlerts: kind === 'pagerduty' || kind === 'alertmanager',
      isWebhook: kind === 'webhook',
      wantsReminders: kind !== 'webhook' && sink.remind !== false,
    };
  });
}
