import { z } from 'zod';
import { checkText } from '../partial-check.ts';

const isCidr = (text: string): boolean =>
  [z.cidrv4(), z.cidrv6()].some((format) => format.safeParse(text).success);

/** Why the address cannot be a virtual IP: it is a loopback, multicast or network address. undefined: it can. */
function whyUnusableIp(text: string): string | undefined {
  const [ip = '', length] = text.split('/');
  if (/^(0\.|127\.|::1?$)/.test(ip)) return 'leads to the machine itself';
  if (/^(22[4-9]|2[3-5]\d)\.|^ff/i.test(ip)) return 'leads to many machines';
  const bits = ip.split('.').map((part) => Number(part).toString(2).padStart(8, '0'));
  const isSubnet =
    bits.length === 4 && Number(length) < 31 && !bits.join('').slice(Number(length)).includes('1');
  return isSubnet ? 'is that of a whole network' : undefined;
}

const networkAddress = checkText(
  z
    .string()
    .max(43)
    .regex(
      /^[0-9A-Fa-f.:]+\/[0-9]{1,3}$/,
      'must be an IP address with the length of its network: 10.92.3.30/32',
    ),
  (value) => {
    if (!/^[0-9A-Fa-f.:]+\/\d{1,3}$/.test(value)) return undefined;
    return isCidr(value) ? whyUnusableIp(value) : 'is not an IP address with the length of its network';
  },
);

/** The virtual IP, which only the primary's host has. */
export const addressSpec = z.strictObject({
  ip: networkAddress
    .describe(
      "The virtual IP in CIDR notation. An IPv4 address in a network of the node is added as /32, so that it never becomes the interface's primary address. In any other network, its length adds a route.",
    )
    .meta({ example: '10.92.3.30/32' }),
  also: z
    .array(networkAddress.meta({ example: 'fd00::30/128' }))
    .max(8)
    .optional()
    .describe('Additional virtual IPs that move with it, such as an IPv6 address.'),
  interface: z
    .string()
    .max(15)
    .regex(/^[A-Za-z0-9_][A-Za-z0-9_.-]*$/, 'must be the name of a network interface')
    .describe('Network interface for the virtual IP, the same on every node.')
    .meta({ example: 'eth0' }),
});

export type AddressSpec = z.infer<typeof addressSpec>;

/** All virtual IPs of the group, without their prefix lengths. */
export const ipsOf = (address: AddressSpec | undefined): string[] =>
  address === undefined ? [] : [address.ip, ...(address.also ?? [])].map((ip) => ip.replace(/\/.*/, ''));

/** The virtual IP settings in the form in which `node install` saves them on a host. */
export const installedAddress = (address: AddressSpec | undefined): string =>
  address === undefined ? '' : [address.interface, address.ip, ...(address.also ?? [])].join();

const unitPrefix = 'understudy-address-';

/** The unit that holds the virtual IP on a host. It belongs to the group like a program. */
export const addressUnit = ({ ip }: Pick<AddressSpec, 'ip'>): string =>
  `${unitPrefix}${ip.slice(0, ip.indexOf('/')).toLowerCase()}.service`;

export const isAddressUnit = (unit: string): boolean => unit.startsWith(unitPrefix);
