import { isDeepStrictEqual, parseEnv } from 'node:util';
import { commandLine, flagOf, shellWord } from '../../../../../reconcilers/facts/shell-word.ts';
import { parseDuration } from '../../../../adapters/time/time-span.ts';
import { UnderstudyError } from '../../../../ports/understudy-error.ts';
import { type GitOptions, transportOf } from '../../../git/git-options.ts';
import { variableOf } from '../../option-variable.ts';
import type { Change } from '../changes.ts';
import { type Machine, readFiles, writeFiles } from '../database/machines.ts';
import { secretsFolder } from '../local-files.ts';
import { optionsFile } from '../service.ts';

export const fileKeys = [
  'gitSshKeyFrom',
  'gitKnownHostsFrom',
  'gitTokenFrom',
  'gitCaFrom',
  'gitSignersFrom',
] as const;
export const optionKeys = ['git', 'gitBranch', 'gitPath', 'gitInterval', ...fileKeys] as const;

/**
 * The Git configuration of understudy.service: its options in /etc/default/understudy, and the files that they name.
 */
export interface ServiceSource {
  readonly options: GitOptions;
  /** The contents of the credential files in /etc/understudy, by path. */
  readonly files: ReadonlyMap<string, string>;
}

export const noSource: ServiceSource = { options: {}, files: new Map() };

export const defaultPathOf = (key: (typeof fileKeys)[number]): string =>
  `${secretsFolder}/${flagOf(key).replace(/^--|-from$/g, '')}`;

export const isInSecretsFolder = (file: string | undefined): file is string =>
  file?.startsWith(`${secretsFolder}/`) === true;

export function optionsIn(text: string): GitOptions {
  const variables = parseEnv(text);
  return Object.fromEntries(
    optionKeys.flatMap((key) => {
      const given = variables[variableOf(key)] || undefined;
      const value = key === 'gitInterval' ? parseDuration(given ?? '', 's') : given;
      return value === undefined ? [] : [[key, value]];
    }),
  );
}

function optionLines(options: GitOptions): string[] {
  return optionKeys.flatMap((key) => {
    const value = String(options[key] ?? '');
    if (/['\p{Cc}]/u.test(value))
      throw new UnderstudyError(
        'BadUsage',
        `${flagOf(key)} must have no apostrophe or control character, since it goes into ${optionsFile}.`,
      );
    return value === '' ? [] : `${variableOf(key)}=${shellWord(value)}`;
  });
}

/** Replaces the Git options in the text of the options file, and keeps every other line. */
export function withOptions(text: string, options: GitOptions): string {
  const gitLines = new RegExp(`^[ \\t]*(${optionKeys.map(variableOf).join('|')})[ \\t]*=.*\\n?`, 'gm');
  const others = text.replace(gitLines, '').replace(/[^\n]$/, '$&\n');
  return others + [...optionLines(options), ''].join('\n');
}

async function readTexts(machine: Machine, files: readonly string[]): Promise<Map<string, string>> {
  const found = [...(await readFiles(machine, files))];
  return new Map(found.map(([file, content]) => [file, Buffer.from(content, 'base64').toString()]));
}

const encoded = (texts: readonly (readonly [string, string])[]): Map<string, string> =>
  new Map(texts.map(([file, text]) => [file, Buffer.from(text).toString('base64')]));

const optionsText = async (machine: Machine): Promise<string> =>
  (await readTexts(machine, [optionsFile])).get(optionsFile) ?? '';

/** Reads the services' Git options and files. Where machines differ, the first that has a value wins. */
export async function readSource(machines: readonly Machine[]): Promise<ServiceSource> {
  const all = (await Promise.all(machines.map(optionsText))).map(optionsIn);
  const options = all.find(({ git }) => git !== undefined) ?? {};
  const names = fileKeys.map((key) => options[key] ?? defaultPathOf(key)).filter(isInSecretsFolder);
  const found = await Promise.all(machines.map((machine) => readTexts(machine, names)));
  return { options, files: new Map(found.toReversed().flatMap((texts) => [...texts])) };
}

/**
 * Throws UnderstudyError if a package for Git is missing. ssh needs libnss-systemd for the dynamic user's passwd entry.
 */
export async function checkPackages(machine: Machine, { options, files }: ServiceSource): Promise<void> {
  if (options.git === undefined) return;
  const checks = [
    'command -v git >/dev/null || echo git',
    transportOf(options.git) === 'ssh' &&
      "grep -qs '^passwd:.*systemd' /etc/nsswitch.conf || echo libnss-systemd",
    files.get(options.gitSignersFrom ?? '')?.includes('BEGIN PGP') && 'command -v gpg >/dev/null || echo gpg',
  ];
  const missing = (await machine.run(checks.filter(Boolean).join('\n'))).match(/\S+/g);
  if (missing !== null)
    throw new UnderstudyError(
      'BadUsage',
      `A package for following the repository is missing. Nothing was changed. On ${machine.name}, install ${missing.join(' and ')}.`,
    );
}

/** Plans to write the Git options and credential files on a machine. They take effect when its service restarts. */
export async function sourceChanges(machine: Machine, { options, files }: ServiceSource): Promise<Change[]> {
  const namedFiles = fileKeys.map((key) => options[key]).filter(isInSecretsFolder);
  const currentTexts = await readTexts(machine, [optionsFile, ...namedFiles]);
  const outdated = [...files].filter(
    ([file, text]) => namedFiles.includes(file) && currentTexts.get(file) !== text,
  );
  const lines = optionLines(options);
  const save: Change = {
    on: machine.name,
    summary: 'Save the credentials for Git',
    details: outdated.map(([file]) => file),
    apply: () => writeFiles(machine, encoded(outdated)),
  };
  const configure: Change = {
    on: machine.name,
    summary:
      lines.length === 0
        ? `Stop following Git: remove its options from ${optionsFile}`
        : `Set the Git options in ${optionsFile}`,
    details: lines,
    apply: async () => {
      const mode = await machine.run(`stat -Lc %a ${optionsFile} 2>/dev/null || echo 644`);
      await writeFiles(machine, encoded([[optionsFile, withOptions(await optionsText(machine), options)]]));
      await machine.run(`chmod ${shellWord(mode.trim())} ${optionsFile}`);
    },
  };
  const isConfigured = isDeepStrictEqual(optionLines(optionsIn(currentTexts.get(optionsFile) ?? '')), lines);
  return [...(outdated.length === 0 ? [] : [save]), ...(isConfigured ? [] : [configure])];
}

/**
 * Removes Git options and credentials from machines left without a group, whose service would otherwise fetch it again.
 */
export async function sourceRemoval(machines: readonly Machine[]): Promise<Change[]> {
  const changes = machines.map(async (machine) => {
    const files = [...(await readFiles(machine, fileKeys.map(defaultPathOf))).keys()];
    const remove: Change = {
      on: machine.name,
      summary: 'Delete the credentials for Git',
      details: files,
      apply: () => machine.run(commandLine(['rm', '-f', ...files])),
    };
    return [...(await sourceChanges(machine, noSource)), ...(files.length === 0 ? [] : [remove])];
  });
  return (await Promise.all(changes)).flat();
}
