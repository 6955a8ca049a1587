import { type Command, InvalidArgumentError, Option } from 'commander';
import { logFormats, logLevels } from '../../../adapters/log/log.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import type { HttpOptions } from '../../daemon/http-side.ts';
import type { ClusterRunOptions } from '../../daemon/kubernetes/run-in-kubernetes.ts';
import type { GitOptions } from '../../git/git-options.ts';
import { withGitFlags } from '../git-flags.ts';
import { type Frame, milliseconds } from '../program-frame.ts';

interface RunFlags extends Omit<ClusterRunOptions, 'over'>, Partial<HttpOptions>, GitOptions {
  readonly kubernetes?: boolean;
  /** Warnings about mistakes in the UNDERSTUDY_* variables, by variable name. */
  readonly slips: ReadonlyMap<string, string>;
}

export function addRunCommand(program: Command, { terminal, choice }: Frame): void {
  withGitFlags(program.command('run'))
    .description('run the controller until it is stopped (SIGTERM); it logs to stderr')
    .option('--kubernetes', 'manage the groups in a Kubernetes cluster, with leader election among replicas')
    .option('-n, --namespace <name>', 'with --kubernetes: only the groups in this namespace')
    .option(
      '--selector <labels>',
      'with --kubernetes: only the groups that match this label selector',
      selector,
    )
    .option(
      '--kubeconfig <file>',
      'with --kubernetes: kubeconfig file (default: same as kubectl, or the in-cluster service account)',
    )
    .option('--context <name>', 'with --kubernetes: kubeconfig context')
    .option('--lease-namespace <name>', 'with --kubernetes: namespace of the leader election Lease')
    .option(
      '--identity <name>',
      'with --kubernetes or a database: name of this controller in the leader election',
    )
    .option(
      '--http <host:port>',
      'serve the web UI, /metrics, /healthz and /readyz on this address; a port alone means 127.0.0.1 (default: [::]:8080 with --kubernetes, otherwise off)',
      localAddress,
    )
    .addOption(
      new Option(
        '--http-token-from <file>',
        'file with the login token that enables switchover and pause in the web UI; not with --kubernetes (use kubectl)',
      ).conflicts('kubernetes'),
    )
    .option('--http-host <name,...>', 'public DNS names under which the web UI may be opened', hostNames)
    .option(
      '--http-public',
      'with --kubernetes: serve the web UI without a login to every pod, and not only to kubectl port-forward',
    )
    .option('--http-cert-from <file>', 'serve HTTPS with the certificate and key in this PEM file')
    .option(
      '--sentinel <host:port>',
      'serve the Redis Sentinel protocol on this address; a port alone means 0.0.0.0',
      wildcardAddress,
    )
    .option('--sentinel-password-from <file>', 'file with the password for Sentinel clients')
    .option(
      '--sentinel-cert-from <file>',
      'serve Sentinel over TLS with the certificate and key in this PEM file',
    )
    .option('--sentinel-peers <host:port,...>', 'Sentinel addresses of the other controllers', addresses)
    .option('--probe-ms <n>', 'probe interval for each group, in milliseconds', milliseconds, 1_000)
    .addOption(new Option('--log-level <level>', 'minimum log level').choices(logLevels).default('info'))
    .addOption(
      new Option('--log-format <format>', 'text: plain sentences, for a terminal or journald')
        .choices(logFormats)
        .default('json'),
    )
    .addHelpText('after', help)
    .hook('preAction', async (command) => {
      const slips = (await import('./environment-options.ts')).applyEnvironment(command);
      // The controller may fail before it has a log.
      for (const text of slips.values()) terminal.err(`${text}\n`);
      command.setOptionValue('slips', slips);
    })
    .action(async ({ kubernetes, ...flags }: RunFlags) => {
      if (
        flags.git === undefined &&
        Object.entries(flags).some(([key, value]) => key.startsWith('git') && value !== undefined)
      )
        terminal.err('The --git-… options have no effect, because --git is not set.\n');
      if (kubernetes === true) {
        if (flags.git !== undefined)
          throw new UnderstudyError(
            'BadUsage',
            '--git does not work with --kubernetes. In a cluster, use Flux or Argo CD.',
          );
        const { runInKubernetes } = await import('../../daemon/kubernetes/run-in-kubernetes.ts');
        return runInKubernetes(flags);
      }
      const { runService } = await import('../../daemon/run-service.ts');
      await runService({ ...flags, ...choice() });
    });
}

const localAddress = (text: string): string => parseAddress(text, '127.0.0.1');
const wildcardAddress = (text: string): string => parseAddress(text, '0.0.0.0');
const addresses = (text: string): readonly string[] => text.split(',').map((one) => localAddress(one.trim()));

/**
 * Rejects an empty selector, so that an unset shell variable cannot select every group. The API server checks the rest.
 */
function selector(text: string): string {
  if (text.trim() !== '') return text;
  throw new InvalidArgumentError('must be a label selector, such as shard=a.');
}

function hostNames(text: string): readonly string[] {
  const names = text.split(',').map((name) => name.trim());
  if (names.every((name) => /^[\w.-]+$/.test(name))) return names;
  throw new InvalidArgumentError('must be host names without scheme or port, such as redis.example.org.');
}

function parseAddress(text: string, defaultHost: string): string {
  const [, host = defaultHost, port = ''] =
    /^(?:([A-Za-z0-9.-]+|\[[0-9A-Fa-f:]+\]):)?(\d+)$/.exec(text) ?? [];
  if (port !== '' && Number(port) < 65_536) return `${host}:${port}`;
  throw new InvalidArgumentError('must be HOST:PORT or a port, such as 127.0.0.1:8080.');
}

const help = `
A variable can set each option that takes a value, such as UNDERSTUDY_HTTP for --http.
The service reads them from /etc/default/understudy.`;
