import assert from 'node:assert/strict';
import { test } from 'node:test';
import { whyNoSecret } from '../../../../controller/adapters/secrets/secret-text.ts';
import { decodeText } from '../../../../crd/yaml/encoding.ts';

test('what a tool has not decrypted or filled in yet is no password, and the tool is named', () => {
  const texts: readonly (readonly [string, RegExp])[] = [
    ['ENC[AES256_GCM,data:Zm9v,iv:YQ==,tag:Yg==,type:str]', /sops/],
    ['$ANSIBLE_VAULT;1.1;AES256\n6162', /ansible-vault/],
    ['\0GITCRYPT\0abc', /git-crypt/],
    ['-----BEGIN PGP MESSAGE-----\nhQ', /encrypted/],
    ['-----BEGIN AGE ENCRYPTED FILE-----\nYQ', /encrypted/],
    ['{{ redis_password }}', /template/],
    ['<%= password %>', /template/],
    // biome-ignore lint/suspicious/noTemplateCurlyInString: nobody has filled it in.
    ['${REDIS_PASSWORD}', /template/],
    ['$(cat /etc/password)', /template/],
    ['{% password %}', /template/],
    ['$REDIS_PASSWORD', /placeholder/],
    ['%REDIS_PASSWORD%', /placeholder/],
    ['@@REDIS_PASSWORD@@', /placeholder/],
    ['<PASSWORD>', /placeholder/],
    ['<path:secret/redis#password>', /reference/],
    ['ref+vault://secret/redis#/password', /reference/],
    ['vault:secret/data/redis#password', /reference/],
    ['null', /for nothing/],
    ['', /empty/],
    ['\n', /empty/],
    ['one\ntwo', /several lines/],
  ];
  for (const [text, why] of texts) assert.match(whyNoSecret(text, true) ?? 'it can be one', why, text);
});

test('passwords that only look a little like that are passwords', () => {
  for (const text of ['$up3r', 'ENCORE[1]', 'a{b}c', '-----', 'with a space', '{"not": "a template"}'])
    assert.equal(whyNoSecret(text, true), undefined, text);
});

test('a password or token in Latin-1 is refused, but a comment beside a key is not', () => {
  const saved = (text: string) => decodeText(Buffer.from(text, 'latin1'));
  assert.match(whyNoSecret(saved('grüne Wiese'), true) ?? '', /must be saved as UTF-8/);
  assert.match(whyNoSecret(saved('smtp://bot:grün@localhost'), false) ?? '', /must be saved as UTF-8/);
  assert.equal(whyNoSecret(saved('node ssh-ed25519 AAAA Büro'), false), undefined);
});
