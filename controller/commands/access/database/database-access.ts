import { access, constants } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import type { FailoverGroup, NodeSpec, SecretSource } from '../../../../crd/failover-group.ts';
import { didYouMean } from '../../../../crd/nearest-name.ts';
import { EditError } from '../../../../crd/yaml/edit.ts';
import { writeRemedy } from '../../../../reconcilers/facts/causes/file-errors.ts';
import { FileSecrets } from '../../../adapters/secrets/file-secrets.ts';
import { secretOrigin } from '../../../adapters/secrets/secret-path.ts';
import { defaultFile } from '../../../adapters/stores/file/options-for-file.ts';
import { applyOverlay, withValue } from '../../../adapters/stores/file/request-overlay.ts';
import { foldersIn } from '../../../adapters/stores/postgres/database-folder.ts';
import {
  type GroupRows,
  groupNamesIn,
  locationOf,
  optionsForDatabase,
  problemOf,
  type SpecValue,
} from '../../../adapters/stores/postgres/group-rows.ts';
import { changeSpec, validGroup, withDocument } from '../../../adapters/stores/postgres/stored-groups.ts';
import { ownNode } from '../../../loop/pass/own-machine.ts';
import { codeOf } from '../../../ports/error-code.ts';
import {
  byApply,
  type GroupAccess,
  type GroupChoice,
  type ListedDocument,
  type Listing,
  type SpecEdit,
  type WritableSecret,
} from '../../../ports/group-access.ts';
import { Secret } from '../../../ports/secret.ts';
import type { SecretsPort } from '../../../ports/secrets.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { databaseAdvice } from '../../../serve/render/controller-advice.ts';
import { editedSpec } from '../file/edit-group-file.ts';
import { writableFile } from '../file/writable-file.ts';
import { repeat } from '../repeat.ts';
import { databaseFileOf } from './choose-database.ts';
import { DatabaseView } from './database-view.ts';

type DatabaseChoice = Pick<GroupChoice, 'masker' | 'group' | 'stateDir'> & { readonly databaseFrom: string };

const pollMs = 100;
const noGroup = 'The database has no group. To store one, run: understudy apply -f FILE';

/** Opens a group in PostgreSQL. If the database is down, reads the local controller's copy. Throws UnderstudyError. */
export async function openDatabaseGroup(choice: DatabaseChoice): Promise<GroupAccess> {
  const view = await DatabaseView.open(choice.databaseFrom, choice);
  try {
    return accessTo(view, choice);
  } catch (cause) {
    view.close();
    throw cause;
  }
}

/** Lists the groups in the database. Their records are read once, and never refreshed. */
export async function listDatabase(choice: DatabaseChoice): Promise<Listing> {
  const view = await DatabaseView.open(choice.databaseFrom, choice);
  view.close();
  if (view.fault !== undefined) throw view.fault;
  const names = choice.group === undefined ? groupNamesIn(view.rows) : [chosenName(view, choice)];
  const documents = names.map((name) => ({
    ...baseAccess(view, name, async () => undefined),
    parsed: rowsOf(view, name).parsed,
  }));
  return { location: 'the database', documents, whenEmpty: noGroup };
}

export function chosenName(view: DatabaseView, { group }: Pick<GroupChoice, 'group'>): string {
  const names = groupNamesIn(view.rows);
  const [name, second] = names.filter((one) => one === (group ?? one));
  if (name !== undefined && second === undefined) return name;
  if (names.length === 0) throw new UnderstudyError('GroupInvalid', noGroup);
  const message =
    group === undefined
      ? `The database has several groups. Choose one with --group: ${names.join(', ')}.`
      : `The database has no group ${group}, only ${names.join(', ')}.${didYouMean(group, names)}`;
  throw new UnderstudyError('GroupInvalid', message);
}

function rowsOf(view: DatabaseView, name: string): GroupRows {
  const rows = view.group(name);
  if (rows !== undefined) return rows;
  throw new UnderstudyError('GroupInvalid', `The group ${name} was deleted from the database.`);
}

function groupOf(rows: GroupRows): FailoverGroup {
  if (rows.parsed.ok) return rows.parsed.group;
  throw new UnderstudyError('GroupInvalid', problemOf(rows));
}

/** Builds the part of `GroupAccess` that needs no valid spec. */
function baseAccess(
  view: DatabaseView,
  name: string,
  refresh: () => Promise<unknown>,
): Omit<ListedDocument, 'parsed'> {
  const { fault } = view;
  const defaults = {
    file: defaultFile(process.env),
    databaseFrom: process.env.UNDERSTUDY_DATABASE_FROM || undefined,
  };
  return {
    location: locationOf(name),
    commandOptions: optionsForDatabase(
      view.table.database.file,
      name,
      groupNamesIn(view.rows),
      databaseFileOf(defaults) ?? '',
    ),
    controllerAdvice: databaseAdvice(name),
    record: async () => {
      if (fault === undefined) await refresh();
      const { spec, status } = rowsOf(view, name);
      const problem = fault && `${fault.message} Spec and history are this machine's copy.`;
      return {
        generation: spec.generation,
        status,
        leader: view.leader(name),
        leaderProblem: view.leaderProblem(name),
        ...(problem && { problem }),
      };
    },
    isControllerRunning: async () => {
      if (fault === undefined) await refresh();
      return view.leader(name) !== undefined;
    },
  };
}

