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
  type OpenListing,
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
export const openDatabaseGroup = (choice: DatabaseChoice): Promise<GroupAccess> =>
  keepingView(choice, (view) => {
    const access = accessTo(groupsIn(view)(chosenName(view, choice)), choice);
    const close = (): void => {
      access.close();
      view.close();
    };
    return { ...access, close };
  });

/** Lists the groups in the database. The records of its documents are read once, and never refreshed. */
export const listDatabase = (choice: DatabaseChoice): Promise<OpenListing> =>
  keepingView(choice, (view) => {
    if (view.fault !== undefined) throw view.fault;
    const names = new Set(choice.group === undefined ? groupNamesIn(view.rows) : [chosenName(view, choice)]);
    const groupNamed = groupsIn(view);
    return {
      location: 'the database',
      documents: [...names].map(groupNamed).map((one) => ({
        ...baseAccess(one, async () => undefined),
        parsed: rowsOf(one.view, one.name).parsed,
      })),
      whenEmpty: noGroup,
      open: async (group) =>
        accessTo(groupNamed(names.has(group) ? group : chosenName(view, { group })), choice),
      close: () => view.close(),
    };
  });

/** Opens a view for the result of `build`, and closes it if that throws. */
async function keepingView<T>(choice: DatabaseChoice, build: (view: DatabaseView) => T): Promise<T> {
  const view = await DatabaseView.open(choice.databaseFrom, choice);
  try {
    return build(view);
  } catch (cause) {
    view.close();
    throw cause;
  }
}

interface ViewedGroup {
  readonly name: string;
  /** Has the rows of this group only. */
  readonly view: DatabaseView;
  readonly commandOptions: readonly string[];
}

function groupsIn(whole: DatabaseView): (name: string) => ViewedGroup {
  const [names, viewOf] = [groupNamesIn(whole.rows), whole.split()];
  const defaults = {
    file: defaultFile(process.env),
    databaseFrom: process.env.UNDERSTUDY_DATABASE_FROM || undefined,
  };
  const usualFile = databaseFileOf(defaults) ?? '';
  return (name) => ({
    name,
    view: viewOf(name),
    commandOptions: optionsForDatabase(whole.table.database.file, name, names, usualFile),
  });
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
  { name, view, commandOptions }: ViewedGroup,
  refresh: () => Promise<unknown>,
): Omit<ListedDocument, 'parsed'> {
  const { fault } = view;
  return {
    location: locationOf(name),
    commandOptions,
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

/** Closing the result leaves the view's connection open. */
function accessTo(viewed: ViewedGroup, choice: DatabaseChoice): GroupAccess {
  const { name, view } = viewed;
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
    ...baseAccess(viewed, () => view.refresh()),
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
    withRequests: async (other) => applyOverlay(rowsOf(view, name).spec.requests, other),
    writableSecret: (source) => sharedSecret(source, { group, secrets, nodes: view.controllerNodes(name) }),
    revertedBy: async (edit) => {
      const { applied } = (await current()).spec;
      const differs = (field: keyof SpecEdit): boolean =>
        (edit[field] ?? applied?.[field]) !== applied?.[field];
      return applied !== undefined && (differs('primary') || differs('paused')) ? byApply : undefined;
    },
    close: () => secrets.close(),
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
