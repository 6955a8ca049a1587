import type { Command } from 'commander';
import type { Frame } from '../program-frame.ts';
import type { DemoFlags } from './demo-command.ts';

export function addDemoCommand(program: Command, { terminal, ended }: Frame): void {
  program
    .command('demo')
    .description('demonstrate a switchover, a failover and a hung program on two temporary Redis servers')
    .option('--json', 'print one JSON document as the last line; progress goes to stderr')
    .option('--keep', 'leave the servers, bots and controller running afterwards')
    .option('--record <file>', 'record the live view as an asciinema cast')
    .action(async (flags: DemoFlags) => {
      const { demoCommand } = await import('./demo-command.ts');
      ended(await demoCommand(terminal, flags));
    });
}
