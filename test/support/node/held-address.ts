import { addressUnit, isAddressUnit } from '../../../crd/spec/address-spec.ts';

/** The clients' address of a group in memory. */
export const simAddress = { ip: '10.0.0.9/32', interface: 'eth0' } as const;
export const simAddressUnit: string = addressUnit(simAddress);

/**
 * The unit that holds the address runs (deploy/understudy-node-install). held: its host answers for it. awaited: it will once
 * Redis there is the primary.
 */
export type AddressHold = 'held' | 'awaited';

interface HoldingUnit {
  readonly state: string;
  readonly address?: AddressHold;
}

/** Its host answers for the clients' address. */
export const answersClients = ({ state, address }: HoldingUnit): boolean =>
  state === 'running' && address === 'held';

interface OwnRedis {
  readonly process: string;
  readonly role: 'primary' | 'replica';
}

/**
 * Beside a primary the host takes the address. Beside a replica it removes it, and the unit ends. If Redis does not answer, all
 * stays as it is.
 */
export function holdBeside(hold: AddressHold, { process, role }: OwnRedis): AddressHold | 'over' {
  if (process !== 'running') return hold;
  if (role === 'primary') return 'held';
  return hold === 'held' ? 'over' : hold;
}

/**
 * Whether a host may take the address that another one still has. In a planned move it may: that one's Redis is a replica
 * already, and it removes the address by itself. After a failure, two machines would answer the same clients.
 */
export const mayShare = ({ role }: Pick<OwnRedis, 'role'>): boolean => role === 'replica';

/** What a fresh unit of this name begins with. */
export const freshHold = (unit: string): { address?: AddressHold } =>
  isAddressUnit(unit) ? { address: 'awaited' } : {};
