import { z } from 'zod';
import { checkAcross, checkText } from './partial-check.ts';

/*
 * The formats of single fields. Every value ends up in an argument list, a file or a connection, so each
 * pattern lists the allowed characters. There are no look-aheads, since Kubernetes matches with RE2.
 */

export const dnsLabel = z
  .string()
  .max(63)
  .regex(
    /^[a-z0-9]([a-z0-9-]*[a-z0-9])?$/,
    'must be lower-case letters, digits and hyphens, beginning and ending with a letter or digit',
  );

export const dnsSubdomain = z
  .string()
  .max(253)
  .regex(
    /^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$/,
    'must be lower-case letters, digits, hyphens and dots, each part beginning and ending with a letter or digit',
  );

/** A unit that systemd can start. Not a template without an instance, nor a name that looks like an option. */
export const unitName = z
  .string()
  .max(255)
  .regex(
    /^[A-Za-z0-9_]([A-Za-z0-9:_.\\@-]*[A-Za-z0-9:_.\\-])?\.service$/,
    'must be a systemd unit name that ends with .service: letters, digits and : _ . \\ @ - only, no spaces',
  );

export const programName = z
  .string()
  .max(255)
  .regex(
    /^[A-Za-z0-9_]([A-Za-z0-9:_.\\@-]*[A-Za-z0-9:_.\\-])?\.(service|timer)$/,
    'must be a systemd unit name that ends with .service or .timer: letters, digits and : _ . \\ @ - only, no spaces',
  );

// Either a name or IPv4 address (no colon), or an IPv6 address (at least two colons).
const hostPattern =
  /^([A-Za-z0-9_][A-Za-z0-9._-]*|[0-9A-Fa-f.]*:[0-9A-Fa-f.]*:[0-9A-Fa-f:.]*(%[A-Za-z0-9._-]+)?)$/;
const ipv4Pattern = /^((25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(\.|$)){4}$/;

export const host = checkText(
  z
    .string()
    .max(253)
    .regex(hostPattern, 'must be a host name or an IP address, without a port, spaces or other characters'),
  (value) =>
    /^[0-9.]+$/.test(value) && !ipv4Pattern.test(value)
      ? 'is not an IPv4 address: that has four numbers from 0 to 255'
      : undefined,
).meta({ example: '10.92.3.27' });

/** An integer. It avoids `z.int()`, because zod skips the cross-field checks when that fails. */
const wholeNumber = checkAcross(z.number(), (value) =>
  typeof value === 'number' && !Number.isSafeInteger(value)
    ? [{ path: [], message: `must be a whole number, but is ${value}` }]
    : [],
).meta({ type: 'integer' });

export const port = wholeNumber.min(1).max(65535);

export const absolutePath = z
  .string()
  .max(4096)
  // biome-ignore lint/suspicious/noControlCharactersInRegex: refusing them is the point
  .regex(/^\/[^\x00-\x1f\x7f]*$/, 'must be an absolute path, beginning with /');

/** A path that is safe as an argument of the node script. */
export const plainPath = z
  .string()
  .max(4096)
  .regex(
    /^\/[A-Za-z0-9_./@+-]*$/,
    'must be an absolute path of letters, digits and _ . / @ + - only, beginning with /',
  );

export const userName = z
  .string()
  .max(64)
  .regex(/^[A-Za-z_][A-Za-z0-9_.-]*$/, 'must be a login name: letters, digits and _ . - only')
  .meta({ example: 'root' });

// biome-ignore lint/suspicious/noControlCharactersInRegex: refusing them is the point
const linePattern = /^[^\x00-\x1f\x7f]*$/;
const lineMaxLength = 4096;

/** One line without control characters: safe to put into a configuration file or an argument list. */
export const plainLine = z
  .string()
  .max(lineMaxLength)
  .regex(linePattern, 'must be one line without control characters');

/** `plainLine` as JSON Schema keywords, for a field that also accepts a number. The keywords apply only to strings. */
export const plainLineOrInteger = {
  'x-kubernetes-int-or-string': true,
  maxLength: lineMaxLength,
  pattern: linePattern.source,
} as const;

const daySeconds = 86_400;
export const wholeSeconds = wholeNumber.min(0).max(30 * daySeconds);
export const utcTime = z.string().describe('Timestamp (RFC 3339, UTC)');

/** Seconds, fractions allowed: for the waits that a person tunes below a second. */
export const seconds = z.number().min(0).max(daySeconds);
export const bytes = wholeNumber.min(0).max(Number.MAX_SAFE_INTEGER);

/** A record in status. */
export const recordOf = <Shape extends z.ZodRawShape>(description: string, shape: Shape) =>
  z.strictObject(shape).describe(description);

/** A list of records in status. `item` describes one of them. */
export const listOf = <Shape extends z.ZodRawShape>(item: string, shape: Shape) =>
  z.array(recordOf(item, shape));

/** A boolean in status that may be absent. */
export const flag = (description: string): z.ZodOptional<z.ZodBoolean> =>
  z.boolean().optional().describe(description);
