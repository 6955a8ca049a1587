import { assertComplete } from '../complete.ts';
import { annotationsOf } from '../extract/names.ts';
import { code, table } from '../markdown.ts';

interface Annotation {
  readonly example: string;
  readonly effect: string;
}

export const annotations: Readonly<Record<string, Annotation>> = {
  'understudy.dev/failback': {
    example: '7',
    effect:
      'Moves the primary back to `spec.primary`. The value is the current `status.epoch`. Set by `understudy failback`.',
  },
  'understudy.dev/confirm-fenced': {
    example: 'a@7',
    effect:
      'Confirms that this node is powered off, for this epoch. If it is not, programs can run twice. Set by `understudy confirm-off`.',
  },
  'understudy.dev/accept-data-of': {
    example: 'b@7',
    effect:
      "Continues with this node's data and gives up writes that only other nodes have, for this epoch. It gives up their snapshots only if it is set after `PreserveImpossible` has named them. Set by `understudy accept-data-of`.",
  },
  'understudy.dev/accept-mark': {
    example: '0123456789abcdef',
    effect:
      'Lets a group without a record take the servers with this mark as its own. Set by `understudy accept-mark`.',
  },
  'understudy.dev/keys-restored': {
    example: '2030-01-01T18:00:00Z',
    effect:
      'Has preserved snapshots that were compared before this time compared again. Set by `understudy restore --keys`.',
  },
  'understudy.dev/force': {
    example: '2030-01-01T18:00:00Z',
    effect:
      'Lets one move that begins within a minute of that time go to a standby that is [not ready](../maintenance.md#is-the-standby-ready), and outside `switchover.window`. Set by `--force`.',
  },
  'understudy.dev/retry-logins': {
    example: '2030-01-01T18:00:00Z',
    effect:
      'A new value has refused SSH logins tried again now. Set by `understudy node install` and `setup`.',
  },
  'understudy.dev/pause': {
    example: '2030-01-01T18:00:00Z',
    effect:
      'Keeps the group paused, whatever a sync makes of `spec.paused`. Set by `understudy pause`, and removed by `resume`.',
  },
  'understudy.dev/hold': {
    example: 'bot.service, report.service until 2030-01-01T18:00:00Z',
    effect:
      'Keeps these programs stopped, indefinitely or until the given time. `all`, or `all except bot.service`, stands for every service and timer. Set by `understudy hold` and `release`.',
  },
  'understudy.dev/drain': {
    example: 'a until 2030-01-01T18:00:00Z',
    effect:
      'Keeps the primary and the programs off these nodes; each name may have an end, as in a hold. Set by `understudy drain` and `undrain`.',
  },
  'understudy.dev/drill': {
    example: 'switchover 2030-01-01T18:00:00Z',
    effect:
      'Requests a drill of this kind. The time is that of the request, which soon [expires](limits.md). Set by `understudy drill`.',
  },
  'understudy.dev/rollout': {
    example: '2030-01-01T18:00:00Z',
    effect:
      'Requests a [rollout](../programs.md#deploy-new-code) within a minute of that time. With `stay` before the time, it does not switch back. Set by `understudy rollout`.',
  },
  'understudy.dev/restore': {
    example: '{"time":"2030-01-01T18:00:00Z","backup":"latest"}',
    effect:
      'Requests a full restore within a minute of that time. Other keys: `undo: true` instead of `backup`, `node`, `directory` and `cancel: true`. Set by `understudy restore`.',
  },
  'understudy.dev/new-password': {
    example: `sha256:${'0'.repeat(64)} 2030-01-01T18:00:00Z`,
    effect:
      'Makes every node also accept the password with this hash, within a minute of that time. Appending `cancel` removes it. Set by `understudy rotate-password`.',
  },
  'understudy.dev/end-former-password': {
    example: '2030-01-01T18:00:00Z',
    effect:
      'Revokes the previous password now. The value is `status.passwordRotation.startTime`. Set by `understudy rotate-password --finish`.',
  },
  'understudy.dev/services': {
    example: 'off',
    effect: "In Kubernetes, `off` deletes the group's Services and creates none. The default is `on`.",
  },
};

export async function annotationTable(root: string): Promise<string> {
  assertComplete(
    'test/docs/reference/pages/annotations.ts',
    await annotationsOf(root),
    Object.keys(annotations),
  );
  return table(
    ['Annotation', 'Example', 'Effect'],
    Object.entries(annotations).map(([name, { example, effect }]) => [
      code(name),
      code(`"${example}"`),
      effect,
    ]),
  );
}
