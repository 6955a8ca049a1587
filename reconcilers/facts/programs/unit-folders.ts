/** Where the controller keeps the state and logs of a local node's units: below the folder of the unit files. */
export const unitFolders = (directory: string) =>
  ({
    own: `${directory}/.understudy`,
    records: `${directory}/.understudy/units`,
    logs: `${directory}/.understudy/logs`,
  }) as const;

export const recordFile = (directory: string, unit: string): string =>
  `${unitFolders(directory).records}/${unit}.record`;

export const logFile = (directory: string, unit: string): string =>
  `${unitFolders(directory).logs}/${unit}.log`;
