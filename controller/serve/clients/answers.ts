import { connect } from 'node:net';
import type { Endpoint } from '../../ports/redis-node.ts';

const answerMs = 1_000;

/** Whether somebody takes connections there. */
export const answers = ({ host, port }: Endpoint): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = connect({ host, port, timeout: answerMs });
    const end = (isThere: boolean) => () => {
      socket.destroy();
      resolve(isThere);
    };
    socket.on('connect', end(true)).on('error', end(false)).on('timeout', end(false));
  });
