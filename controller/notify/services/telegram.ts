import { chatText } from '../chat-text.ts';
import { type HttpRequest, posting } from '../http-request.ts';
import { type Message, markOf, subjectOf } from '../message.ts';

const longest = 4_096;

/** https://core.telegram.org/bots/api#sendmessage. Without parse_mode, so that nothing is taken for formatting. */
export function toTelegram(
  message: Message,
  { server, token, chatId }: { readonly server: string; readonly token: string; readonly chatId: string },
): HttpRequest {
  const text = chatText(`${markOf(message)} ${subjectOf(message)}\n\n${message.text}`, 'plain').slice(
    0,
    longest,
  );
  const url = new URL(`${server}/bot${encodeURIComponent(token).replaceAll('%3A', ':')}/sendMessage`);
  return posting(url, { chat_id: chatId, text, link_preview_options: { is_disabled: true } });
}
