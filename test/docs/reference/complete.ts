/** Throws unless `place` explains each name of the source exactly once, and no other name. */
export function assertComplete(
  place: string,
  inSource: readonly string[],
  explained: readonly string[],
): void {
  const problems = [
    ...[...new Set(inSource)].filter((name) => !explained.includes(name)).map((name) => `add ${name}`),
    ...explained
      .filter((name) => !inSource.includes(name))
      .map((name) => `remove ${name}, which the source does not have`),
    ...explained
      .filter((name, index) => explained.indexOf(name) !== index)
      .map((name) => `remove the duplicate of ${name}`),
  ];
  if (problems.length > 0) throw new Error(`${place}: ${problems.join('; ')}`);
}
