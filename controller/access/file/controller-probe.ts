import { dirname } from 'node:path';
import { isControllerRunning, isControllerSilent } from '../../stores/file/announcement.ts';

const onFileOrFolder = async (file: string, is: (path: string) => Promise<boolean>): Promise<boolean> =>
  (await Promise.all([file, dirname(file)].map((path) => is(path).catch(() => false)))).includes(true);

/** Whether a controller on this machine works on the file, or on the folder that it is in. */
export const isLookedAfter = (file: string): Promise<boolean> => onFileOrFolder(file, isControllerRunning);

export const isUnresponsive = (file: string): Promise<boolean> => onFileOrFolder(file, isControllerSilent);
