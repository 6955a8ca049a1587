import type { Command } from 'commander';
import { seconds } from './program-frame.ts';

export const withGitFlags = (command: Command): Command =>
  command
    .option('--git <url>', 'take the groups from this Git repository, and keep following it')
    .option(
      '--git-branch <name>',
      "the branch to follow (default: the repository's default branch at the first fetch)",
    )
    .option('--git-path <path>', 'the folder or file with the groups (default: the top level)')
    .option('--git-interval <seconds>', 'time between fetches (default: 60)', seconds)
    .option('--git-ssh-key-from <file>', 'file with the private deploy key')
    .option('--git-known-hosts-from <file>', "file with the Git server's host key, as in known_hosts")
    .option('--git-token-from <file>', 'file with the token for HTTPS')
    .option('--git-ca-from <file>', "PEM file with the CA of the Git server's certificate")
    .option(
      '--git-signers-from <file>',
      'accept only commits signed by one of the SSH or OpenPGP public keys in this file',
    );