function accessTo(view: DatabaseView, choice: DatabaseChoice): GroupAccess {
  const name = chosenName(view, choice);
  const rows = rowsOf(view, name);
  const group = rows.inForce?.group ?? groupOf(rows);
  const secrets = new FileSecrets({ folder: '/', env: process.env, masker: choice.masker });
  const current = async (): Promise<GroupRows> => view.refresh().then(() => rowsOf(view, name));
  const change = async (edit: (value: SpecValue, document: string) => SpecValue): Promise<boolean> => {
    if (view.fault !== undefined) throw view.fault;
    return changeSpec(view.table, name, (value) => {
      if (value.document !== undefined) return edit(value, value.document);
      throw new UnderstudyError('GroupInvalid', `The group ${name} was deleted from the database.`);
    });
  };
  const editDocument = (edit: (text: string) => string): Promise<boolean> =>
    change((value, document) => withEdit(value, () => edit(document), locationOf(name)));
  return {
    ...baseAccess(view, name, () => view.refresh()),
    ...(rows.parsed.ok ? {} : { specProblem: problemOf(rows) }),
    group,
    hasPeers: true,
    databaseFolder: foldersIn(view.table.database),
    secrets,
    read: async () => groupOf(await current()),
    watch: (onChange) => poll(view, onChange),
    editSpec: (edit) =>
      editDocument((text) => editedSpec(text, validGroup(text, locationOf(name)).spec, edit)),
    editDocument,
    request: async (annotation, edit) => {
      await change((value, document) => {
        const declared = validGroup(
          rows.parsed.ok ? document : (rows.inForce?.document ?? ''),
          locationOf(name),
        );
        const before = applyOverlay(value.requests, declared).metadata.annotations?.[annotation] ?? '';
        const after = edit(before);
        if (after === before) return value;
        // Drop withdrawn requests. The file store keeps them so that no older copy revives them, but a row has no copy.
        const requests = Object.entries(withValue(value.requests, declared, [annotation, after]));
        return {
          ...value,
          requests: Object.fromEntries(
            requests.filter(([, one]) => one.added.length + one.hidden.length > 0),
          ),
        };
      });
    },
    writableSecret: (source) => sharedSecret(source, { group, secrets, nodes: view.controllerNodes(name) }),
    revertedBy: async (edit) => {
      const { applied } = (await current()).spec;
      const differs = (field: keyof SpecEdit): boolean =>
        (edit[field] ?? applied?.[field]) !== applied?.[field];
      return applied !== undefined && (differs('primary') || differs('paused')) ? byApply : undefined;
    },
    close: () => {
      secrets.close();
      view.close();
    },
  };
}

function withEdit(value: SpecValue, edit: () => string, location: string): SpecValue {
  try {
    const edited = edit();
    return withDocument(value, edited, validGroup(edited, location));
  } catch (cause) {
    if (!(cause instanceof UnderstudyError || cause instanceof EditError)) throw cause;
    throw new UnderstudyError('EditFailed', `${location} was not changed: ${cause.message}`, { cause });
  }
}

function poll(view: DatabaseView, onChange: () => void): () => void {
  let lastStamp = view.stamp;
  return repeat(pollMs, async (signal) => {
    await view.refresh().catch(() => undefined);
    if (view.stamp !== lastStamp && !signal.aborted) onChange();
    lastStamp = view.stamp;
  });
}

interface Sharing {
  readonly group: FailoverGroup;
  readonly secrets: Pick<SecretsPort, 'read'>;
  readonly nodes: readonly string[];
}

/**
 * Returns a writer for the password file of every controller. It uses SSH, so the database never holds the password.
 */
async function sharedSecret(source: SecretSource, sharing: Sharing): Promise<WritableSecret> {
  const local = await writableFile(source, '/');
  const own = await ownNode(sharing.group);
  const others = sharing.group.spec.nodes.filter((node) => node !== own && sharing.nodes.includes(node.name));
  if (others.length === 0) return local;
  const file = secretOrigin(local.location);
  if (dirname(file) !== '/etc/understudy' || !file.endsWith('password'))
    throw new UnderstudyError(
      'NotSupported',
      `${file} cannot be changed on ${others.map(({ name }) => name).join(', ')}: a node accepts only /etc/understudy/*password. Rename the file on every node and in the spec.`,
    );
  const saveOnOthers = async (password?: Secret): Promise<void> => {
    for (const node of others) await savePasswordOn(node, sharing, basename(file), password);
  };
  return {
    location: `${file} on every node`,
    check: async () => {
      await access(file, constants.W_OK).catch((cause: unknown) => {
        const remedy = writeRemedy(codeOf(cause), 'Run this as root on a node.');
        throw new UnderstudyError('EditFailed', `${file} cannot be changed. ${remedy}`, { cause });
      });
      await saveOnOthers();
    },
    write: async (value) => {
      await saveOnOthers(new Secret(value));
      await local.write(value);
    },
  };
}

/** Saves the password on a node over SSH. Without `password`, it only checks that the node would save one. */
async function savePasswordOn(
  node: NodeSpec,
  { group, secrets }: Sharing,
  name: string,
  password?: Secret,
): Promise<void> {
  const { reachBySsh } = await import('../../../adapters/hosts/ssh/transport/connect-ssh.ts');
  const host = node.ssh && (await reachBySsh(group, {}, secrets)).host(node);
  const reply = await host
    ?.savePassword({ name, port: node.redis.port, user: group.spec.redis.auth?.username, password })
    .finally(() => host.close());
  if (reply?.kind === 'done') return;
  const next =
    password === undefined
      ? 'Nothing was changed. If its node script is old, run: understudy setup'
      : 'The previous password still works. Run this command again, so that all controllers have the same one.';
  throw new UnderstudyError(
    'EditFailed',
    `The password cannot be saved for the controller on ${node.name}: ${reply?.message.replace(/\.$/, '') ?? 'it has no ssh in the spec'}. ${next}`,
  );
}
