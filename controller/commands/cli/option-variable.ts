/** The environment variable that sets an option of `run`. `key`: its name in camel case, or with dashes. */
export const variableOf = (key: string): string =>
  `UNDERSTUDY_${key.replace(/[A-Z]/g, '_$&').replaceAll('-', '_').toUpperCase()}`;
