import { programName } from '../../../../crd/field-formats.ts';

/* Validates arguments for deploy/understudy-node. The script checks them too, but only after an SSH login. */

export const isUnitName = (word: string): boolean => programName.safeParse(word).success;

export const isEpoch = (epoch: number): boolean => Number.isSafeInteger(epoch) && epoch >= 0 && epoch < 1e15;

export const isPlainPath = (path: string): boolean =>
  /^\/[A-Za-z0-9_./@+-]+$/.test(path) && !path.split('/').includes('..');

/** Valid for any argument of the script: a forced command is split at spaces, and has no quoting. */
export const isScriptArg = (word: string): boolean => /^[A-Za-z0-9_.:@/\\,=+%-]+$/.test(word);
