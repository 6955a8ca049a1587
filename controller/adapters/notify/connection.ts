/**
 * DNS and socket options for sending notifications, chosen to reach every host that the machine's other programs can.
 */
import type { LookupAddress } from 'node:dns';
import { lookup, Resolver } from 'node:dns/promises';
import { readFile } from 'node:fs/promises';
import type { LookupFunction } from 'node:net';
import { lookupWith } from '../redis/transport/host-names.ts';

/**
 * Resolves a name without the small thread pool that the system's lookup uses. While a DNS server is unreachable, a few
 * sinks would occupy all of its threads, and the controller could not even connect to Redis.
 */
export const lookUpBy = (resolver: () => Resolver): LookupFunction =>
  lookupWith((name) => addressesOf(name, resolver));

export const connectOptions = {
  // A new resolver each time: it reads resolv.conf, which may have changed since the machine started.
  lookup: lookUpBy(() => new Resolver({ timeout: 2_000, tries: 2 })),
  // Node abandons an address when it tries the next one. This outlasts two lost SYN packets.
  autoSelectFamilyAttemptTimeout: 4_000,
} as const;

async function addressesOf(name: string, resolver: () => Resolver): Promise<LookupAddress[]> {
  if (await isInHostsFile(name)) return lookup(name, { all: true });
  const dns = resolver();
  const [ipv4, ipv6] = await Promise.allSettled([dns.resolve4(name), dns.resolve6(name)]);
  const addresses = [
    ...(ipv4.status === 'fulfilled' ? ipv4.value.map((address) => ({ address, family: 4 })) : []),
    ...(ipv6.status === 'fulfilled' ? ipv6.value.map((address) => ({ address, family: 6 })) : []),
  ];
  if (addresses.length > 0 && name.includes('.')) return addresses;
  if (ipv4.status === 'rejected' && ipv4.reason?.code === 'ETIMEOUT') throw ipv4.reason;
  // DNS did not time out, so the system's lookup is quick too. It also knows search domains and mDNS.
  return lookup(name, { all: true });
}

async function isInHostsFile(name: string): Promise<boolean> {
  const text = await readFile('/etc/hosts', 'utf8').catch(() => '');
  const names = text.split('\n').flatMap((line) => line.replace(/#.*/, '').split(/\s+/).slice(1));
  return name === 'localhost' || names.includes(name);
}
