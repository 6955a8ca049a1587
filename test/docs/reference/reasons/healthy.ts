import type { Section } from './section.ts';

export const healthy: Section = {
  title: 'Healthy states',
  reasons: {
    Converged: {
      meaning: 'The primary works, the replicas are in sync, the programs run, and no change is in progress.',
    },
    PrimaryAlive: { meaning: 'The primary responds and has the primary role.' },
    AsRequested: { meaning: 'The node named in `spec.primary` is the primary.' },
    InSync: { meaning: 'Every replica is connected and in sync.' },
    Placed: { meaning: 'Every program that is not held runs on the primary and nowhere else.' },
    NoUnits: {
      meaning: 'The group has no programs. A rollout or a `kill-programs` drill is refused with this reason.',
    },
    ProgramsAlive: { meaning: 'No program has a stale heartbeat.' },
    WouldSucceed: { meaning: 'A failover would succeed now.' },
    SettingsSame: { meaning: 'All nodes have the same compared settings and users.' },
    NotPaused: { meaning: 'The group is not paused.' },
    DrillPassed: { meaning: 'Drills pass on schedule.' },
    NoDrillYet: { meaning: 'Drills are scheduled, and none has been due yet.' },
    BackupMade: { meaning: 'Backups succeed on schedule.' },
    NoBackupYet: { meaning: 'Backups are scheduled, and none has been due yet.' },
    Delivered: { meaning: 'Every sink accepts its notifications.' },
    ResyncGuardAvailable: { meaning: 'Replicas resync only from a primary that the controller has checked.' },
  },
};
