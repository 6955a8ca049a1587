import type { SinkSpec } from '../../crd/spec/notify-spec.ts';
import {
  kindOf,
  messagelessSinks,
  type NoticeKind,
  sinkNames,
  wantedKinds,
} from '../../crd/spec/notify-spec.ts';

/** The options of a sink that decide which notifications it gets, and when. */
export interface Recipient {
  readonly name: string;
  readonly kinds: readonly NoticeKind[];
  /** How long (ms) a warning must last before it is sent. */
  readonly afterMs: number;
  /** It shows people only the alerts that are open. */
  readonly keepsAlerts: boolean;
  /** A program reads it, so it gets each event. Only people's notifications are merged. */
  readonly isWebhook: boolean;
  readonly wantsReminders: boolean;
}

const defaultAfterSeconds = 60;

export function recipientsOf(sinks: readonly SinkSpec[]): readonly Recipient[] {
  const names = sinkNames(sinks);
  return sinks.flatMap((sink, at) => {
    const kind = kindOf(sink);
    if (messagelessSinks.includes(kind)) return [];
    const afterMs = (sink.afterSeconds ?? defaultAfterSeconds) * 1000;
    return [
      {
        name: names[at] ?? kind,
        kinds: wantedKinds(sink),
        afterMs,
        keepsAlerts: kind === 'pagerduty' || kind === 'alertmanager',
        isWebhook: kind === 'webhook',
        wantsReminders: kind !== 'webhook' && sink.remind !== false,
      },
    ];
  });
}
