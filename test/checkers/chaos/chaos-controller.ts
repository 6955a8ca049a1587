import { mkdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { ControllerProcess } from '../../support/controller/controller-process.ts';
import type { ChaosStage } from './chaos-stage.ts';

/** The succession of controller processes in one run, which faults kill and start again. */
export class ChaosController {
  /** Absent while the controller is down. */
  process: ControllerProcess | undefined;
  /** The exit code or signal of each process that exited by itself. */
  readonly deaths: string[] = [];
  /** Listening sockets that each process inherits, as from systemd. */
  sockets: readonly { readonly fd: number }[] = [];
  readonly #stage: ChaosStage;
  readonly #isTwin: boolean;
  readonly #env: NodeJS.ProcessEnv;

  constructor(stage: ChaosStage, { isTwin = false, env = {} } = {}) {
    this.#stage = stage;
    this.#isTwin = isTwin;
    this.#env = env;
  }

  start(): void {
    if (this.process !== undefined) return;
    const stage = this.#stage;
    const { file, prefix } = this.#isTwin ? secondName(stage) : { file: stage.groupFile, prefix: [] };
    const fds = this.sockets.map(({ fd }) => fd);
    const inherit =
      fds.length === 0 ? [] : ['sh', '-c', `LISTEN_PID=$$ LISTEN_FDS=${fds.length} exec "$@"`, 'sh'];
    const started = new ControllerProcess(stage.runArguments(file), {
      wrap: (argv) => stage.enter([...prefix, ...inherit, ...argv]),
      env: this.#env,
      logFile: join(stage.folder, 'controller.log'),
      // A group of its own: Ctrl-C in the terminal is for the chaos, which then ends things in order.
      spawn: { detached: true, stdio: ['ignore', 'pipe', 'pipe', ...fds] },
    });
    this.process = started;
    void started.ended.then(({ code, signal }) => {
      if (this.process !== started) return;
      this.process = undefined;
      this.deaths.push(`${code ?? signal}`);
    });
  }

  /** Resolves when it is gone. */
  async kill(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    const killed = this.process;
    this.process = undefined;
    killed?.signal(signal);
    await killed?.ended;
  }
}

/**
 * A controller refuses a group that another one on its machine works on. So a twin sees the folder under a second name,
 * as another machine would.
 */
function secondName({ folder, groupFile }: ChaosStage): { file: string; prefix: string[] } {
  const beside = join(folder, 'beside');
  mkdirSync(beside, { recursive: true });
  const mount = 'mount --bind "$1" "$2" && shift 2 && exec "$@"';
  const own = process.getuid?.() === 0 ? [] : ['--user', '--map-root-user'];
  const prefix = ['unshare', ...own, '--mount', 'sh', '-c', mount, 'sh', folder, beside];
  return { file: join(beside, basename(groupFile)), prefix };
}
