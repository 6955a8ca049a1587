import { chatText } from '../chat-text.ts';
import { type HttpRequest, posting } from '../http-request.ts';
import { type Message, markOf, subjectOf } from '../message.ts';

const colours = { info: 0x2f81f7, warning: 0xd29922, critical: 0xda3633, resolved: 0x2da44e } as const;

/** https://discord.com/developers/docs/resources/webhook#execute-webhook */
export function toDiscord(message: Message, url: URL): HttpRequest {
  const { state, severity, text, time } = message;
  return posting(url, {
    embeds: [
      {
        title: `${markOf(message)} ${chatText(subjectOf(message), 'discord')}`.slice(0, 256),
        description: chatText(text, 'discord').slice(0, 4_096),
        color: colours[state === 'resolved' ? 'resolved' : severity],
        timestamp: time,
      },
    ],
    allowed_mentions: { parse: [] },
  });
}
