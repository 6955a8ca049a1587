import { randomBytes } from 'node:crypto';
import { isIPv6 } from 'node:net';
import { dnsLabel } from '../../../../crd/field-formats.ts';
import { foundPrograms, isSentinelLink } from '../../../../reconcilers/adopt/programs.ts';
import {
  hasTlsFiles,
  type SurveyedContainer,
  type SurveyedHost,
  type SurveyedRedis,
  type SurveyedUnit,
  speaksTls,
  type TlsFiles,
} from '../../../../reconcilers/adopt/surveyed-host.ts';
import type { MeasuredLink } from '../../../../reconcilers/adopt/timings.ts';
import { leftoversIn } from '../../../adapters/hosts/ssh/config-report.ts';
import { NodeScript, type ScriptCall } from '../../../adapters/hosts/ssh/node-script.ts';
import { connectedPrograms } from '../../../adapters/hosts/ssh/script-reply.ts';
import { surveyInfo } from '../../../adapters/redis/survey-info.ts';
import { fastestPingMs } from '../../../adapters/redis/transport/port-checks.ts';
import { splitAt } from '../../../ports/files/split-at.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { cutOffFrom } from '../doctor/machine-exam.ts';
import { identityOptions, runOverSsh, sshConfigOf } from './ssh-program.ts';
import { givenTls, tryTls } from './tls-trial.ts';

export interface SurveyOptions extends TlsFiles {
  /** The SSH destination of each machine: a name, an address or USER@HOST. */
  readonly places: readonly string[];
  readonly as: string;
  readonly identity?: string | undefined;
  /** More options for ssh, by place. */
  readonly sshOptions?: Readonly<Record<string, readonly string[]>>;
  readonly port?: number | undefined;
  /** Default: the password in each machine's Redis config. */
  readonly password?: string | undefined;
  /** Units that count as programs, whether or not they use Redis now. */
  readonly named?: readonly string[] | undefined;
}

const limitSeconds = 30;

/** The output of a script on a host: lines of the form `KEY VALUE`, looked up by key. */
class ScriptOutput {
  readonly lines: readonly string[];

  constructor(answer: string) {
    this.lines = answer.split('\n');
  }

  all(word: string): readonly string[] {
    return this.lines.flatMap((line) => (line.startsWith(`${word} `) ? line.slice(word.length + 1) : []));
  }

  one(word: string): string | undefined {
    return this.all(word)[0];
  }

  /** Parses lines of the form `KEY NAME VALUE` into values by name. */
  named(word: string): Readonly<Record<string, string>> {
    return Object.fromEntries(this.all(word).map((line) => splitAt(line, ' ')));
  }
}

type Call = Pick<ScriptCall, 'verb' | 'args' | 'input'>;

async function ask(
  { as, identity, sshOptions }: SurveyOptions,
  place: string,
  script: NodeScript,
  call: Call,
): Promise<ScriptOutput> {
  const login = place.includes('@') ? place : `${as}@${place}`;
  const [user = 'root'] = login.split('@');
  const { command, stdin } = script.command('piped', user, { ...call, limitSeconds });
  // Print the address that SSH connected to, which the other nodes can use too. sudo would drop the variable.
  const address = "echo address $(echo $SSH_CONNECTION | cut -d' ' -f3)";
  const options = [...identityOptions(identity), ...(sshOptions?.[place] ?? [])];
  return new ScriptOutput(await runOverSsh(login, options, { command: `${address}; ${command}`, stdin }));
}

const surveyScript = (): Promise<NodeScript> => NodeScript.read('understudy-survey');

/** Runs the survey script on the host `places[index]`. */
const askSurvey = async (inspection: SurveyOptions, index: number, call: Call): Promise<ScriptOutput> =>
  ask(inspection, inspection.places[index] ?? '', await surveyScript(), call);

/** Reads the Redis password from the config of the host `places[index]`. */
export async function passwordAt(inspection: SurveyOptions, index: number): Promise<string> {
  return (
    (await askSurvey(inspection, index, { verb: 'secret', args: [portArg(inspection)] })).one('secret') ?? ''
  );
}

const portArg = ({ port }: SurveyOptions): string => (port === undefined ? '-' : String(port));

/** Reads Redis settings on the host `places[index]`. Omits those that Redis does not reveal. */
export async function settingsAt(
  inspection: SurveyOptions,
  index: number,
  names: readonly string[],
): Promise<Readonly<Record<string, string>>> {
  return (await askSurvey(inspection, index, redisCall(inspection, newSalt(), names))).named('config');
}

const redisCall = (inspection: SurveyOptions, salt: string, settings: readonly string[] = []): Call => ({
  verb: 'redis',
  args: [portArg(inspection), salt, ...settings],
  input: `${inspection.password ?? ''}\n`,
});

