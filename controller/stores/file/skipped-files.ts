import { runOn, say, theController } from '../../../reconcilers/facts/advice.ts';
import { Reason } from '../../../reconcilers/reasons.ts';
import type { FindingSource } from '../../ports/finding-source.ts';

/** Keeps status small in a folder full of other files. The log names them all. */
const maxFindings = 10;

/** A skipped file has no status or sinks of its own, so the groups beside it report it. */
export const skippedFileFindings: FindingSource = ({ skippedFiles = [] }) =>
  skippedFiles.slice(0, maxFindings).map(({ file, problem }) => ({
    reason: Reason.FileSkipped,
    subject: file,
    ...say`A file is skipped, so a group in it has no failover: ${problem.split('\n', 1).join().slice(0, 500)}\nFix or remove it. To check it, run: ${runOn(theController, 'understudy', 'validate', file)}`,
  }));
