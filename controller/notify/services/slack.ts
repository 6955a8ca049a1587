import { chatText } from '../chat-text.ts';
import { type HttpRequest, posting } from '../http-request.ts';
import { type Message, markOf, subjectOf } from '../message.ts';

const plain = (text: string, longest: number) => ({ type: 'plain_text', text: text.slice(0, longest) });

/** An incoming webhook. Slack shows the blocks, in which nothing is taken for formatting; Mattermost shows the text. */
export function toSlack(message: Message, url: URL): HttpRequest {
  const title = `${markOf(message)} ${subjectOf(message)}`;
  return posting(url, {
    text: `*${chatText(title, 'slack')}*\n${chatText(message.text, 'slack')}`,
    blocks: [
      { type: 'header', text: plain(title, 150) },
      { type: 'section', text: plain(message.text || '–', 3_000) },
    ],
  });
}