const newSalt = (): string => randomBytes(16).toString('hex');

/**
 * Inspects unmanaged hosts over SSH for `adopt` and `setup`: their Redis, and the programs that use it.
 * Changes nothing.
 */
export async function survey(inspection: SurveyOptions): Promise<readonly SurveyedHost[]> {
  const [script, node, tls] = await Promise.all([surveyScript(), NodeScript.read(), givenTls(inspection)]);
  // One salt for all hosts, so that their password hashes can be compared without revealing a password.
  const call = redisCall(inspection, newSalt());
  const baseHosts = await Promise.all(
    inspection.places.map(async (place) =>
      resolveSshAddress(hostOf(place, await ask(inspection, place, script, call)), place),
    ),
  );
  const names = baseHosts.map(({ name }) => name);
  const duplicate = names.find((name, index) => names.indexOf(name) !== index);
  if (duplicate !== undefined)
    throw new UnderstudyError('BadUsage', `${duplicate} is named twice: each node needs a name of its own.`);
  const ports = [...new Set(baseHosts.flatMap(({ redis }) => redis?.port ?? []))].map(String);
  const usesTls = hasTlsFiles(inspection) || baseHosts.some(speaksTls);
  const withPrograms = await extendHosts(inspection, baseHosts, async (place, host) => {
    const peers = new Map(
      baseHosts.flatMap((other) =>
        other === host || other.redis === undefined
          ? []
          : [[`${other.address}:${other.redis.port}`, other.name]],
      ),
    );
    const unit = host.redis?.unit || 'redis-server.service';
    const ownerArgs = [unit, String(host.redis?.port ?? '-'), ...(inspection.named ?? [])];
    const [programs, exam, containers] = await Promise.all([
      ask(inspection, place, node, { verb: 'clients', args: ['adopt', ...ports] }),
      ask(inspection, place, node, { verb: 'examine', args: ['adopt', unit, ...peers.keys()] }),
      ask(inspection, place, script, { verb: 'container_owners', args: ownerArgs }),
    ]);
    return {
      ...(usesTls && (await tryTls(host, await nameOf(host, place), tls))),
      named: inspection.named,
      cutOffFrom: cutOffFrom(exam.lines, peers),
      containers: containersOf(containers),
      programs: connectedPrograms(programs.lines).filter(({ own }) => !isSentinelLink(own, host, baseHosts)),
    };
  });
  return withUnits(inspection, script, withPrograms);
}

/**
 * Inspects only the named units and those that start after Redis, on the hosts of an existing group. Changes nothing.
 */
export async function surveyUnits(
  inspection: SurveyOptions,
  nodes: readonly {
    readonly name: string;
    readonly redis: { readonly host: string; readonly port: number };
  }[],
): Promise<readonly SurveyedHost[]> {
  const hosts = nodes.map(async ({ name, redis: { host: address, port } }, at): Promise<SurveyedHost> => {
    const redis = redisOf(
      await askSurvey(inspection, at, redisCall({ ...inspection, port }, newSalt())),
      port,
    );
    const { named } = inspection;
    return {
      name,
      address,
      ports: [port],
      redis,
      named,
      agents: [],
      programs: [],
      units: {},
      cutOffFrom: [],
    };
  });
  return withUnits(inspection, await surveyScript(), await Promise.all(hosts));
}

const extendHosts = (
  { places }: SurveyOptions,
  hosts: readonly SurveyedHost[],
  more: (place: string, host: SurveyedHost) => Promise<Partial<SurveyedHost>>,
): Promise<SurveyedHost[]> =>
  Promise.all(hosts.map(async (host, at) => ({ ...host, ...(await more(places[at] ?? '', host)) })));

/** Adds the timers and the state of the programs that the hosts show. */
async function withUnits(
  inspection: SurveyOptions,
  script: NodeScript,
  hosts: readonly SurveyedHost[],
): Promise<readonly SurveyedHost[]> {
  const services = programsOf(hosts);
  if (services.length === 0) return hosts;
  const withTimers = await extendHosts(inspection, hosts, async (place) => ({
    timers: (await ask(inspection, place, script, { verb: 'timers', args: services })).named('timer'),
  }));
  const units = programsOf(withTimers);
  if (units.length === 0) return withTimers;
  return extendHosts(inspection, withTimers, async (place) => ({
    units: unitsOf(await ask(inspection, place, script, { verb: 'units', args: units })),
  }));
}

