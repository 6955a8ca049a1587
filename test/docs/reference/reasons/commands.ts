import type { Section } from './section.ts';

export const commands: Section<string> = {
  title: 'Errors and refusals of commands',
  reasons: {
    BadUsage: {
      meaning: 'An unknown command, flag or node, or an invalid argument.',
      remedy: 'See `understudy COMMAND --help`.',
    },
    GroupInvalid: {
      meaning: "The group's file is missing, unreadable or invalid.",
      remedy: 'Check `--file`, and run `understudy validate`.',
    },
    SecretUnavailable: {
      meaning: 'A password, key or certificate cannot be read.',
      remedy: 'Fix the source named in the message.',
    },
    NotSupported: {
      meaning: 'This version, mode or configuration cannot do what was requested.',
      remedy: 'Follow the message.',
    },
    AlreadyRunning: {
      meaning: 'Another controller manages the same file or directory.',
      remedy: 'Use that controller, or stop it first.',
    },
    EditFailed: {
      meaning: "The group's document could not be changed.",
      remedy: 'Fix the cause in the message, or edit it yourself.',
    },
    TaskFailed: {
      meaning:
        'The controller accepted the request, but stopped, timed out or failed before it had a result.',
      remedy: "Check the controller's log, then run the command again.",
    },
    Interrupted: {
      meaning: 'The command was interrupted.',
      remedy: 'Check `understudy status` before you repeat it.',
    },
    Unexpected: { meaning: 'An internal error.', remedy: 'Report it, with the stack trace.' },
    NoController: {
      meaning: 'No controller manages this file.',
      remedy: "Start `understudy run`, or use the running controller's `--file` or `--namespace`.",
    },
    NotBegun: {
      meaning: 'The controller did not respond to the request for a drill or rollout, which was withdrawn.',
      remedy: "Check the controller's log, clock and version, then run the command again.",
    },
    HeldBySpec: {
      meaning: '`release` cannot override `hold: true` in the spec.',
      remedy: 'Remove that field.',
    },
    DrainedBySpec: {
      meaning: '`undrain` cannot override `drain: true` in the spec.',
      remedy: 'Remove that field.',
    },
    FormerInUse: {
      meaning: 'Clients still use the previous password.',
      remedy: 'Update the listed clients, or add `--yes` to `rotate-password --finish`.',
    },
    NotConfirmed: {
      meaning: 'The drill was not confirmed.',
      remedy: 'Confirm at the prompt, or pass `--yes`.',
    },
    NodeAnswers: {
      meaning: '`confirm-off` was refused because the node still responds.',
      remedy: 'Power the node off first.',
    },
    AnswerUsed: {
      meaning: 'The same confirmation was used before, and no controller has cleared it.',
      remedy: 'Start the controller, then repeat the command.',
    },
  },
};
