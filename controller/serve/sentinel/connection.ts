import type { Socket } from 'node:net';
import type { Discovery } from './discovery.ts';
import { encodeReply, type Protocol, type Reply } from './resp-reply.ts';

/** The state of one client of the Sentinel port, as commands see it. */
export interface SentinelClient {
  readonly id: number;
  /** host:port */
  readonly address: string;
  protocol: Protocol;
  hasPassword: boolean;
  name?: string | undefined;
  /** A Sentinel has no keys, so tracking never sends anything. */
  isTracking?: boolean;
  /** How many replies CLIENT REPLY still suppresses, its own included. */
  muted: number;
  readonly channels: Set<string>;
  readonly patterns: Set<string>;
}

export interface Connection extends SentinelClient {
  readonly socket: Socket;
  /** Monotonic, in ms. */
  readonly connectedAt: number;
  isAnswering: boolean;
  readonly discovery: Discovery;
  /** True if the client subscribed the way ioredis does. Older versions of ioredis do not send their name. */
  mayBeIoredis?: boolean;
}

export const subscriptionCount = ({ channels, patterns }: SentinelClient): number =>
  channels.size + patterns.size;

/** Writes a reply. A client that does not read is disconnected, since its replies would fill the memory. */
export function send({ socket, protocol }: Connection, reply: Reply): void {
  if (socket.writableLength > 1_048_576) socket.destroy();
  else socket.write(encodeReply(reply, protocol));
}