/** Measures the round-trip time from each host to the Redis of every other. */
export async function linksBetween(
  inspection: SurveyOptions,
  hosts: readonly SurveyedHost[],
): Promise<readonly MeasuredLink[]> {
  const peerOf = ({ address, redis }: SurveyedHost): string => `${address}:${redis?.port}`;
  const byHost = hosts.map(async (host, at) => {
    const others = hosts.filter((other) => other !== host);
    const output = await askSurvey(inspection, at, { verb: 'round_trips', args: others.map(peerOf) });
    return others.map((other): MeasuredLink => {
      const times = output.all(`round-trip ${peerOf(other)}`).map((micros) => Number(micros) / 1_000);
      return { from: host.name, to: other.name, ms: times.length === 0 ? undefined : Math.min(...times) };
    });
  });
  return (await Promise.all(byHost)).flat();
}

export function linksFromHere(hosts: readonly SurveyedHost[]): Promise<readonly MeasuredLink[]> {
  return Promise.all(
    hosts.map(async ({ name, address, redis }) => ({
      from: 'this machine',
      to: name,
      ms: redis && (await fastestPingMs({ host: address, port: redis.port })),
    })),
  );
}

const programsOf = (hosts: readonly SurveyedHost[]): string[] => foundPrograms(hosts).map(({ unit }) => unit);

/**
 * Sets the SSH address for the controller, which ignores ssh_config: the host's own, unless a port is forwarded to it.
 */
async function resolveSshAddress(host: SurveyedHost, place: string): Promise<SurveyedHost> {
  const config = await sshConfigOf(place);
  const usesOwnAddress = config.proxy !== undefined || config.addresses.includes(host.address);
  return { ...host, ssh: { host: usesOwnAddress ? host.address : config.host, port: config.port } };
}

/** The host name by which ssh reaches the host, if that leads to its own address. */
async function nameOf({ address }: SurveyedHost, place: string): Promise<string | undefined> {
  const { host, addresses } = await sshConfigOf(place);
  return addresses.includes(address) ? host : undefined;
}

function hostOf(place: string, output: ScriptOutput): SurveyedHost {
  const [given = ''] = place.split('@').slice(-1);
  const own = (output.one('name') ?? '').split('.')[0]?.toLowerCase() ?? '';
  const name = [given, own].find((text) => dnsLabel.safeParse(text).success && !/^\d+$/.test(text));
  if (name === undefined)
    throw new UnderstudyError('BadUsage', `${place} has no name that can be a node's: ${own || 'none'}.`);
  const ports = [...new Set(output.all('port').map(Number))];
  return {
    name,
    address: output.one('address') || given,
    ports,
    ...(output.one('shared-port') !== undefined && { isPortShared: true }),
    redis: output.one('answer') === undefined ? undefined : redisOf(output, ports[0] ?? 0),
    sentinels: output.all('sentinel'),
    agents: output.all('agent'),
    programs: [],
    units: {},
    cutOffFrom: [],
  };
}

const redisOf = (output: ScriptOutput, port: number): SurveyedRedis => ({
  port,
  unit: output.one('unit') ?? '',
  listens: output.all('listens'),
  restart: output.one('restart') ?? 'no',
  tlsOptions: output.all('tls-option'),
  answer: output.one('answer') ?? '',
  password: output.one('password'),
  info: output.one('info') === undefined ? undefined : surveyInfo(output.all('info')),
  settings: output.named('config'),
  clients: output.all('client').map((line) => addressOf(line.split(' ')[0] ?? '')),
  sentinelLinks: output.all('sentinel-link'),
  after: output.all('after'),
  tied: output.all('tied'),
  bridged: output.all('bridged'),
  leftovers: leftoversIn(output.lines),
  ignoresRequirepass: output.one('requirepass') === 'ignored',
  lacksStartHook: output.one('start-hook') === 'impossible',
});

const containersOf = (output: ScriptOutput): SurveyedContainer[] =>
  Object.entries(output.named('container')).map(([id, line]) => {
    const [name = '', place = '', ...addresses] = line.split(' ');
    return { id, name, place, addresses, owners: output.all(`owner ${id}`) };
  });

/** Strips the port from HOST:PORT, and the brackets from an IPv6 address. */
function addressOf(endpoint: string): string {
  const address = endpoint.slice(0, endpoint.lastIndexOf(':')).replace(/^\[(.*)\]$/, '$1');
  return isIPv6(address) ? address.replace(/^::ffff:/, '') : address;
}

const unitsOf = (output: ScriptOutput): Readonly<Record<string, SurveyedUnit>> =>
  Object.fromEntries(
    Object.entries(output.named('unit')).map(([unit, states]) => {
      const [load, active, atBoot] = states.split(' ');
      return [
        unit,
        {
          isThere: load === 'loaded',
          isActive: active === 'active',
          isUnsteady: active === 'activating' || active === 'failed',
          startsAtBoot: atBoot === 'enabled',
        },
      ];
    }),
  );
