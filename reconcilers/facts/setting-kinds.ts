/** Sorts the settings of Redis by what a difference between two nodes means. */

/**
 * `own`: it is not compared. `tuning`: a difference changes speed, memory use or logs, and may suit the
 * hardware. `behaviour`: clients or data may notice it after a failover. An unknown setting counts as that.
 */
export type SettingKind = 'own' | 'tuning' | 'behaviour';

/** Begins the digest that stands for a value which may be a secret. */
export const hiddenValuePrefix = '#';

const ownSettings = [
  // Secrets.
  /pass|pwd|secret|token|credential|auth$|-seed$/,
  // Addresses, files and how the process is run.
  /^(bind|unixsocket|rdma-|cluster-|syslog-|socket-mark-id|availability-zone|replica-announce)/,
  /(^|-)(port|dir|file)$|^(aclfile|logfile|pidfile|dbfilename|appendfilename|appenddirname)$/,
  /^(daemonize|supervised|always-show-logo|set-proc-title|proc-title-template|ignore-warnings)$/,
  // The role, and what the controller sets per node.
  /^(replicaof|masteruser|primaryuser|replica-priority|replica-read-only|replica-ignore-disk-write-errors)$/,
  /^(min-replicas-|repl-backlog-|repl-ping-|repl-diskless-sync-delay$|tls-replication$)/,
];

const tuningSettings = [
  /thread|workers|cpulist|mptcp|prefetch|lookahead|jemalloc|^disable-thp$|^oom-score-|(^|-)hz$|-per-cycle$/,
  /^active|lazy|^lfu-|^maxmemory-(samples|eviction-tenacity)$/,
  /listpack|ziplist|intset|^list-compress-|^hll-|^stream-node-|^array-/,
  /^(log|slowlog-|commandlog-|acllog-|latency-|crash-|hide-user-data-|key-memory-|watchdog-period)/,
  /^(repl-|dual-channel-|replica-full-sync-|auto-aof-|aof-(use-rdb|timestamp)|rdbc)|-incremental-fsync$/,
  /^(tcp-keepalive$|tls-session-|protected-mode$|enable-)/,
];

const anyOf = (patterns: readonly RegExp[]): RegExp =>
  new RegExp(patterns.map(({ source }) => source).join('|'), 'i');
const own = anyOf(ownSettings);
const tuning = anyOf(tuningSettings);

export function settingKind(name: string): SettingKind {
  if (own.test(name)) return 'own';
  return tuning.test(name) ? 'tuning' : 'behaviour';
}

/** Redis 7 shows these settings under their earlier names too. */
export const laterName = (name: string): string =>
  name === 'lua-time-limit' ? 'busy-reply-threshold' : name.replace('ziplist', 'listpack');
