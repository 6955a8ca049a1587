import { once } from 'node:events';
import { connect, isIP, type Socket } from 'node:net';
import { hostname as ownName } from 'node:os';
import type { SinkSpec } from '../../../crd/spec/notify-spec.ts';
import { maxOutboxLength } from '../../../reconcilers/notices/with-notices.ts';
import { loginOf, redactReply } from '../../ports/secret.ts';
import { systemAuthorities } from '../tls/certificate-chain.ts';
import { connectOptions } from './connection.ts';
import { type Delivery, failed, whyNoAnswer } from './delivery.ts';
import { emojiOf, type Message, subjectOf } from './message.ts';

type EmailSpec = NonNullable<SinkSpec['email']>;

/** Timeout for connecting and for each reply, in ms. */
const timeoutMs = 15_000;

/** Parses an SMTP URL. undefined if it is invalid, has an unknown option, or is cut short by an unescaped password. */
export function smtpUrl(text: string): URL | undefined {
  const url = URL.parse(text);
  if (url === null || !/^smtps?:$/.test(url.protocol)) return undefined;
  const isWhole = /^\/?(\?requireTLS=(true|false))?$/i.test(`${url.pathname}${url.search}${url.hash}`);
  return isWhole && !/%(?![0-9a-f]{2})/i.test(`${url.username}${url.password}`) ? url : undefined;
}

const hostOf = ({ hostname }: URL): string => hostname.replace(/^\[|\]$/g, '');

const hasRemoteLogin = (url: URL): boolean =>
  url.username !== '' && !/^(localhost|127(\.\d+){3}|::1)$/i.test(hostOf(url));

/** A login that leaves this machine needs TLS, unless the URL's option says otherwise. */
const requiresStartTls = (url: URL): boolean =>
  url.search === '' ? hasRemoteLogin(url) : /=true$/i.test(url.search);

/** Returns a warning if the URL's option lets the password travel unencrypted. */
export function plainLoginWarning(url: URL | undefined): string | undefined {
  if (url?.protocol !== 'smtp:' || !hasRemoteLogin(url) || requiresStartTls(url)) return undefined;
  return 'The SMTP password is sent without TLS if the server offers no STARTTLS. Remove ?requireTLS=false from the URL.';
}

/**
 * Sends notifications by SMTP. It remembers which recipients accepted a message, so a retry goes only to the others.
 */
export class Mailer {
  readonly #spec: EmailSpec;
  readonly #acceptedBy = new Map<string, readonly string[]>();

  constructor(spec: EmailSpec) {
    this.#spec = spec;
  }

