/**
 * For `node --import`: kills the process as soon as it has sent the Redis command in DIE_AFTER_COMMAND, a regular
 * expression of its words. It needs no seam in the controller, so it also works on a release's source.
 */
import { Socket } from 'node:net';

const command = new RegExp(process.env.DIE_AFTER_COMMAND ?? '(?!)', 'i');
const write = Socket.prototype.write;

const wordsOf = (chunk: unknown): string => String(chunk).replaceAll(/\r\n(\$\d+\r\n)?/g, ' ');

Socket.prototype.write = function (this: Socket, ...args: unknown[]): boolean {
  const isLast = this.remotePort !== undefined && command.test(wordsOf(args[0]));
  return Reflect.apply(write, this, isLast ? [args[0], () => process.kill(process.pid, 'SIGKILL')] : args);
};
