import { stripVTControlCharacters } from 'node:util';
import type { Notice } from '../../../crd/status/notice-status.ts';
import { terminalOutput } from '../../ports/terminal-text.ts';

/** A notification as it is sent. Its ID stays the same across retries. */
export interface Message extends Omit<Notice, 'id' | 'to'> {
  readonly id: string;
  readonly group: string;
}

/** Strips terminal control codes, since a notice may quote a program's log. */
const sanitize = (text: string): string =>
  terminalOutput(stripVTControlCharacters(text).replace(/\r\n?/g, '\n'), false);

/**
 * Turns a notice into a message. The ID includes the time, so it stays unique if a lost status restarts the numbering.
 */
export function messageOf(group: string, { id, to: _to, ...notice }: Notice): Message {
  return {
    ...notice,
    title: sanitize(notice.title),
    text: sanitize(notice.text),
    id: `${group}-${Math.floor(Date.parse(notice.time) / 1000)}-${id}`,
    group,
  };
}

/** Prefixes the title with the group's name, since an operator may have several groups. */
export const subjectOf = ({ group, title }: Message): string => `${group}: ${title}`;

export function emojiOf({ state, severity }: Pick<Message, 'state' | 'severity'>): string {
  if (state === 'resolved') return '✅';
  return severity === 'critical' ? '🔴' : severity === 'warning' ? '🟠' : '🔵';
}

/** Defuses `@name`, which pings a user in Mattermost, Rocket.Chat and Telegram. `bot@live.service` is left alone. */
const withoutMentions = (text: string): string => text.replace(/(?<![A-Za-z0-9])@(?=\w)/g, '@\u200b');

const dialects = {
  plain: (text: string): string => text,
  // https://docs.slack.dev/messaging/formatting-message-text#escaping. Mattermost also renders Markdown links.
  slack: (text: string): string =>
    text
      .replaceAll('&', '&amp;')
      .replaceAll('<', '&lt;')
      .replaceAll('>', '&gt;')
      .replaceAll('](', ']\u200b('),
  discord: (text: string): string => text.replace(/[\\*_~`|>#[\]()-]/g, '\\$&'),
};

/** Escapes text for a chat service, so that it mentions nobody and disguises no link. */
export const chatText = (text: string, dialect: keyof typeof dialects): string =>
  dialects[dialect](withoutMentions(text));
