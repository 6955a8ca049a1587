import { HostFault } from './host-fault.ts';

const quoted = /'([^']*)'[ \t]*|"((?:\\.|[^"\\])*)"[ \t]*/gs;
/** A comment or an assignment. Quotes count only at the start of a value, and right after other quotes. */
const statement = new RegExp(
  String.raw`\s+|[#;][^\n]*|(?:export[ \t]+)?(?<name>[A-Za-z_]\w*)[ \t]*=[ \t]*(?<start>(?:${quoted.source})*)(?<rest>(?:\\.?|[^\\\n])*)`,
  'gsy',
);

/** Resolves backslash escapes. A backslash before a line break joins the lines. */
const unescaped = (text: string, escapes: RegExp): string =>
  text.replace(escapes, (_all, character = '') => (character === '\n' ? '' : character));

/** Parses an EnvironmentFile= into name-value pairs, with the quoting rules of systemd.exec(5). Throws UnitInvalid. */
export function parseEnvironmentFile(content: string, path: string): [string, string][] {
  const text = content.replace(/\r\n?/g, '\n');
  const statements = [...text.matchAll(statement)];
  const parsed = statements.map(([whole]) => whole).join('');
  if (parsed !== text)
    throw new HostFault('UnitInvalid', `${path}:${parsed.split('\n').length}: is not NAME=value`);
  return statements.flatMap(({ groups }): [string, string][] => {
    const { name, start = '', rest = '' }: Record<string, string> = groups ?? {};
    if (name === undefined) return [];
    const head = start.replace(
      quoted,
      (_all, single, double) => single ?? unescaped(double, /\\(["\\`$\n])/g),
    );
    return [[name, head + unescaped(rest, /\\(.?)|[ \t]+$/gs)]];
  });
}
