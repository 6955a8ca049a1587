import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { Command } from 'commander';
import type { BugReport } from '../../../controller/commands/cli/doctor/bug-report.ts';
import { ownVersion } from '../../../controller/ports/own-version.ts';
import { terminalOutput } from '../../../controller/ports/terminal-text.ts';
import { attempt } from '../../../crd/attempt.ts';
import { replay } from './replay.ts';

const program: Command = new Command('.ci/suite replay')
  .description('Decides again in each situation of a report, and fails if the controller decided otherwise.')
  .argument('<file>', 'written by understudy doctor --report')
  .option('--keep <name>', 'keep the report and its transcript as a test, in test/reconcilers/replay');
const { keep } = program.parse().opts<{ keep?: string }>();

const file = resolve(process.env.INIT_CWD ?? '', program.args[0] ?? '');
const report: Partial<BugReport> | undefined = attempt(() => JSON.parse(readFileSync(file, 'utf8')));
const fail: (message: string) => never = (message) => program.error(terminalOutput(message, true));
if (report?.decisions === undefined) fail(`${file} is no report of understudy doctor --report.`);
if (typeof report.decisions === 'string') fail(`The report has no decisions. ${report.decisions}`);
const version = report.versions?.controller;
if (version !== ownVersion())
  fail(`The report is from version ${version}, and this is ${ownVersion()}. Check out that version first.`);

const { transcript, differences } = replay(report.decisions);
process.stdout.write(terminalOutput(transcript, true));
if (keep !== undefined) {
  copyFileSync(file, join(import.meta.dirname, `${keep}.report`));
  writeFileSync(join(import.meta.dirname, `${keep}.txt`), transcript);
}
if (differences.length > 0) fail(['The controller decided otherwise here:', ...differences].join('\n'));
console.error(`All ${report.decisions.length} decisions are those that the controller made.`);
