/**
 * Finds and merges kubeconfig files as kubectl does. The library's own loader lets the last file choose the context,
 * and falls back to a server on localhost.
 * https://kubernetes.io/docs/concepts/configuration/organize-cluster-access-kubeconfig/#merging-kubeconfig-files
 */
import { accessSync, existsSync, readFileSync } from 'node:fs';
import { delimiter, dirname, join, resolve } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';
import { attempt, codeOf } from '../../../ports/error-code.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { systemAuthorities } from '../../tls/certificate-chain.ts';
import { KubeConfig } from './kube-library.ts';
import { type PluginSettings, pluginSchema } from './login-plugin.ts';

const serviceAccountToken = '/var/run/secrets/kubernetes.io/serviceaccount/token';

/** The fields that are used here. The others go to the library as they are. Paths become absolute. */
function schemaFor(folder: string) {
  const text = z.string().nullish();
  const path = text.transform((value) => (value ? resolve(folder, value) : undefined));
  const exec = pluginSchema.transform((plugin) =>
    plugin.command.includes('/') ? { ...plugin, command: resolve(folder, plugin.command) } : plugin,
  );
  const entries = <Shape extends z.ZodRawShape>(shape: Shape) =>
    z.array(z.object({ name: text, ...shape })).nullish();
  return z.object({
    'current-context': text,
    contexts: entries({ context: z.looseObject({ cluster: text, user: text }).nullish() }),
    clusters: entries({ cluster: z.looseObject({ server: text, 'certificate-authority': path }).nullish() }),
    users: entries({
      user: z
        .looseObject({
          'client-certificate': path,
          'client-key': path,
          tokenFile: path,
          exec: exec.nullish(),
        })
        .nullish(),
    }),
  });
}

type ConfigFile = z.output<ReturnType<typeof schemaFor>>;
type Cluster = NonNullable<NonNullable<ConfigFile['clusters']>[number]['cluster']>;
type User = NonNullable<NonNullable<ConfigFile['users']>[number]['user']>;

export interface ChosenCluster {
  /** Has only the chosen context, with its cluster and user. */
  readonly config: KubeConfig;
  /** The user's login plugin. It is left out of `config`, so that the library does not run it. */
  readonly plugin?: PluginSettings | undefined;
}

const badUsage = (message: string): UnderstudyError => new UnderstudyError('BadUsage', message);

/** Uses the given kubeconfig, else kubectl's, else the pod's service account. Throws UnderstudyError. */
export function chooseCluster(kubeconfig: string | undefined, context: string | undefined): ChosenCluster {
  if (kubeconfig !== undefined) return chooseContext([readConfig(kubeconfig)], context);
  const { KUBECONFIG, HOME = '', KUBERNETES_SERVICE_HOST } = process.env;
  const listed = KUBECONFIG || join(HOME, '.kube/config');
  const paths = KUBECONFIG
    ? listed.split(delimiter).filter((path) => !isMissing(path))
    : [listed].filter(existsSync);
  if (paths.length > 0) return chooseContext(paths.map(readConfig), context);
  // A mistyped KUBECONFIG must not select the cluster in which this process happens to run.
  if (KUBECONFIG || context !== undefined || !KUBERNETES_SERVICE_HOST || !existsSync(serviceAccountToken))
    throw badUsage(`There is no kubeconfig at ${listed}. Use --kubeconfig FILE or set KUBECONFIG.`);
  const config = new KubeConfig();
  config.loadFromCluster();
  return { config };
}

/** A file that we may not access does not count as missing: skipping it would let the next one choose the cluster. */
function isMissing(path: string): boolean {
  try {
    accessSync(path);
    return false;
  } catch (cause) {
    return codeOf(cause) === 'ENOENT';
  }
}

