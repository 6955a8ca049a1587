/** Mattermost, Rocket.Chat and Telegram notify whoever `@name` names, even in plain text. `bot@live.service` names nobody. */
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

/** Text for a chat service that mentions nobody and disguises no link. */
export const chatText = (text: string, dialect: keyof typeof dialects): string =>
  dialects[dialect](withoutMentions(text));
