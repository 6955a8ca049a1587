import { withRequestedPause } from '../../../reconcilers/facts/requested-pause.ts';
import {
  type GroupAccess,
  type GroupChoice,
  type KubeChoice,
  type ListedDocument,
  type Listing,
  type OpenListing,
  withMethods,
} from '../../ports/group-access.ts';
import { whileOpen } from '../../ports/while-open.ts';
import { databaseOf } from './database/choose-database.ts';
import { listFiles, openFileGroup } from './file/file-access.ts';
import { withFreezeCheck } from './frozen-controller.ts';

/** Opens the chosen group in its store: file, database or cluster. The caller closes it. Throws UnderstudyError. */
export const openGroup = (choice: GroupChoice): Promise<GroupAccess> => openAdapter(choice).then(forCommands);

const forCommands = (access: GroupAccess): GroupAccess => withFreezeCheck(withPauseInForce(access));

/** Lets commands see a requested pause in `spec.paused`, as the controller does. */
const withPauseInForce = (access: GroupAccess): GroupAccess =>
  withMethods(access, {
    group: withRequestedPause(access.group),
    read: () => access.read().then(withRequestedPause),
  });

/** Opens the adapter for the chosen store. No other file makes that choice. */
async function openAdapter(choice: GroupChoice): Promise<GroupAccess> {
  const { namespace } = choice;
  const databaseFrom = databaseOf(choice);
  if (databaseFrom !== undefined)
    return (await import('./database/database-access.ts')).openDatabaseGroup({ ...choice, databaseFrom });
  if (namespace === undefined) return openFileGroup(choice);
  // The Kubernetes client is slow to load.
  const { openClusterGroup } = await import('./cluster/cluster-access.ts');
  return openClusterGroup({ ...choice, namespace });
}

export async function usingGroup<T>(
  choice: GroupChoice,
  use: (access: GroupAccess) => Promise<T>,
): Promise<T> {
  return whileOpen(await openGroup(choice), use);
}

/** Lists documents without requiring them to be valid. Throws UnderstudyError. */
export const listDocuments = (choice: GroupChoice): Promise<Listing> =>
  usingListing(choice, async (listing) => listing);

/** For a command that works on many groups: reads the store once. Throws UnderstudyError. */
export async function usingListing<T>(
  choice: GroupChoice,
  use: (listing: OpenListing) => Promise<T>,
): Promise<T> {
  const listing = await listAdapter(choice);
  return whileOpen({ ...listing, open: (name: string) => listing.open(name).then(forCommands) }, use);
}

async function listAdapter(choice: GroupChoice): Promise<OpenListing> {
  const { namespace } = choice;
  const databaseFrom = databaseOf(choice);
  if (databaseFrom !== undefined)
    return (await import('./database/database-access.ts')).listDatabase({ ...choice, databaseFrom });
  if (namespace === undefined) return listFiles(choice);
  const { listCluster } = await import('./cluster/cluster-access.ts');
  return listCluster({ ...choice, namespace });
}

export const listAllNamespaces = async (choice: GroupChoice): Promise<Omit<ListedDocument, 'parsed'>[]> =>
  (await import('./cluster/cluster-access.ts')).listWholeCluster(choice);

/** The namespace that kubectl would use. Throws UnderstudyError. */
export const namespaceOf = async (choice: KubeChoice): Promise<string> =>
  (await import('./cluster/cluster-access.ts')).apiFor(choice).namespace ?? 'default';
