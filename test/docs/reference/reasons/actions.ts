import type { Section } from './section.ts';

export const actions: Section<string> = {
  title: 'Failed actions in logs and events',
  reasons: {
    NotClaimed: {
      meaning: 'A Redis command was not sent because the controller had not claimed its epoch there.',
      remedy: 'If it recurs, read the preceding errors in the log.',
    },
    NotConnected: {
      meaning: 'A Redis command was not sent because there was no connection.',
      remedy: 'Check that Redis and the network.',
    },
    NotAuthorised: {
      meaning: "Redis rejected the controller's credentials or permissions.",
      remedy: 'Check `spec.redis.auth`; run `understudy doctor`.',
    },
    StillLoading: { meaning: 'Redis is loading its data.', remedy: 'Wait.' },
    NoConfigFile: {
      meaning: 'Redis was started without a config file, so its role cannot be saved.',
      remedy: 'Start it with a writable redis.conf.',
    },
    InvalidSetting: { meaning: 'Redis rejected a `CONFIG SET`.', remedy: 'Correct `spec.redis.config`.' },
    SaveBusy: { meaning: 'A snapshot cannot begin during another save or an AOF rewrite.', remedy: 'Wait.' },
    SnapshotFailed: {
      meaning: 'Redis could not write a snapshot.',
      remedy: 'Check its log, disk space and memory.',
    },
    CommandRefused: {
      meaning: 'Redis replied with another error.',
      remedy: 'Read the error in the message.',
    },
    HostBusy: { meaning: 'The host is busy with another operation or snapshot copy.', remedy: 'Wait.' },
    UnknownUnit: {
      meaning: 'The unit is not installed on the host.',
      remedy: 'Install it, or correct its name in the spec.',
    },
    UnitInvalid: {
      meaning: "A unit's name is invalid, or a local unit file is malformed or unsupported.",
      remedy: 'Fix what the message names.',
    },
    UnitNotStarted: {
      meaning: 'systemd could not start the unit, or it exited at once.',
      remedy: 'Read `journalctl -u UNIT` on the node.',
    },
    UnitDoesNotStart: {
      meaning: 'A local unit could not be started.',
      remedy: 'Read the log named in the message.',
    },
    UnitDoesNotStop: {
      meaning: 'A process of a local unit survived SIGKILL.',
      remedy: 'Check for a stalled disk or network mount.',
    },
    NotOneshot: {
      meaning: 'A check unit has the wrong `Type` or another unsupported setting.',
      remedy: 'Change the unit as the message says.',
    },
    GateIgnored: {
      meaning: 'A warm start was refused because the program ignored its gate before.',
      remedy: 'See `IgnoresItsGate`.',
    },
    NotAllowed: {
      meaning: "The node's installation does not cover this group, unit or path.",
      remedy: 'Run `understudy node install --node NODE`.',
    },
    InvalidArgument: {
      meaning: 'The node script rejected a command, usually because it is older than the controller.',
      remedy: 'Run `understudy node install --node NODE`.',
    },
    TooLate: {
      meaning: 'A command reached the node after its deadline and was not run.',
      remedy: "If it recurs, check the node's network and load.",
    },
    OtherBoot: { meaning: "The node has rebooted since the controller's last probe." },
    NoSuchCopy: {
      meaning: 'The preserved snapshot is not on the node.',
      remedy: 'List what exists with `understudy backups`.',
    },
    RedisAnswers: {
      meaning: 'Redis was not fenced, because it responds on its own machine.',
      remedy: "Check the node's firewall and network.",
    },
    RedisRefused: {
      meaning: 'Redis rejected a command that you ran through the node script, or is unreachable.',
      remedy: 'Start Redis, or set `REDISCLI_AUTH`.',
    },
    LeaseInForce: {
      meaning: 'A manual command on the node was refused because a controller still renews its lease.',
      remedy: 'Use the controller, or follow the message.',
    },
    FenceNotConfirmed: {
      meaning: '`fence.confirm` did not report the node as off.',
      remedy: 'Check the fence commands and `fence.confirm.stdout`.',
    },
    PowerOnFailed: {
      meaning: '`fence.powerOn` failed.',
      remedy: 'Power the node on yourself, and fix the command.',
    },
    NoSuchNode: { meaning: 'An action names a node that is not in the spec.', remedy: 'Check `spec.nodes`.' },
    NotFound: { meaning: 'Status was not saved because the group no longer exists.' },
    Conflict: {
      meaning: 'Status was not saved because something else changed it first. The next pass reads it again.',
      remedy: 'If it recurs, look for a second controller.',
    },
  },
};
