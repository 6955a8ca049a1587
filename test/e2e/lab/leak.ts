/**
 * An application that leaks connections to its host's Redis. It fills Redis to maxclients, and then takes each slot that
 * becomes free. It exits when Redis closes a connection that it had accepted.
 */
import { connect } from 'node:net';

const retryMs = 10;
/** Many attempts at once fill Redis quickly, and one keeps it full. */
let attempts = 100;

function open(): void {
  const socket = connect({ host: '127.0.0.1', port: 6379 });
  let isAccepted = false;
  // Redis replies to a client that it rejects, too. Any other reply shows that this one has a slot.
  socket.write('PING\r\n');
  socket.on('data', (reply) => {
    isAccepted = !String(reply).includes('max number of clients');
    if (isAccepted) open();
  });
  socket.on('error', () => undefined);
  socket.on('close', () => {
    if (isAccepted) process.exit(0);
    if (attempts > 1) attempts -= 1;
    else setTimeout(open, retryMs);
  });
}

for (let count = 0; count < attempts; count += 1) open();