  /** Sends one mail over a connection of its own. Never rejects. */
  async send(message: Message, server: string): Promise<Delivery> {
    const url = smtpUrl(server);
    if (url === undefined)
      return failed(
        `email.smtpFrom: what stands there is no URL such as smtps://user:password@mail.example.org. Its only option is ?requireTLS=true or false. In a user name or password, special characters are written as in a URL: @ as %40, # as %23, / as %2F, % as %25.`,
      );
    const { to: all, from = senderOf(url) } = this.#spec;
    const alreadySent = this.#acceptedBy.get(message.id) ?? [];
    const transport = await transportTo(url);
    try {
      const to = all.filter((one) => !alreadySent.includes(one));
      const { response, accepted, rejectedErrors = [] } = await transport.sendMail(mail(message, to, from));
      if (rejectedErrors.length === 0) {
        this.#acceptedBy.delete(message.id);
        return { kind: 'delivered', detail: withoutLogin(response, url) };
      }
      this.#acceptedBy.set(message.id, [...alreadySent, ...accepted.map(String)]);
      // Forget the oldest messages, beyond the number that the outbox in status can hold.
      for (const id of [...this.#acceptedBy.keys()].slice(0, -maxOutboxLength)) this.#acceptedBy.delete(id);
      return partialFailure(rejectedErrors as readonly Refusal[]);
    } catch (cause) {
      return smtpFailure(cause, url);
    } finally {
      transport.close();
    }
  }
}

interface Refusal extends Error {
  readonly recipient?: string;
  readonly responseCode?: number;
}

/** A refusal without an SMTP code is nodemailer's own: it has not asked the server. */
const malformedAddress =
  'an address is malformed. Check email.to, and email.from, whose default is the SMTP user.';

function partialFailure(refusals: readonly Refusal[]): Delivery {
  const answered = refusals.flatMap(({ recipient, responseCode: code }) =>
    code === undefined ? [] : { recipient, code },
  );
  if (answered.length === 0) return { ...failed(malformedAddress, refusals[0]?.message), isRefused: true };
  const who = answered.map(({ recipient, code }) => `${recipient} (${code})`);
  const malformed = answered.length < refusals.length ? ', and an address in email.to is malformed' : '';
  const problem = failed(`the mail server refused ${who.join(', ')}${malformed}.`);
  return answered.every(({ code }) => code >= 550) ? { ...problem, isRefused: true } : problem;
}

/** Connects to the server. Without credentials or a port, also tries 25: a local mail server may listen only there. */
async function socketTo(
  url: URL,
  port = Number(url.port || (url.protocol === 'smtps:' ? 465 : 587)),
): Promise<Socket> {
  const socket = connect({ host: hostOf(url), port, ...connectOptions });
  try {
    await once(socket, 'connect', { signal: AbortSignal.timeout(timeoutMs) });
    return socket;
  } catch (cause) {
    socket.destroy();
    if (port === 587 && url.port === '' && url.username === '') return socketTo(url, 25);
    throw cause;
  }
}

/**
 * True if any certificate will do, as plain text would (RFC 7435). A password for a remote server needs a valid one.
 */
const isOpportunistic = (url: URL): boolean =>
  url.protocol === 'smtp:' && !requiresStartTls(url) && !hasRemoteLogin(url);

async function transportTo(url: URL) {
  const { protocol, username, password } = url;
  const { default: nodemailer } = await import('nodemailer');
  return nodemailer.createTransport({
    host: hostOf(url),
    getSocket: (_options, done) => {
      socketTo(url).then((connection) => done(null, { connection }), done);
    },
    secure: protocol === 'smtps:',
    requireTLS: requiresStartTls(url),
    opportunisticTLS: isOpportunistic(url),
    tls: isOpportunistic(url) ? { rejectUnauthorized: false } : { ca: systemAuthorities() },
    ...(username === ''
      ? {}
      : { auth: { user: decodeURIComponent(username), pass: decodeURIComponent(password) } }),
    connectionTimeout: 2 * timeoutMs,
    greetingTimeout: timeoutMs,
    socketTimeout: timeoutMs,
    disableFileAccess: true,
    disableUrlAccess: true,
  });
}

/**
 * Picks the default From address. Mail servers refuse an IP address as its domain, so this machine's name replaces one.
 */
function senderOf(url: URL): string {
  const user = decodeURIComponent(url.username);
  const isAddress = /^[^\s<>,;:"@\\]+@[^\s<>,;:"@\\]+$/.test(user);
  return isAddress ? user : `understudy@${isIP(hostOf(url)) === 0 ? url.hostname : ownName()}`;
}

/** Builds a mail. Mails about the same alert share a References header, so they form a thread. */
function mail(message: Message, to: readonly string[], from: string) {
  const { id, group, subject, text, time } = message;
  const name = (localPart: string): string => `<${localPart.replace(/[^A-Za-z0-9.-]/g, '-')}@understudy>`;
  return {
    from: { name: 'Understudy', address: from },
    to: [...to],
    subject: `${emojiOf(message)} ${subjectOf(message)}`,
    text: `${text}\n\n-- \nUnderstudy, ${time}, message ${id}\n`,
    messageId: name(id),
    references: name(`${group}-${subject}`),
    headers: { 'Auto-Submitted': 'auto-generated' },
  };
}

/** Masks the credentials in a reply, also as AUTH PLAIN sends them: joined by a zero byte. */
const withoutLogin = (reply: string, url: URL): string =>
  redactReply(reply, [...loginOf(url), `${url.username}\0${url.password}`]);

/** Turns an error into a failed delivery. Status gets only the SMTP code, not the server's text. */
function smtpFailure(cause: unknown, url: URL): Delivery {
  const { responseCode, code, message } = cause as { responseCode?: number; code?: string; message?: string };
  const detail = message && withoutLogin(message, url).slice(0, 300);
  if (responseCode === undefined && code === 'EENVELOPE') return failed(malformedAddress, detail);
  if (responseCode === undefined)
    return failed(
      `${code === 'ETIMEDOUT' ? 'the mail server does not answer' : whyNoAnswer(cause, timeoutMs)}.`,
      detail,
    );
  if (code === 'ETLS')
    return failed(
      `the mail server refused STARTTLS (${responseCode}), so nothing was sent. Turn TLS on there, or use smtps:// for its TLS port.`,
      detail,
    );
  const why = code === 'EAUTH' ? ' (the login is wrong)' : '';
  const isRefused = responseCode >= 550 && code !== 'EAUTH' ? { isRefused: true as const } : {};
  return { ...failed(`the mail server answered with ${responseCode}${why}.`, detail), ...isRefused };
}
