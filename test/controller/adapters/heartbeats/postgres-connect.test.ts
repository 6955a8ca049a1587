import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { chmod, chown, copyFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { promisify } from 'node:util';
import { PostgresPools } from '../../../../controller/adapters/heartbeats/postgres-pools.ts';
import { checkSecrets } from '../../../../controller/adapters/notify/secret-checks.ts';
import { writeTable } from '../../../../controller/adapters/notify/table-sink.ts';
import { connectionWarning } from '../../../../controller/adapters/postgres/connection-string.ts';
import { Database } from '../../../../controller/adapters/stores/postgres/database.ts';
import { NoSchema, Table } from '../../../../controller/adapters/stores/postgres/table.ts';
import { Secret } from '../../../../controller/ports/secret.ts';
import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import { PostgresServer } from '../../../support/postgres/postgres-server.ts';
import { freePort } from '../../../support/redis/free-port.ts';
import { TlsAuthority } from '../../../support/redis/tls-authority.ts';

let server: PostgresServer;
let authority: TlsAuthority;
let stranger: TlsAuthority;
let closedPort: number;
let stringFile: string;
const pools = new PostgresPools();

before(async () => {
  [server, authority, stranger] = await Promise.all([
    PostgresServer.start(),
    TlsAuthority.create(),
    TlsAuthority.create(),
  ]);
  closedPort = await freePort();
  const [{ data_directory: data }] = (await server.query('SHOW data_directory')) as [
    { data_directory: string },
  ];
  stringFile = join(data, 'connection-string');
  // A string without a server must reach only this one.
  Object.assign(process.env, {
    PGHOST: '127.0.0.1',
    PGPORT: server.port,
    PGUSER: 'plain',
    PGDATABASE: 'postgres',
  });
  const { certificateFile, keyFile } = await authority.issue('DNS:localhost');
  const { uid, gid } = await stat(data);
  for (const [name, source] of Object.entries({ 'server.crt': certificateFile, 'server.key': keyFile })) {
    await copyFile(source, join(data, name));
    await chown(join(data, name), uid, gid);
    await chmod(join(data, name), 0o600);
  }
  await server.query(
    "CREATE USER tls PASSWORD 'hunter2'; CREATE USER plain; CREATE USER odd PASSWORD 'a#b?c ''d+'",
  );
  await server.query("CREATE USER clear PASSWORD 'hunter2'");
  await server.query("ALTER SYSTEM SET ssl_max_protocol_version = 'TLSv1.2'");
  await server.query('ALTER SYSTEM SET ssl = on');
  const rules =
    'local all all trust\nhostssl all tls,odd all scram-sha-256\nhostnossl all plain all trust\nhost all clear all password\n';
  await writeFile(join(data, 'pg_hba.conf'), rules);
  await server.halt();
  await server.launch();
});
after(async () => {
  await pools.close();
  await Promise.all([server.stop(), authority.remove(), stranger.remove()]);
});

const filled = (text: string): string =>
  text.replace(/PORT|CLOSED|OUR_CA|OTHER_CA/g, (name) =>
    String(
      {
        PORT: server.port,
        CLOSED: closedPort,
        OUR_CA: authority.certificateFile,
        OTHER_CA: stranger.certificateFile,
      }[name],
    ),
  );

const uri = 'postgres://tls:hunter2@127.0.0.1:PORT/postgres';
const keywords = 'port=PORT dbname=postgres user=tls password=hunter2';
const usesTls = 'SELECT ssl::int FROM pg_stat_ssl WHERE pid = pg_backend_pid()';
const transports = ['plain', 'encrypted'] as const;

const plain = 'postgres://plain@127.0.0.1:PORT/postgres';
const clear = uri.replace('tls', 'clear');

const byPsql = (text: string) =>
  promisify(execFile)('psql', ['-XwAtc', usesTls, filled(text)]).then(
    ({ stdout }) => transports[Number(stdout)],
    () => 'refused',
  );

/** The transport, or why there is none. */
async function byStore(text: string): Promise<string> {
  await writeFile(stringFile, filled(text));
  const database = new Database(stringFile, 10_000);
  return database
    .run<{ ssl: number }>(() => usesTls)
    .then(
      ([row]) => String(transports[row?.ssl ?? -1]),
      ({ message }: Error) => message,
    )
    .finally(() => database.close());
}

for (const [text, expected] of [
  [uri, 'encrypted'],
  [`${uri}?sslmode=allow`, 'encrypted'],
  [`${uri}?sslmode=prefer`, 'encrypted'],
  [`${uri}?sslmode=require&channel_binding=require`, 'encrypted'],
  [`${uri}?ssl=true`, 'encrypted'],
  [`${uri}?sslmode=disable`, 'refused'],
  [`${uri}?sslmode=requir`, 'refused'],
  [`${uri}?sslmode=require&sslrootcert=OTHER_CA`, 'refused'],
  [`${uri}?sslmode=verify-ca`, 'refused'],
  [`${uri}?sslmode=verify-ca&sslrootcert=OUR_CA`, 'encrypted'],
  [`${uri}?sslmode=verify-full&sslrootcert=OUR_CA`, 'refused'],
  [`${uri}?target_session_attrs=standby`, 'refused'],
  [`host=localhost hostaddr=127.0.0.1 ${keywords} sslmode=verify-full sslrootcert=OUR_CA`, 'encrypted'],
  [`host=localhost ${keywords} sslmode=verify-full`, 'refused'],
  ["host = 127.0.0.1 port=PORT dbname=postgres user=odd password='a#b?c \\'d+'", 'encrypted'],
  [`host=127.0.0.1 ${keywords} options='unclosed`, 'refused'],
  ["postgresql://odd:a#b?c%20'd+@127.0.0.1:PORT/postgres", 'encrypted'],
  ['postgresql:///postgres?host=127.0.0.1&port=PORT&user=plain&sslmode=prefer', 'plain'],
  ['postgres://plain@127.0.0.1:PORT/postgres?sslmode=require', 'refused'],
  ['postgres://plain@127.0.0.1:CLOSED,127.0.0.1:PORT/postgres?target_session_attrs=read-write', 'plain'],
  [
    `${plain}?target_session_attrs=prefer-standby&connect_timeout=5&keepalives=1&gssencmode=disable&`,
    'plain',
  ],
  [`${plain}?requiressl=1`, 'refused'],
  [`${plain}?ssl%6dode=require`, 'refused'],
  [`${plain}?sslmode=bad&sslmode=disable`, 'plain'],
  [`${uri}?passfile=/dev/null&requirepeer=nobody&client_encoding=UTF8`, 'encrypted'],
  [`${uri}?ssl_min_protocol_version=tlsv1.2`, 'encrypted'],
  [`${uri}?ssl_min_protocol_version=TLSv1.3`, 'refused'],
  [`${uri}?ssl_max_protocol_version=TLSv1.1`, 'refused'],
] as const)
  test(`${text} is ${expected} for psql, a heartbeat and a sink`, async () => {
    const psql = await byPsql(text);
    const reply = await pools.ask(new Secret(filled(text)), usesTls);
    const delivery = await writeTable(filled(text), {
      statement: 'SELECT 1',
      group: 'g',
      epoch: 1,
      roles: [],
    });
    const heartbeat = reply.kind === 'done' ? transports[reply.value.ageSeconds ?? -1] : 'refused';
    assert.deepEqual(
      [psql, heartbeat, delivery.kind === 'failed'],
      [expected, expected, expected === 'refused'],
    );
    assert.doesNotMatch(JSON.stringify([reply, delivery]), /hunter2/);
  });

for (const [text, keyword] of [
  [`DATABASE_URL=${uri}`, 'DATABASE_URL'],
  ['PGHOST=127.0.0.1\nPGPASSWORD=hunter2', 'PGHOST'],
  ['Server=127.0.0.1;Password=hunter2', 'Server'],
  [`hots=127.0.0.1 ${keywords}`, 'hots'],
  [`${plain}?channel_binding=required`, 'channel_binding'],
  [`${plain}?channel_binding=require`, 'channel_binding'],
  [`${clear}?channel_binding=require`, 'channel_binding'],
  [`${clear}?require_auth=scram-sha-256`, 'require_auth'],
  [`${clear}?require_auth=!md5,!password`, 'require_auth'],
  [`${plain}?require_auth=scram-sha-256`, 'require_auth'],
  [`${uri}?sslmode=verify-ca&sslrootcert=OUR_CA&sslcrldir=OUR_CA`, 'sslcrldir'],
] as const)
  test(`psql and the store refuse ${JSON.stringify(text)}`, async () => {
    assert.equal(await byPsql(text), 'refused');
    const refusal = await byStore(text);
    assert.match(refusal, new RegExp(`connection string .*${keyword}`));
    assert.doesNotMatch(refusal, /hunter2/);
  });

const named = uri.replace('127.0.0.1', 'localhost');
const withoutProtection = `sslaccept=accept_invalid_certs socket_timeout=10 schema=x ApplicationName=bot currentSchema=x
  sslfactory=org.postgresql.ssl.NonValidatingFactory sslResponseTimeout=5 sslidentity=a.p12 useSSL=false database=other
  gssEncMode=disable targetServerType=primary TrustServerCertificate=true rejectUnauthorized=false
  authenticationPluginClassName=x ssl_max_protocol_version=1.3 sslpasswordcallback=x channelBinding=prefer`;

for (const [text = '', keyword = '', outcome = ''] of [
  ...withoutProtection.split(/\s+/).map((pair) => [`${plain}?${pair}`, pair.split('=')[0], '^plain']),
  ['postgres:///postgres?socket_timeout=10', 'socket_timeout', '^plain'],
  [`host=127.0.0.1 prot=PORT ${keywords}`, 'prot', '^encrypted'],
  [`host=127.0.0.1 ${keywords} port=PORT,PORT`, 'port', '^encrypted'],
  ['host=127.0.0.1 sslmode= password=hunter2', 'sslmode', 'certificate'],
  [`${clear}?sslmode=REQUIRED`, 'sslmode', '^encrypted'],
  [`${plain}?ssl`, 'ssl', 'pg_hba'],
  [`${plain}?sslmode=PREFER`, 'sslmode', '^plain'],
  [`${plain}?ssl=off`, 'ssl', '^plain'],
  [`${plain}?ssl=true&sslmode=PREFER`, 'sslmode', 'pg_hba'],
  [`${plain}?ssl=yes&sslmode=PREFER`, 'sslmode', 'pg_hba'],
  [`${plain}?sslMode=off&sslmode=REQUIRED`, 'sslMode', 'pg_hba'],
  [`${plain}?sslMode=off&ssl=yes`, 'sslMode', 'pg_hba'],
  [`${clear}?ssl=1&sslmode=REQUIRED`, 'sslmode', 'certificate'],
  [`${plain}?sslNegotiation=direct`, 'sslNegotiation', 'pg_hba'],
  [`${plain}?schema=public?sslmode=require`, 'schema', 'pg_hba'],
  [`${plain}?tls=true`, 'tls', 'pg_hba'],
  [`${plain}?requireSSL=true`, 'requireSSL', 'pg_hba'],
  [`${plain}?sslmode=prefer&sslMode=REQUIRED`, 'sslMode', 'pg_hba'],
  [`${clear}?useSSL=true`, 'useSSL', '^encrypted'],
  [`${clear}?gssencmode=require`, 'gssencmode', 'certificate'],
  [`${clear}?sslaccept=strict`, 'sslaccept', 'certificate'],
  [`${clear}?sslmode=verify-full&sslaccept=accept_invalid_certs`, 'sslaccept', 'certificate'],
  [`${named}?sslaccept=strict&sslcert=OUR_CA`, 'sslaccept', '^encrypted'],
  [`${plain}?sslaccept=strict&sslmode=disable`, 'sslaccept', '^plain'],
  [`${clear}?ssl=true&sslfactory=org.postgresql.ssl.DefaultJavaSSLFactory`, 'sslfactory', 'certificate'],
  [`${clear}?rejectUnauthorized=true`, 'rejectUnauthorized', 'certificate'],
  [`${clear}?TrustServerCertificate=false`, 'TrustServerCertificate', 'certificate'],
  [`${clear}?channelBinding=require`, 'channelBinding', 'channel_binding'],
  [`${uri}?channel_binding=required`, 'channel_binding', '^encrypted'],
  [`${clear}?requireAuth=!pasword`, 'requireAuth', 'require_auth'],
  [`${uri}?sslmode=require&ssl_root_cert=OTHER_CA`, 'ssl_root_cert', 'certificate'],
  [`${uri}?ssl_ca=OUR_CA`, 'ssl_ca', '^encrypted'],
  [`${uri}?ssl_min_protocol_version=1.3`, 'ssl_min_protocol_version', 'protocol version'],
  [`${uri}?ssl_min_protocol_version=1.2`, 'ssl_min_protocol_version', '^encrypted'],
  [`${clear}?ssl_mode=verify-full`, 'ssl_mode', 'certificate'],
  [`${clear}?sslMode=require`, 'sslMode', '^encrypted'],
  [`${clear}?ssl-mode=disable`, 'ssl-mode', '^encrypted'],
  [`${uri}?sslmode=`, 'sslmode', '^encrypted'],
  [`${plain}?target_session_attrs=master`, 'target_session_attrs', '^plain'],
  [`${plain}?connect_timeout=5s`, 'connect_timeout', '^plain'],
  [`${plain}?pool_max_conns=4`, 'pool_max_conns', '^plain'],
  [plain.replace('postgres', 'mysql'), 'scheme', '^plain'],
])
  test(`${text} gets a warning, and all the protection that it asks for`, async () => {
    assert.equal(await byPsql(text), 'refused');
    assert.match(await byStore(text), new RegExp(outcome));
    const warning = connectionWarning(filled(text)) ?? '';
    assert.ok(warning.includes(keyword), warning);
    assert.doesNotMatch(warning, /hunter2/);
  });

test('the keywords of newer libpq releases and of hosting services are accepted', async () => {
  for (const query of [
    'require_auth=md5,scram-sha-256',
    'require_auth=!none',
    'pgbouncer=true&schema=public',
  ])
    assert.equal(await byStore(`${uri}?${query}`), 'encrypted');
});

test('a wrong password is reported, not the refusal of the plain-text attempt after it', async () => {
  const reply = await pools.ask(new Secret(filled(uri.replace('hunter2', 'wrong'))), usesTls);
  assert.match(JSON.stringify(reply), /password authentication failed/);
});

test('doctor reports a connection that would pass verification but does not ask for it', async () => {
  const group = {
    metadata: {},
    spec: { notify: [{ postgres: { connectionFrom: { env: 'URL' } } }] },
  } as FailoverGroup;
  const found = async (options: string): Promise<readonly string[]> => {
    const current = new Secret(filled(`host=localhost ${keywords} ${options}`));
    return (await checkSecrets(group, { read: async () => ({ current }) })).map(({ reason }) => reason);
  };
  assert.deepEqual(await found('sslmode=require sslrootcert=OUR_CA'), ['postgres-unverified']);
  assert.deepEqual(await found('sslmode=verify-full sslrootcert=OUR_CA'), []);
  assert.deepEqual(await found('sslmode=require'), []);
  assert.deepEqual(await found('socket_timeout=1'), ['SettingIgnored']);
});

test('the unit of the virtual IP needs no row in the table of programs', async () => {
  const units = ['bot.service', 'understudy-address-192.0.2.1.service'];
  const roles = units.map((unit) => ({ unit, node: 'a', role: 'PRIMARY' as const }));
  const content = { statement: "SELECT 1 WHERE $unit = 'bot'", group: 'g', epoch: 1, roles };
  assert.deepEqual(await writeTable(server.url.replace('//postgres', '//plain'), content, true), {
    kind: 'delivered',
    detail: '1 row',
  });
});

test('errors in German mean the same', async (t) => {
  await server.speakGerman();
  assert.match(await byStore(`${uri.replace('hunter2', 'wrong')}?sslmode=allow`), /Passwort/);
  await server.query('REVOKE SELECT ON pg_db_role_setting FROM public');
  assert.equal((await pools.ask(new Secret(filled(clear)), usesTls)).kind, 'done');
  await writeFile(stringFile, server.socketUrl);
  const database = new Database(stringFile, 10_000);
  t.after(() => database.close());
  await assert.rejects(new Table(database).list(), NoSchema);
  await assert.rejects(
    database.run(() => 'SELECT 1/0'),
    { isUnknown: false },
  );
  await assert.rejects(
    database.run(() => 'SELECT pg_terminate_backend(pg_backend_pid())'),
    { isUnknown: true },
  );
});
