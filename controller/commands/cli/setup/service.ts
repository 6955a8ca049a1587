import { execFile } from 'node:child_process';
import { existsSync, statSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { promisify } from 'node:util';
import { entryPoint, shippedFile } from '../../../ports/shipped-files.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { type Change, thisMachine } from './changes.ts';
import { putFile, textOf } from './local-files.ts';

/** The systemd service that runs the controller on this machine. This file plans its installation and removal. */
export const service = 'understudy.service';
export const optionsFile = '/etc/default/understudy';
const units = ['understudy-secrets.service', service];
const unitPath = (unit: string): string => `/etc/systemd/system/${unit}`;
const isPackaged = (): boolean => existsSync(`/lib/systemd/system/${service}`);

export const hasSystemd = (): boolean => existsSync('/run/systemd/system');

export function checkRootAndSystemd(): void {
  if (process.getuid?.() !== 0)
    throw new UnderstudyError('BadUsage', 'This command manages a system service. Run it as root.');
  if (!hasSystemd())
    throw new UnderstudyError(
      'NotSupported',
      'This machine does not run systemd. Use the commands adopt, node install and run instead.',
    );
}

export const systemctl = (...args: string[]): Promise<string> => run('systemctl', args);

async function run(command: string, args: readonly string[]): Promise<string> {
  try {
    return (await promisify(execFile)(command, args, { timeout: 120_000 })).stdout.trim();
  } catch (cause) {
    throw new UnderstudyError('EditFailed', (cause as Error).message.trim(), { cause });
  }
}

const property = (name: string): Promise<string> =>
  systemctl('show', '--timestamp=us+utc', '-P', name, service);

const firstStart = [`Run ${service}, now and at boot`];

/** Plans to install or update the unit files, for a checkout or the npm package. */
async function unitChanges(): Promise<Change[]> {
  if (isPackaged()) return [];
  const root = shippedFile();
  if (/^\/(home|root|tmp|var\/tmp)\/|[^\w@+./-]/.test(root))
    throw new UnderstudyError(
      'NotSupported',
      `The service's sandbox cannot run ${root}. Install the Debian package, or move Understudy to /opt/understudy.`,
    );
  const changes: Change[] = [];
  for (const unit of units) {
    const file = unitPath(unit);
    const current = await textOf(file);
    // Drop LoadCredential=, because understudy-secrets.service copies the secrets for the service.
    const shipped = await textOf(shippedFile('deploy/systemd', unit));
    const text = shipped.replaceAll('/opt/understudy', root).replaceAll(/^(# )?LoadCredential=.*\n/gm, '');
    if (current === text) continue;
    const apply = async (): Promise<void> => {
      if (current !== '') await putFile(`${file}.previous`, current, 0o644);
      await putFile(file, text, 0o644);
    };
    const lines = new Set([...shipped.split('\n'), ...text.split('\n')]);
    const details = current
      .split('\n')
      .filter((line) => /^\w/.test(line) && !lines.has(line))
      .map((line) => `drops ${line}`);
    const summary = current === '' ? `Install ${file}` : `Update ${file}, keeping a copy as ${unit}.previous`;
    changes.push({ on: thisMachine, summary, details, ...(current === '' && { brief: firstStart }), apply });
  }
  return changes;
}

/** True if Understudy's code, options or unit files have changed since the service started. */
async function isOutdated(): Promise<boolean> {
  const started = Date.parse(await property('ExecMainStartTimestamp'));
  const files = [entryPoint('main'), shippedFile('.git/logs/HEAD'), optionsFile, ...units.map(unitPath)];
  return files.some((file) => existsSync(file) && statSync(file).ctimeMs > started);
}

/**
 * Plans to install, enable and start the service. New secrets restart it: a drop-in may pass them with LoadCredential=.
 */
export async function serviceChanges(hasNewSecrets: boolean): Promise<Change[]> {
  const changes = await unitChanges();
  const isActive = (await property('ActiveState')) === 'active';
  const needsStart = !isActive || hasNewSecrets || changes.length > 0 || (await isOutdated());
  if ((await property('UnitFileState')) !== 'enabled')
    changes.push({
      on: thisMachine,
      summary: `Enable ${service} at boot`,
      brief: firstStart,
      apply: () => systemctl('enable', service),
    });
  const apply: Change['apply'] = async (report) => {
    const moved = await run('sh', [shippedFile('deploy/systemd/repair-state-folders.sh')]);
    for (const line of moved.match(/.+/g) ?? []) report(line);
    await systemctl('daemon-reload');
    await systemctl('restart', service);
  };
  const start = isActive
    ? { summary: `Restart ${service}` }
    : { summary: `Start ${service}`, brief: firstStart };
  return needsStart ? [...changes, { on: thisMachine, ...start, apply }] : changes;
}

export async function stopService(): Promise<void> {
  if ((await property('LoadState')) === 'loaded') await systemctl('stop', service);
}

export function serviceRemoval(): Change {
  const copies = units
    .map(unitPath)
    .flatMap((file) => [file, `${file}.previous`])
    .filter((file) => existsSync(file));
  const apply = async (): Promise<void> => {
    if ((await property('UnitFileState')) === 'enabled') await systemctl('disable', '--now', service);
    const copiedSecrets = [
      '/run/understudy-secrets',
      '/run/understudy-controller',
      '/run/private/understudy-controller',
    ];
    for (const path of [...copies, ...copiedSecrets]) await rm(path, { recursive: true, force: true });
    await systemctl('daemon-reload');
  };
  return {
    on: thisMachine,
    summary: `Disable ${service}`,
    details: copies.map((file) => `delete ${file}`),
    apply,
  };
}
