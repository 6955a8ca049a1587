const roleCommandStats = /^cmdstat_(?:replicaof|slaveof|failover):calls=(\d+).*failed_calls=(\d+)/gm;

/**
 * Counts the commands that could have changed the server's role since its start, from INFO commandstats and
 * errorstats. Failed ones are left out, such as our test of the permission.
 */
export function roleCommandsIn(commandStats: string, errorStats: string = commandStats): number {
  const accepted = [...commandStats.matchAll(roleCommandStats)].reduce(
    (sum, [, calls, failed]) => sum + Number(calls) - Number(failed),
    0,
  );
  // A demotion that sends this error to a blocked client counts as failed too.
  return accepted + Number(errorStats.includes('errorstat_UNBLOCKED:'));
}
