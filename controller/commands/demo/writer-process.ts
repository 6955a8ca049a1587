import type { TrafficReply, TrafficRequest } from './traffic/traffic.ts';
import { WriterPool } from './traffic/writer-pool.ts';

/** Runs the writers in a process of their own, so that other work does not distort their measurements. */
function serve(): void {
  let pool: WriterPool | undefined;
  const reply = (message: TrafficReply) => void process.send?.(message);

  const answer = async (request: TrafficRequest): Promise<void> => {
    if (request.kind === 'start') {
      pool = new WriterPool(request.settings);
      return;
    }
    if (pool === undefined) throw new Error(`${request.kind} before start`);
    const { id } = request;
    if (request.kind === 'whenAcked') pool.whenAcked(request.total, () => reply({ id }));
    if (request.kind === 'report') reply({ id, report: pool.report(request.window) });
    if (request.kind === 'stop') {
      await pool.stop();
      reply({ id });
    }
  };

  process.on('message', (request: TrafficRequest) => void answer(request));
  // Exit with the parent, which is the only reader of the measurements.
  process.on('disconnect', () => process.exit());
}

serve();