function readConfig(path: string): ConfigFile {
  let text: string;
  try {
    text = readFileSync(path, 'utf8');
  } catch (cause) {
    throw badUsage(`${path} cannot be read (${codeOf(cause)}). Fix its path or permissions.`);
  }
  // A YAML error quotes the text, which holds credentials.
  const document = attempt(() => parse(text, { merge: true, uniqueKeys: false, logLevel: 'error' }) ?? {});
  const { data: file, error } = schemaFor(dirname(path)).safeParse(document);
  if (file === undefined)
    throw badUsage(
      `${path} is not a valid kubeconfig. Fix its ${error.issues[0]?.path.join('.') || 'YAML'}.`,
    );
  for (const list of ['clusters', 'contexts', 'users'] as const) {
    const names = (file[list] ?? []).map(({ name }) => name);
    const repeated = names.find((name, at) => names.indexOf(name) !== at);
    if (repeated !== undefined)
      throw badUsage(`${path} has more than one entry named ${repeated} under ${list}. Keep only one.`);
  }
  return file;
}

/** The first file that sets the current context or defines a name wins, with its whole entry. */
function chooseContext(files: readonly ConfigFile[], wanted: string | undefined): ChosenCluster {
  const name = wanted ?? files.map((file) => file['current-context']).find(Boolean);
  if (typeof name !== 'string')
    throw badUsage('The kubeconfig sets no current-context. Choose a context with --context NAME.');
  const contexts = files.flatMap((file) => file.contexts ?? []);
  const context = contexts.find((entry) => entry.name === name)?.context;
  if (!context) {
    const names = [...new Set(contexts.map((entry) => entry.name))].join(', ');
    throw badUsage(`The kubeconfig has no context ${name}${names && `, only: ${names}`}.`);
  }
  const cluster = files
    .flatMap((file) => file.clusters ?? [])
    .find((one) => one.name === context.cluster)?.cluster;
  if (!cluster?.server || !URL.canParse(cluster.server))
    throw badUsage(`The kubeconfig names no server for the context ${name}. Give its cluster a server URL.`);
  const user = files.flatMap((file) => file.users ?? []).find((one) => one.name === context.user)?.user;
  const config = new KubeConfig();
  // Without a user, the library would ignore the cluster's CA. So there is always one, if only an empty one.
  const chosen = {
    'current-context': name,
    contexts: [{ name, context: { ...context, cluster: name, user: name } }],
    clusters: [{ name, cluster: withAuthorities(cluster) }],
    users: [{ name, user: user && credentialsOf(user) }],
  };
  config.loadFromString(JSON.stringify(chosen));
  return { config, plugin: user ? pluginOf(user, cluster) : undefined };
}

/** A cluster without a CA of its own is verified against the machine's, which Node would not use by itself. */
function withAuthorities(cluster: Cluster): Cluster {
  const settings = ['certificate-authority', 'certificate-authority-data', 'insecure-skip-tls-verify'];
  if (settings.some((setting) => cluster[setting])) return cluster;
  const authorities = Buffer.from(systemAuthorities().join('\n'));
  return { ...cluster, 'certificate-authority-data': authorities.toString('base64') };
}

/** The library knows kubectl's `tokenFile` only as an auth provider. */
function credentialsOf({ exec: _plugin, tokenFile, ...credentials }: User): object {
  if (tokenFile === undefined) return credentials;
  return { 'auth-provider': { name: 'tokenFile', config: { tokenFile } }, ...credentials };
}

/** As in kubectl, a user who has other credentials does not run the plugin. */
function pluginOf(user: User, cluster: Cluster): PluginSettings | undefined {
  const credentials = ['token', 'tokenFile', 'username', 'client-certificate', 'client-certificate-data'];
  if (!user.exec || credentials.some((name) => user[name])) return undefined;
  return { ...user.exec, cluster: user.exec.provideClusterInfo ? clusterInfo(cluster) : undefined };
}

/** The cluster as a plugin expects it: with the content of its CA file, and the plugin's own settings. */
function clusterInfo({ 'certificate-authority': caFile, extensions, ...cluster }: Cluster): object {
  const forPlugin = Array.isArray(extensions)
    ? extensions.find((one) => one?.name === 'client.authentication.k8s.io/exec')
    : undefined;
  return {
    ...(caFile && { 'certificate-authority-data': attempt(() => readFileSync(caFile, 'base64')) }),
    ...cluster,
    config: forPlugin?.extension,
  };
}
