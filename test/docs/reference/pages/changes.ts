import { secretsFolder } from '../../../../controller/commands/cli/setup/local-files.ts';
import { type NodeState, nodeChanges } from '../../../../controller/commands/cli/setup/node-changes.ts';
import { service } from '../../../../controller/commands/cli/setup/service.ts';
import type { ServiceGroup } from '../../../../controller/commands/cli/setup/service-group.ts';
import { recordFile } from '../../../../controller/commands/cli/setup/setup-record.ts';
import {
  type ImposedSetting,
  imposedSettings,
} from '../../../../reconcilers/plan/settings/imposed-settings.ts';
import { code, page, sentence, table } from '../markdown.ts';

/** A group with every feature that adds something to a node, before its first setup. */
const found = {
  group: {
    metadata: { name: 'GROUP' },
    spec: {
      nodes: [],
      redis: { unit: 'redis-server.service' },
      units: [{ name: 'PROGRAM.service', standby: 'Warm' }, { name: 'JOB.timer' }],
      switchover: { shutdownHoldSeconds: 1 },
      address: { ip: 'ADDRESS' },
    },
  },
} as unknown as ServiceGroup;

const node = {
  ssh: { user: 'understudy' },
  user: 'understudy',
  restartsRedis: true,
  unitsWithDropIn: [],
  otherGroups: [],
  missingUnits: [],
  enabledUnits: ['PROGRAM.service', 'JOB.timer'],
} as unknown as NodeState;

const withCode = (text: string): string =>
  text.replace(/(?<=^| )(\/[^ ,]+|[\w-]+\.(service|timer)|spec\.[\w.]*\w|Restart=no)/g, code);

const places: Readonly<Record<ImposedSetting['kept'], string>> = {
  earlierSettings: 'Restored',
  temporarySettings: 'Restored, also when that ends or by a pause',
  settings: '',
  configFile: '',
  nowhere: '',
};

const redisRow = ({ name, when, lasting = '', why, kept, undo }: ImposedSetting): string[] => [
  name.replace(/[\w.-]{8,}/g, code),
  withCode(when ?? lasting),
  why,
  undo ?? places[kept],
];

export async function changesPage(): Promise<string> {
  return page(
    'What we change on your machines and in your Redis',
    '`understudy setup` lists its changes and asks first. `understudy teardown` [undoes them](../upgrading.md#uninstall).',
    '## In Redis',
    table(['What', 'Value', 'Why', 'How it is undone'], imposedSettings.map(redisRow)),
    '"Restored" means that a deletion or teardown sets the earlier value, which status keeps. A node that leaves the group is restored in the same way. These exceptions apply:',
    [
      '- A value that somebody else has set meanwhile stays.',
      '- Your `min-replicas-to-write` comes back only if the primary has that many replicas. Otherwise it is 0.',
      '- A replica whose disk fails keeps `replica-ignore-disk-write-errors yes`.',
      '- A deletion does not lift the write fence of a second primary.',
      '- An unreachable node keeps our values. `teardown` says so, and a deletion logs it.',
      '- If status has no earlier values, `teardown` uses those that `setup` found. Without them, the write fence is lifted and the other lasting values stay.',
    ].join('\n'),
    '## On each node',
    'The list is for a group with a warm program, a timer and a virtual IP.',
    ...nodeChanges(found, node, true).flatMap(({ summary, details = [], undo = '' }) => [
      `${sentence(withCode(summary))} ${sentence(undo)}`,
      details.map((line) => `- ${withCode(line)}`).join('\n'),
    ]),
    'The probes and the watchdog run at nice -15, so that an overloaded node keeps its lease. Redis and your programs keep their own priority.',
    "## On the controller's machine",
    table(
      ['What', 'How it is undone'],
      [
        [`${code(service)}, enabled at boot`, 'The teardown of the last group disables it'],
        [
          `The SSH key, host keys and Redis password in ${code(secretsFolder)}`,
          'A teardown deletes those that no other group uses',
        ],
        [code(recordFile('GROUP')), 'A teardown deletes it'],
        [
          "The group's file and status",
          'A teardown deletes the status, and adds `.removed` to the name of the file',
        ],
      ],
    ),
  );
}
