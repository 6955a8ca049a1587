import { TLSSocket } from 'node:tls';
import { connectPostgres } from '../../../adapters/postgres/connect.ts';
import { chainOf, presentedOn } from '../../../adapters/tls/certificate-chain.ts';
import type { Chains } from '../store-logins.ts';

const timeoutMs = 10_000;

/**
 * Tests a new login to PostgreSQL, and returns its TLS certificate chains for the expiry check. Rejects if it fails.
 */
export async function tryDatabaseLogin(connectionString: string): Promise<Chains> {
  const { client, config } = await connectPostgres(connectionString, timeoutMs, { mustWrite: true });
  const { stream } = client.connection;
  try {
    if (!(stream instanceof TLSSocket) || typeof config.ssl !== 'object') return { server: [], client: [] };
    const { ca, cert, rejectUnauthorized } = config.ssl;
    return {
      server: rejectUnauthorized === false ? [] : chainOf(presentedOn(stream), ca?.toString()),
      client: chainOf(cert?.toString() ?? '', ca?.toString()),
    };
  } finally {
    // Not awaited: an unreachable server would never acknowledge the disconnect.
    void client.end().catch(() => undefined);
    setImmediate(() => stream.destroy());
  }
}
