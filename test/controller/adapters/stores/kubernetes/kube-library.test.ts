import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';

const loaded: string[] = [];
registerHooks({
  resolve(specifier, context, next) {
    const resolved = next(specifier, context);
    loaded.push(resolved.url);
    return resolved;
  },
});
const { HttpMethod, KubeConfig, RequestContext } = await import(
  '../../../../../controller/adapters/stores/kubernetes/kube-library.ts'
);

const folder = mkdtempSync(join(tmpdir(), 'understudy-logins-'));
after(() => rmSync(folder, { recursive: true }));
const token = `e30.${Buffer.from('{"exp":99999999999}').toString('base64url')}.e30`;
const tokenFile = join(folder, 'token');
writeFileSync(tokenFile, token);
const provider = (name: string, config: object) => ({ authProvider: { name, config } });
const cached = { 'access-token': token, expiry: '2999-01-01T00:00:00Z' };

for (const [name, login] of Object.entries({
  token: { token },
  tokenFile: provider('tokenFile', { tokenFile }),
  exec: { exec: { command: 'echo', args: [JSON.stringify({ status: { token } })] } },
  oidc: provider('oidc', { 'id-token': token }),
  gcp: provider('gcp', cached),
  azure: provider('azure', cached),
}))
  test(`a login by ${name} works without the generated APIs`, async () => {
    const [config, server] = [new KubeConfig(), 'https://127.0.0.1'];
    config.loadFromClusterAndUser({ name, server, skipTLSVerify: false }, { name, ...login });
    const request = new RequestContext(server, HttpMethod.GET);
    await config.applySecurityAuthentication(request);
    assert.equal(request.getHeaders().Authorization, `Bearer ${token}`);
    assert.match(loaded.join(), /\/gen\/http\//);
    assert.equal(
      loaded.find((url) => /\/gen\/(apis|models|types)\//.test(url)),
      undefined,
    );
  });
