import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';

test('the HTTP port does not load undici, which would take 9 MB', () => {
  const endpoint = new URL('../../../../controller/serve/telemetry/http-endpoint.ts', import.meta.url);
  const script = `await import('${endpoint}'); console.log(process.moduleLoadList.join('\\n'));`;
  const loaded = execFileSync(process.execPath, ['--input-type=module', '-e', script], { encoding: 'utf8' });
  assert.match(loaded, /^NativeModule http$/m);
  assert.doesNotMatch(loaded, /undici/);
});
