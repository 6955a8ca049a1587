import type { Edit } from './document-edit.ts';
import { put } from './document-edit.ts';
import type { FieldPlan } from './field-plan.ts';
import { secretPlans } from './secret-plans.ts';

const inFolder = { to: { directory: '/srv/backups' }, schedule: '0 0 29 2 *' };
const bySsh = { host: '10.92.3.2', port: 22, user: 'backup', directory: '/srv/backups' };
const inBucket = {
  endpoint: 'https://s3.example.org/backups',
  region: 'eu-central-1',
  accessKeyIdFrom: { file: '/etc/id' },
  secretAccessKeyFrom: { file: '/etc/key' },
};

type Refused = readonly (readonly [unknown, RegExp])[];

/** A field of something in spec.backup, which is only there as a whole. */
function within(
  whole: object,
  write: (value: object) => Edit,
  path: string,
): (name: string, taken: unknown, refused: Refused) => FieldPlan {
  return (name, taken, refused) => ({
    field: `backup.${path}${name}`,
    valid: [
      { what: JSON.stringify(taken), edit: write({ ...whole, [name]: taken }) },
      { what: 'as before', edit: write(whole) },
    ],
    invalid: refused.map(([value, says]) => ({
      what: JSON.stringify(value),
      edit: write({ ...whole, [name]: value }),
      at: `backup.${path}${name}`,
      says,
    })),
  });
}

const plain = within(inFolder, (value) => put('backup', value), '');
const ssh = within(bySsh, (value) => put('backup', { to: { ssh: value } }), 'to.ssh.');
const s3 = within(inBucket, (value) => put('backup', { to: { s3: value } }), 'to.s3.');
const folder = within({}, (value) => put('backup', { to: value }), 'to.');
const bucket = put('backup', { to: { s3: inBucket } });

const oneOnly = /exactly one of directory, ssh and s3/;
const toFolder = folder('directory', '/mnt/nas', [['backups', /absolute path/]]);

export const backupPlans: readonly FieldPlan[] = [
  plain('schedule', '0 3 29 2 *', [['daily', /must be minute, hour, day/]]),
  plain('timeZone', 'Europe/Berlin', [['Berlin', /must be a time zone/]]),
  plain('keep', 30, [[0, /at least 1/]]),
  {
    ...toFolder,
    valid: [
      { what: 'a share', edit: put('backup', { to: { directory: '/mnt/nas' } }) },
      { what: 'a folder', edit: put('backup', inFolder) },
    ],
    invalid: [
      ...toFolder.invalid,
      { what: 'nowhere', edit: put('backup', { to: {} }), at: 'backup.to', says: oneOnly },
      {
        what: 'two places',
        edit: put('backup', { to: { directory: '/a', ssh: bySsh } }),
        at: 'backup.to',
        says: oneOnly,
      },
    ],
  },
  ssh('host', 'nas', [['a b', /host name/]]),
  ssh('port', 2222, [[0, /at least 1/]]),
  ssh('user', 'understudy', [['a b', /login name/]]),
  ssh('directory', '/backups', [['backups', /absolute path/]]),
  s3('endpoint', 'http://127.0.0.1:9000/one', [['s3.example.org', /must be the URL/]]),
  s3('region', 'auto', [['EU!', /must be the name of a region/]]),
  ...secretPlans('backup.to.s3.accessKeyIdFrom', undefined, bucket),
  ...secretPlans('backup.to.s3.secretAccessKeyFrom', undefined, bucket),
];
