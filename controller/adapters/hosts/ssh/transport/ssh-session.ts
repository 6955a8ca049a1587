import type { Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import type { NodeSSH, SSHExecCommandResponse } from 'node-ssh';
import PQueue from 'p-queue';
import type { ClientChannel, SFTPWrapper } from 'ssh2';
import type { RoundTrip } from '../../../redis/transport/round-trip.ts';
import { Deadline } from '../../../time/deadline.ts';
import { firstSettled } from '../../../time/first-settled.ts';
import { onBeat } from '../../../time/shared-beat.ts';
import { remoteText } from '../remote-text.ts';
import { type Answer, openChannel, ServeChannel } from '../serve-channel.ts';

export interface Command {
  readonly command: string;
  readonly stdin?: string;
  /** The timeout, including the wait for a free channel. */
  readonly limitMs: number;
  /** Called when the host has accepted the command. */
  readonly onStart?: () => void;
}

export type Ran =
  | {
      readonly kind: 'ended';
      readonly code: number;
      readonly stdout: string;
      readonly stderr: string;
      /** When it was sent and its result arrived (performance.now). `run` moves `sentAt` later: see `#runWithin`. */
      readonly sentAt: number;
      readonly heardAt: number;
      /** How long the command ran after the host had opened its session. Absent on the serve channel. */
      readonly ranMs?: number;
    }
  /** The connection was lost, or the command timed out. It may have run, or still be running. */
  | { readonly kind: 'lost'; readonly detail: string };

/** Concurrent calls on one connection. OpenSSH allows 10 sessions (MaxSessions), and hosts are often set to fewer. */
const maxChannels = 4;
/** SSH_OPEN_CONNECT_FAILED (RFC 4254, 5.1), which OpenSSH returns when MaxSessions is reached. */
const openFailed = 2;
const retryMs = 20;
const maxOutputBytes = 1_048_576;
export const keepaliveMs = 1_000;
/**
 * Close the connection after this many checks in a row, 500 ms apart, find no new byte. A live host answers keepalives.
 */
const maxQuietChecks = 6;
/** The round trips until the host has accepted a command: one for the channel, one for the request. */
const openTrips = 2;
/** The round trips after that. A piped node script takes four under TCP slow start. */
const runTrips = 6;

/**
 * Runs commands over one authenticated SSH connection, and closes it when the host goes quiet. It never
 * reconnects. `run` opens a channel for each command. `ask` and `runServed` reuse the serve channel, which is
 * kept open with `understudy-node serve` running on it.
 */
export class SshSession {
  readonly #ssh: NodeSSH;
  readonly #socket: Socket;
  readonly #channels = new PQueue({ concurrency: maxChannels });
  readonly #serveChannel: ServeChannel;
  readonly #roundTrip: RoundTrip;
  #hasTimedOut = false;
  /** Resolves when the connection has ended, whoever ended it. */
  readonly ended: Promise<'ended'>;
  isOpen = true;
  /** True while a call is using the serve channel, which takes one at a time. */
  isServeBusy = false;
  /** How long a slow host needs to start a command. Added to the timeout of each command that the host has accepted. */
  startMs = 0;

  constructor(ssh: NodeSSH, socket: Socket, roundTrip: RoundTrip) {
    this.#roundTrip = roundTrip;
    this.#ssh = ssh;
    this.#socket = socket;
    this.#serveChannel = new ServeChannel(ssh);
    this.ended = new Promise((resolve) => {
      const end = () => {
        this.isOpen = false;
        resolve('ended');
      };
      if (socket.destroyed) end();
      else socket.once('close', end);
    });
    this.#closeWhenQuiet();
  }

  /** The shortest sensible timeout on this link. A shorter one could expire needlessly, and close the connection. */
  get minLimitMs(): number {
    return this.#roundTrip.allowanceMs(2 * openTrips);
  }

  /** Counts checks rather than time, so that a stall of this process, however long, counts as one quiet check. */
  #closeWhenQuiet(): void {
    // Start from 0, so that the first check, which may come early, counts the login's bytes as activity.
    let [heard, quiet] = [0, 0];
    const stop = onBeat(keepaliveMs / 2, () => {
      quiet = this.#socket.bytesRead === heard ? quiet + 1 : 0;
      heard = this.#socket.bytesRead;
      if (quiet >= maxQuietChecks) this.close();
    });
    void this.ended.then(stop);
  }

  /** Runs a command line. Never rejects. */
  async run(command: Command): Promise<Ran> {
    return this.#enqueue(command.limitMs, (deadline) => this.#runWithin(deadline, command));
  }

  /**
   * Sends a query on the serve channel, and opens that with `command` if needed. Call it only while
   * `isServeBusy` is false. Returns undefined if this connection cannot have a serve channel. Never rejects.
   */
  ask(query: string, command: string, limitMs: number): Promise<Ran | undefined> {
    return this.#useServeChannel(limitMs, (deadline) => this.#serveChannel.ask(query, command, deadline));
  }

  /** Sends a command on the serve channel. Returns undefined, and sends nothing, unless that is open and ready. */
  runServed(command: string, limitMs: number): Promise<Ran | undefined> {
    return this.#useServeChannel(limitMs, (deadline) => this.#serveChannel.runCommand(command, deadline));
  }

  async #useServeChannel(
    limitMs: number,
    send: (deadline: Deadline) => Promise<Answer | 'late' | 'starting' | 'cut' | undefined>,
  ): Promise<Ran | undefined> {
    this.isServeBusy = true;
    try {
      return await this.#enqueue<Ran | undefined>(limitMs, async (deadline) => {
        const bytesBefore = this.#socket.bytesRead;
        const answer = await send(deadline);
        if (answer === 'cut') return lost('it ended without an answer');
        if (answer === 'starting') return lost('the node script is still starting');
        if (typeof answer === 'object') this.#roundTrip.noteReply(answer.heardAt - answer.sentAt);
        if (answer !== 'late') return answer && { kind: 'ended', code: 0, stderr: '', ...answer };
        this.#noteTimeout(bytesBefore);
        return lost('there was no answer in time');
      });
    } finally {
      this.isServeBusy = false;
    }
  }

  /** Runs a command and streams its output. Closing the stream ends the command. */
  async stream(command: string, stdin: string): Promise<ClientChannel> {
    const channel = await openChannel(this.#ssh, command);
    channel.end(stdin);
    return channel;
  }

  /** Opens an SFTP session, which lasts as long as the connection. */
  files(): Promise<SFTPWrapper> {
    return this.#ssh.requestSFTP();
  }

  close(): void {
    this.isOpen = false;
    this.#socket.destroy();
  }

  async #enqueue<T>(limitMs: number, work: (deadline: Deadline) => Promise<T>): Promise<T | Ran> {
    const deadline = new Deadline(limitMs).ignoreStalls();
    const granted = Promise.withResolvers<'free'>();
    const released = Promise.withResolvers<void>();
    void this.#channels.add(() => {
      granted.resolve('free');
      return released.promise;
    });
    try {
      const slot = await deadline.race(firstSettled([granted.promise, this.ended]), 'late' as const);
      if (slot === 'free') return await work(deadline);
      return lost(slot === 'late' ? 'its connection was busy all the time' : 'the connection was lost');
    } finally {
      released.resolve();
    }
  }

  async #runWithin(deadline: Deadline, { command, stdin, onStart }: Command): Promise<Ran> {
    for (;;) {
      const bytesBefore = this.#socket.bytesRead;
      const channels: ClientChannel[] = [];
      const sentAt = performance.now();
      let openedAt = sentAt;
      const running = this.#execute(command, stdin, channels, () => {
        openedAt = performance.now();
        this.#roundTrip.noteReply((openedAt - sentAt) / openTrips);
        onStart?.();
      });
      const inTime = await deadline.race(running, 'late' as const);
      // Give extra time only to a host that has opened the session. A dead host opens none.
      const extraMs = this.startMs + this.#roundTrip.allowanceMs(runTrips);
      const isStarting = inTime === 'late' && channels.length > 0;
      const result = isStarting ? await new Deadline(extraMs).ignoreStalls().race(running, inTime) : inTime;
      if (result === 'late') {
        this.#abandon(channels, bytesBefore);
        return lost('there was no answer in time');
      }
      if (result === 'busy') {
        // OpenSSH counts a session until its process has exited, so one that timed out may be in the way.
        if (this.#hasTimedOut && this.#channels.pending <= 1) this.close();
        if (!this.isOpen) return lost('the connection was lost');
        this.#serveChannel.makeRoom();
        await delay(Math.min(retryMs, deadline.left));
        if (deadline.left > 0) continue;
        return lost('the host opens no further session on the connection');
      }
      if ('kind' in result) return result;
      const { code, signal, stdout, stderr } = result;
      // node-ssh gives no exit code after a signal, or if the connection was lost during the command.
      if (code === null)
        return lost(signal === null ? 'the connection was lost' : `it was ended by ${signal}`);
      return {
        kind: 'ended',
        code,
        stdout: utf8(stdout),
        stderr: utf8(stderr),
        // Exclude transfer and start-up time: `NodeClock` ignores the uptime in a slow reply, so a slow host would get
        // no renewal. The shift cannot lengthen a lease, because `NodeClock` computes its end from `heardAt`.
        sentAt: Math.min(sentAt + extraMs, performance.now()),
        heardAt: performance.now(),
        ranMs: performance.now() - openedAt,
      };
    }
  }

  async #execute(
    command: string,
    stdin: string | undefined,
    channels: ClientChannel[],
    onOpen: () => void,
  ): Promise<SSHExecCommandResponse | Ran | 'busy'> {
    let bytes = 0;
    const count = (chunk: Buffer): void => {
      bytes += chunk.length;
      if (bytes > maxOutputBytes) for (const channel of channels) channel.destroy();
    };
    try {
      const result = await this.#ssh.execCommand(command, {
        ...(stdin === undefined ? {} : { stdin }),
        // Decoded once at the end: a character may be torn between two chunks.
        encoding: 'latin1',
        noTrim: true,
        onStdout: count,
        onStderr: count,
        onChannel: (channel) => {
          channel.on('error', () => undefined);
          channels.push(channel);
          onOpen();
        },
      });
      // The exit status may already have been in transit when the channel was destroyed.
      return bytes > maxOutputBytes ? lost(`it said more than ${maxOutputBytes} bytes`) : result;
    } catch (cause) {
      if ((cause as { reason?: number }).reason === openFailed) return 'busy';
      return lost(cause instanceof Error ? remoteText(cause.message) : 'the connection was lost');
    }
  }

  /**
   * Gives up on a command. A live host would at least have accepted it, so the connection is closed if nothing arrived.
   */
  #abandon(channels: readonly ClientChannel[], bytesBefore: number): void {
    if (this.#socket.bytesRead === bytesBefore) this.close();
    else this.#noteTimeout(bytesBefore);
    if (this.isOpen) for (const channel of channels) channel.close();
  }

  /**
   * Closes the connection after a timeout, unless other calls use it, or it carries the probes of a host that is only
   * slow: there a new login can take longer than the node's lease lasts. The keepalives then decide whether it is dead.
   */
  #noteTimeout(bytesBefore: number): void {
    this.#hasTimedOut = true;
    const isOnlySlow = this.#serveChannel.isInUse && this.#socket.bytesRead > bytesBefore;
    if (!isOnlySlow && this.#channels.pending <= 1) this.close();
  }
}

const lost = (detail: string): Ran => ({ kind: 'lost', detail });

const utf8 = (latin1: string): string => Buffer.from(latin1, 'latin1').toString('utf8');
