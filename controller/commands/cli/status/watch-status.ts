import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { GroupAccess, GroupChoice } from '../../../ports/group-access.ts';
import { terminalOutput } from '../../../ports/terminal-text.ts';
import type { Detail } from '../../../serve/render/status-text.ts';
import { openGroup } from '../../access/open-group.ts';
import { Prober, reliableProbe } from '../../operations/probe.ts';
import { ExitCode } from '../exit-code.ts';
import type { Terminal } from '../terminal.ts';
import { probeReport, recordReport } from './status-command.ts';

const refreshMs = 1_000;
// ECMA-48 and xterm: alternate screen, no cursor, no wrapping; home, clear to the end of the line, clear below.
const screen = {
  open: '\u001b[?1049h\u001b[?25l\u001b[?7l',
  home: '\u001b[H',
  clearLine: '\u001b[K',
  clearBelow: '\u001b[J',
  close: '\u001b[?7h\u001b[?25h\u001b[?1049l',
};

/** Refreshes the status every second until q or Ctrl-C. The exit code is that of the last refresh. */
export async function watchStatus(terminal: Terminal, choice: GroupChoice & Detail): Promise<ExitCode> {
  const quit = new AbortController();
  const stopListening = terminal.isInteractive ? listenForQuit(quit) : () => undefined;
  if (terminal.isInteractive) terminal.raw('stdout', screen.open);
  let lastPage: { text: string; code: ExitCode } = { text: '', code: ExitCode.failed };
  const source = new StatusSource();
  try {
    while (!quit.signal.aborted && !terminal.isClosed) {
      lastPage = await source.page(terminal, choice);
      lastPage.text = terminal.masker.mask(lastPage.text);
      if (terminal.isInteractive) terminal.raw('stdout', frame(lastPage.text, terminal.rows));
      else terminal.out(`${lastPage.text}\n`);
      await delay(refreshMs, undefined, { signal: quit.signal }).catch(() => undefined);
    }
  } finally {
    source.close();
    stopListening();
    if (terminal.isInteractive)
      terminal.raw('stdout', `${screen.close}${terminalOutput(lastPage.text, true)}`);
  }
  return lastPage.code;
}

/** Overwrites the previous frame line by line, to avoid flicker. Lines beyond the terminal's height are dropped. */
function frame(text: string, rows: number): string {
  const lines = terminalOutput(text, true).trimEnd().split('\n').slice(0, rows);
  return `${screen.home}${lines.map((line) => `${line}${screen.clearLine}`).join('\r\n')}${screen.clearBelow}`;
}

/** Keeps the connections between probes, and opens new ones when the group has changed. */
class StatusSource {
  #access: GroupAccess | undefined;
  #prober: Prober | undefined;

  async page(terminal: Terminal, choice: GroupChoice & Detail): Promise<{ text: string; code: ExitCode }> {
    try {
      const current = await this.#access?.read().catch(() => undefined);
      if (!isDeepStrictEqual(current, this.#access?.group)) this.close();
      this.#access ??= await openGroup(choice);
      this.#prober ??= await Prober.connect(this.#access);
      const prober = this.#prober;
      return probeReport(await reliableProbe(this.#access, () => prober.probe()), terminal, choice);
    } catch (error) {
      const report = await recordReport(choice, this.#access, error, terminal);
      return { ...report, text: `${report.text}${report.error?.message}\n` };
    }
  }

  close(): void {
    this.#prober?.close();
    this.#access?.close();
    this.#prober = undefined;
    this.#access = undefined;
  }
}

function listenForQuit(quit: AbortController): () => void {
  const { stdin } = process;
  const end = () => quit.abort();
  const onKey = (key: Buffer) => {
    // In raw mode Ctrl-C comes as a character, and so does Ctrl-D.
    if (['q', 'Q', '\u0003', '\u0004'].includes(key.toString('latin1'))) end();
  };
  stdin.setRawMode(true);
  stdin.on('data', onKey).resume();
  process.once('SIGINT', end).once('SIGTERM', end);
  return () => {
    stdin.off('data', onKey).setRawMode(false).pause();
    process.off('SIGINT', end).off('SIGTERM', end);
  };
}
