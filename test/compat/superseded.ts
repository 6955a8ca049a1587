/** Entries that a later release contradicts, by prefix, each with the name under which docs/reference/releases.md explains it. */
export const superseded: Readonly<Record<string, string>> = {
  'flag understudy node install --data default': '--data',
  'flag understudy node uninstall --data default': '--data',
  'flag understudy run --http default': '--http',
  'json plan .actions[](handOver).keepSubscribers': 'keepSubscribers',
  'json plan .actions[](moveAddress).keepSubscribers': 'keepSubscribers',
  'json plan .actions[](preserve).prune': 'SnapshotsDeleted',
  'json plan .actions[](repoint).keepSubscribers': 'keepSubscribers',
  'json switchover (overtaken)': 'overtaken',
  'json switchover (putBack)': 'putBack',
  'reason ChangePutBack': 'ChangePutBack',
  'reason ChangeWithdrawn': 'ChangeWithdrawn',
  'reason FollowsStranger': 'FollowsStranger',
  'reason GateIgnored': 'GateIgnored',
  'reason PrimaryTakenUp': 'PrimaryTakenUp',
  'reason SnapshotsDeleted': 'SnapshotsDeleted',
};

/** Reasons that c05b4ec declared and never reported. */
const unused: readonly string[] = ['reason PauseTooShort', 'reason SplitBrain', 'reason WaitingForProof'];

export function isSuperseded(entry: string): boolean {
  const isReplaced = (prefix: string): boolean =>
    entry.startsWith(prefix) && !/^\w/.test(entry.slice(prefix.length));
  return unused.includes(entry) || Object.keys(superseded).some(isReplaced);
}
