import assert from 'node:assert/strict';
import { test } from 'node:test';
import { format, inspect } from 'node:util';
import { Masker, Secret } from '../../../controller/ports/secret.ts';

test('a secret shows itself only when it is asked to', () => {
  const secret = new Secret('hunter2');
  const holder = { secret, error: new Error(`with ${secret}`) };
  const shown = [
    inspect(holder, { showHidden: true, depth: 9 }),
    JSON.stringify(holder),
    format('%s %o', secret, secret),
  ];
  assert.ok(!shown.join().includes('hunter2'));
  assert.equal(secret.reveal(), 'hunter2');
});

test('a secret is taken out of a text that somebody else wrote', () => {
  assert.equal(new Secret('a.b').redact('AUTH a.b axb a.b'), 'AUTH [redacted] axb [redacted]');
  assert.equal(new Secret('').redact('text'), 'text');
});

test('a secret that was read is masked wherever it turns up, and so is the password in it', () => {
  const masker = new Masker();
  masker.add(new Secret('postgres://bot:kP4%2Fwm"x@localhost/bots\n'));
  assert.equal(masker.mask('role kP4/wm"x, or "kP4%2Fwm"x"'), 'role [redacted], or "[redacted]"');
});

test('a password that is short or a common word leaves ordinary text alone', () => {
  const masker = new Masker();
  for (const password of ['a', '6379', 'redis', 'primary', 'redis-server', '127.0.0.1'])
    masker.add(new Secret(password));
  const text = 'a is primary: redis-server listens on 127.0.0.1:6379';
  assert.equal(masker.mask(text), text);
});

test('a JSON line stays valid, and a mask never reaches from one string into the next', () => {
  const line = (detail: string): string =>
    `${JSON.stringify({ detail, url: 'http://host:x', unit: 'bot@eu.service' })}\n`;
  assert.equal(new Masker().mask(line('password="x y"')), line('password=[redacted]'));
});

test('a secret is masked when it is URL-encoded, or in base64 after any user name', () => {
  const [masker, value] = [new Masker(), 'k?P4/w>m x~'];
  masker.add(new Secret(value));
  const logins = ['', 'a:', 'ab:', 'git:', '\0me\0'].map((user) => btoa(user + value));
  for (const form of [value, ...logins].flatMap((one) => [one, encodeURIComponent(one)]))
    assert.equal(masker.mask(`got (${form}).`), 'got ([redacted]).');
});

test('each of many secrets is masked, also if they begin alike or one contains another', () => {
  const masker = new Masker();
  for (let team = 0; team < 120; team += 1) {
    const value = `密码-team-${team}`;
    masker.add(new Secret(value));
    assert.equal(masker.mask(`${value} 密码-team ${value}`), '[redacted] 密码-team [redacted]');
  }
});
