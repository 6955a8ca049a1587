import { connect } from 'node:net';
import { text } from 'node:stream/consumers';

export const token = 'token-of-the-web-ui-in-tests';

const nodeChecks = [
  'primary',
  'read-write',
  'replica',
  'read-only',
  'health',
  'primary?no=404',
  'replica?lag=10MB',
];
const paths: readonly string[] = [
  ...['/', '/events', '/healthz', '/readyz', '/metrics', '/stage/nowhere/primary'],
  ...nodeChecks.flatMap((check) => [`/stage/a/${check}`, `/stage/b/${check}`]),
];
/** None of these changes the group. */
const requests: Readonly<Record<string, object>> = {
  login: { token },
  plan: { group: 'stage', to: 'b' },
  switchover: { group: 'stage', to: 'b', confirm: '' },
  pause: { group: 'stage', paused: false },
  logout: {},
};

/** The responses of a controller whose group is healthy, with a as primary. */
export async function routeEntries(origin: string): Promise<string[]> {
  const entries: string[] = [];
  for (const path of paths) {
    const { status, headers, body } = await fetch(origin + path);
    await body?.cancel();
    entries.push(`route GET ${path} ${status} ${headers.get('content-type')?.split(';')[0]}`);
  }
  for (const path of ['/stage/a/agent', '/stage/b/agent'])
    entries.push(`route GET ${path} ${await agentReply(origin, path)}`);
  let cookie = '';
  for (const [name, body] of Object.entries(requests)) {
    const headers = { origin, cookie, 'content-type': 'application/json' };
    const response = await fetch(`${origin}/ask/${name}`, {
      method: 'POST',
      headers,
      body: JSON.stringify(body),
    });
    cookie ||= response.headers.get('set-cookie')?.split(';')[0] ?? '';
    const fields = Object.keys((await response.json()) as object);
    entries.push(...fields.map((field) => `route POST /ask/${name} ${response.status} .${field}`));
  }
  return entries;
}

/** HAProxy's agent check gets one word, not an HTTP response. */
export async function agentReply(origin: string, path: string): Promise<string> {
  const { hostname, port } = new URL(origin);
  const socket = connect(Number(port), hostname);
  socket.write(`GET ${path} HTTP/1.0\r\n\r\n`);
  return (await text(socket)).trim();
}
