import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { RequestOptions } from 'node:https';
import { text } from 'node:stream/consumers';
import { finished } from 'node:stream/promises';
import { isatty } from 'node:tty';
import { z } from 'zod';
import { attempt, codeOf } from '../../../ports/error-code.ts';
import { terminalText } from '../../../ports/terminal-text.ts';
import { Deadline } from '../../time/deadline.ts';
import { ApiFault } from './api-fault.ts';

/** A user's `exec` in a kubeconfig: https://kubernetes.io/docs/reference/config-api/kubeconfig.v1/#ExecConfig */
export const pluginSchema = z.object({
  apiVersion: z.string().nullish(),
  command: z.string().default(''),
  args: z.array(z.string()).nullish(),
  env: z.array(z.object({ name: z.string(), value: z.string().nullish() })).nullish(),
  installHint: z.string().nullish(),
  interactiveMode: z.string().nullish(),
  provideClusterInfo: z.boolean().nullish(),
});

export interface PluginSettings extends z.output<typeof pluginSchema> {
  /** What the plugin is told about the cluster. */
  readonly cluster: object | undefined;
}

const credentialSchema = z
  .object({
    token: z.string().nullish(),
    clientCertificateData: z.string().nullish(),
    clientKeyData: z.string().nullish(),
    expirationTimestamp: z.string().nullish(),
  })
  .refine(({ token, clientCertificateData }) => Boolean(token || clientCertificateData));

type Credential = z.output<typeof credentialSchema>;

/** All requests share one run of the plugin. Where no person can interrupt a run that hangs, it is killed. */
const unattendedLimitMs = 60_000;
/** How long (ms) to wait for the rest of stderr. A browser that the plugin has started may keep it open. */
const lastOutputMs = 200;
const maxQuoteLength = 1_000;

/**
 * Gets credentials from a program, as an authenticator for the library. The library's own hides the program's
 * prompts, gives it no terminal, and starts it once for each waiting request.
 */
export class LoginPlugin {
  readonly #settings: PluginSettings;
  readonly #show: ((text: string) => void) | undefined;
  #credential: Credential | undefined;
  #running: Promise<Credential> | undefined;

  /** `show` gets the plugin's stderr as it arrives. Absent: no person is there. */
  constructor(settings: PluginSettings, show: ((text: string) => void) | undefined) {
    this.#settings = settings;
    this.#show = show;
  }

  isAuthProvider(): boolean {
    return true;
  }

  /** Rejects with ApiFault. */
  async applyAuthentication(
    _user: unknown,
    options: Pick<RequestOptions, 'headers' | 'cert' | 'key'>,
  ): Promise<void> {
    const { token, clientCertificateData: cert, clientKeyData: key } = await this.#validCredential();
    if (token) options.headers = { ...options.headers, Authorization: `Bearer ${token}` };
    if (cert && key) Object.assign(options, { cert, key });
  }

  async #validCredential(): Promise<Credential> {
    if (this.#credential !== undefined && !isExpired(this.#credential)) return this.#credential;
    this.#running ??= this.#run().finally(() => {
      this.#running = undefined;
    });
    this.#credential = await this.#running;
    return this.#credential;
  }

  async #run(): Promise<Credential> {
    const { command, installHint } = this.#settings;
    const fault = (fact: string): ApiFault =>
      new ApiFault('Unavailable', `The request was not sent, because the login plugin ${command} ${fact}`);
    const { failure, stdout, stderr } = await this.#execute().catch((cause: unknown) => {
      const hint = installHint ? `. The kubeconfig says: ${quote(installHint)}` : '';
      throw fault(`could not be started (${codeOf(cause)})${hint}`);
    });
    const said = stderr.trim() === '' ? '' : `. It said: ${quote(stderr)}`;
    if (failure !== undefined) throw fault(`${failure}${said}`);
    // Stdout is never quoted, since it may hold a token.
    const credential = attempt(() => credentialSchema.parse(JSON.parse(stdout).status));
    if (credential === undefined) throw fault(`printed no token or client certificate${said}`);
    return credential;
  }

  /** Rejects if the plugin cannot be started. */
  async #execute(): Promise<{ failure: string | undefined; stdout: string; stderr: string }> {
    const { apiVersion, command, args, env, interactiveMode, cluster } = this.#settings;
    const interactive = this.#show !== undefined && interactiveMode !== 'Never' && isatty(0);
    const info = { apiVersion, kind: 'ExecCredential', spec: { interactive, cluster } };
    const child = spawn(command, args ?? [], {
      env: {
        ...process.env,
        ...Object.fromEntries((env ?? []).map(({ name, value }) => [name, value ?? ''])),
        KUBERNETES_EXEC_INFO: JSON.stringify(info),
      },
      stdio: [interactive ? 'inherit' : 'ignore', 'pipe', 'pipe'],
    });
    let stderr = '';
    child.stderr.setEncoding('utf8').on('data', (chunk: string) => {
      stderr = (stderr + chunk).slice(-maxQuoteLength);
      this.#show?.(chunk);
    });
    try {
      const exit = Promise.all([once(child, 'exit'), text(child.stdout)]);
      const result = await (this.#show ? exit : new Deadline(unattendedLimitMs).race(exit, undefined));
      if (result === undefined)
        return { failure: `timed out after ${unattendedLimitMs / 1000} s`, stdout: '', stderr };
      const [[code, signal], stdout] = result;
      await new Deadline(lastOutputMs).race(finished(child.stderr), undefined);
      return { failure: code === 0 ? undefined : `exited with ${code ?? signal}`, stdout, stderr };
    } finally {
      child.kill('SIGKILL');
      child.stdout.destroy();
      child.stderr.destroy();
    }
  }
}

const isExpired = ({ expirationTimestamp: expiry }: Credential): boolean =>
  typeof expiry === 'string' && Date.parse(expiry) <= Date.now();

const quote = (output: string): string => `"${terminalText(output.trim().replace(/\s+/g, ' '))}"`;
