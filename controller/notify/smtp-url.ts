/** The server of an email sink. undefined: it is no SMTP URL, has an unknown option, or an unescaped password cuts it short. */
export function smtpUrl(text: string): URL | undefined {
  const url = URL.parse(text);
  if (url === null || !/^smtps?:$/.test(url.protocol)) return undefined;
  const isWhole = /^\/?(\?requireTLS=(true|false))?$/i.test(`${url.pathname}${url.search}${url.hash}`);
  return isWhole && !/%(?![0-9a-f]{2})/i.test(`${url.username}${url.password}`) ? url : undefined;
}

export const requiresStartTls = ({ search }: URL): boolean => /=true$/i.test(search);

/** A warning if the URL lets the password travel unencrypted. */
export function plainLoginWarning(url: URL | undefined): string | undefined {
  if (url === undefined || url.username === '' || url.protocol === 'smtps:' || requiresStartTls(url))
    return undefined;
  return 'The SMTP password is sent without TLS if the server offers no STARTTLS. Add ?requireTLS=true to the URL, or use smtps://.';
}
