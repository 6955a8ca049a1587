/** Proposes an AOF to a group whose spec says nothing about it, and lists it in the plan of a new group. */
import type { FailoverGroupSpec } from '../../../../crd/failover-group.ts';
import { setRedisSetting } from '../../../../crd/yaml/edit.ts';
import { isCache, persistenceSettings } from '../../../../reconcilers/adopt/aof-default.ts';
import type { GroupAccess } from '../../../ports/group-access.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { type SurveyOptions, settingsAt } from '../../operations/survey/survey.ts';
import { type Listed, thisMachine } from './changes.ts';

export interface AofProposal {
  readonly effects: readonly Listed[];
  /** Edits the spec. It runs once the controllers are up to date, and resolves with advice if the operator must. */
  apply(access: Pick<GroupAccess, 'editDocument'>): Promise<string | undefined>;
}

type Settings = Readonly<Record<string, string>>;

const risk = 'Without an AOF, a power cut loses every write since the last snapshot.';
const adviceTo = (place: string): string =>
  `${risk} Set spec.redis.config.appendonly to "yes" in ${place}, or to "no" to do without.`;

const onlyAdvice = (advice?: string): AofProposal => ({ effects: [], apply: async () => advice });

const edit: Listed = {
  on: thisMachine,
  summary: 'Turn on the AOF: set spec.redis.config.appendonly to "yes"',
  details: [risk, 'Redis writes it in the background. To do without, decline, and set the field to "no".'],
};

const firstAof: Listed = {
  on: thisMachine,
  summary: 'Turn on the AOF: the new group has spec.redis.config.appendonly "yes"',
  details: [
    risk,
    'Redis writes it in the background. To do without, add --paused, and set the field to "no" before you resume.',
  ],
  brief: [
    'Turn on the AOF, so that a power cut loses few writes. It takes disk space.',
    'To do without, add --paused, and set appendonly to "no" in the spec.',
  ],
};

interface Origin {
  readonly followsGit: boolean;
  /** This setup has drafted the spec. */
  readonly isNew: boolean;
}

/** `settingsOf` reads `persistenceSettings` on a node, and is empty if its Redis does not answer. */
export async function aofProposal(
  { nodes, redis }: FailoverGroupSpec,
  { followsGit, isNew }: Origin,
  settingsOf: (index: number) => Promise<Settings>,
): Promise<AofProposal> {
  const isDrafted = isNew && redis.config.appendonly === 'yes';
  if (redis.config.appendonly !== undefined && !isDrafted) return onlyAdvice();
  const shown = await Promise.all(nodes.map((_, index) => settingsOf(index)));
  if (isDrafted)
    return {
      ...onlyAdvice(),
      effects: shown.every(({ appendonly }) => appendonly === 'yes') ? [] : [firstAof],
    };
  const known = shown.filter(({ appendonly }) => appendonly !== undefined);
  if (known.length === 0) return onlyAdvice(adviceTo("the group's spec"));
  if (isCache(known.map((settings) => ({ ...settings, ...redis.config })))) return onlyAdvice();
  return followsGit ? onlyAdvice(adviceTo('Git')) : { effects: [edit], apply: askForAof };
}

async function askForAof({ editDocument }: Pick<GroupAccess, 'editDocument'>): Promise<string | undefined> {
  try {
    await editDocument?.((text) => setRedisSetting(text, 'appendonly', 'yes'));
    return undefined;
  } catch (error) {
    if (!(error instanceof UnderstudyError)) throw error;
    return `${error.message} ${adviceTo("the group's spec")}`;
  }
}

export const surveyedPersistence =
  ({ nodes }: FailoverGroupSpec, options: SurveyOptions) =>
  (index: number): Promise<Settings> =>
    settingsAt({ ...options, port: nodes[index]?.redis.port }, index, persistenceSettings);
