import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sourcesOf } from './source-files.ts';

const sources = ['crd', 'reconcilers', 'controller'].flatMap(sourcesOf);

const matching = (pattern: RegExp, except = /^$/): string[] =>
  sources
    .filter(({ path }) => !except.test(path))
    .flatMap(({ path, text }) => [...text.matchAll(pattern)].map(([found]) => `${path}: ${found}`));

test('no value is put into a printed command without quoting', () => {
  const command =
    /(?<![\w/.-])(?:understudy|systemctl|journalctl|kubectl|openssl|chown|chmod|ssh-keygen) (?:[\w-]+ ){0,5}\$\{(?!shellWord\()/g;
  // These are scripts with constant names, and the demo's own errors.
  assert.deepEqual(
    matching(
      command,
      /^controller\/commands\/(?:cli\/setup\/(?:database\/node-services|node-changes|teardown-command)|demo\/)/,
    ),
    [],
  );
});

test('an understudy command is built from single arguments', () => {
  const call =
    /\b(?:understudy|operatorCommand|storeCommand)\((?:[^()'`]|'[^' ]*')*(?:'[^' ]* [^']*'|`[^` ]* )/g;
  assert.deepEqual(matching(call), []);
});

test('the options that select a group are never turned into text by hand', () => {
  assert.deepEqual(matching(/\$\{[\w.]*commandOptions\}|commandOptions\??\.join\(/g), []);
});
