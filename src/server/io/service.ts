/** Integration with service managers: writes the `pidfile` and, with `supervised`, signals readiness and shutdown. */
import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';

import type { Log } from '../../common/io/log.ts';
import { type Call, type Koffi, native } from '../../common/io/native.ts';
import { hasRestarted } from '../../common/io/restart.ts';
import { codeOf, messageOf } from '../../common/util/thrown.ts';
import type { RedisSettings } from '../config/redis-settings.ts';

/** Redis' default for a daemon without `pidfile`. */
const DAEMON_PID_FILE = '/var/run/redis.pid';

const NOTIFY_MS_MAX = 2_000;

type Manager = 'systemd' | 'upstart';

const VARIABLES: Readonly<Record<Manager, string>> = { upstart: 'UPSTART_JOB', systemd: 'NOTIFY_SOCKET' };

/** The service manager that `supervised` asks for, if it has started this process. */
function managerOf({ supervised }: RedisSettings): Manager | undefined {
  const managers: readonly Manager[] = ['upstart', 'systemd'];
  return managers.find(
    (one) => [one, 'auto'].includes(supervised) && process.env[VARIABLES[one]] !== undefined,
  );
}

/** As in Redis, a process that is supervised stays in the foreground. */
export const isDaemonWanted = (redis: RedisSettings): boolean =>
  redis.daemonize === 'yes' && managerOf(redis) === undefined;

export class Service {
  readonly #redis: RedisSettings;
  readonly #log: Log;
  readonly #manager: Manager | undefined;

  constructor(redis: RedisSettings, log: Log) {
    this.#redis = redis;
    this.#log = log;
    this.#manager = managerOf(redis);
    const { supervised } = redis;
    if (this.#manager === undefined && (supervised === 'systemd' || supervised === 'upstart'))
      log.warn(`supervised ${supervised} has no effect, since ${VARIABLES[supervised]} is not set`);
  }

  /**
   * Writes the pidfile. This process now holds the directory and ports, so an existing file belongs to no running
   * server.
   */
  started(): void {
    const file = this.#redis.pidfile || (isDaemonWanted(this.#redis) ? DAEMON_PID_FILE : undefined);
    if (file === undefined) return;
    const text = `${process.pid}\n`;
    if (!this.#attempt(`write the pidfile ${file}`, () => writeFileSync(file, text))) return;
    // Prepended, because an exit handler that was registered earlier terminates the process at once.
    process.prependListener('exit', () =>
      this.#attempt(`remove the pidfile ${file}`, () => removeIf(file, text)),
    );
  }

  ready(): void {
    // Upstart resumes a stopped process only once, so not after a restart.
    if (this.#manager === 'upstart' && !hasRestarted()) process.kill(process.pid, 'SIGSTOP');
    this.#notify('READY=1');
  }

  stopping(): void {
    this.#notify('STOPPING=1');
  }

  #notify(state: string): void {
    if (this.#manager !== 'systemd') return;
    this.#attempt(`tell systemd ${state}`, () => {
      const koffi = native();
      // `systemd-notify` is another process, so the unit needs NotifyAccess=all.
      if (koffi === undefined) execFileSync('systemd-notify', [state], { timeout: NOTIFY_MS_MAX });
      else sendDatagram(koffi, process.env[VARIABLES.systemd] ?? '', state);
    });
  }

  /** Runs an action and logs any failure. As in Redis, the server keeps running. */
  #attempt(what: string, action: () => void): boolean {
    try {
      action();
      return true;
    } catch (error) {
      this.#log.warn(`cannot ${what}: ${messageOf(error)}`);
      return false;
    }
  }
}

function removeIf(file: string, text: string): void {
  try {
    if (readFileSync(file, 'utf8') === text) rmSync(file);
  } catch (error) {
    if (codeOf(error) !== 'ENOENT') throw error;
  }
}

const AF_UNIX = 1;
const SOCK_DGRAM = 2;
const MSG_DONTWAIT = 0x40;

/**
 * Sends a datagram to a Unix socket by native calls, since Node cannot. A path that begins with `@` is in the abstract
 * namespace (sd_notify(3)).
 */
function sendDatagram(koffi: Koffi, path: string, text: string): void {
  const library = koffi.load('');
  const find = (definition: string): Call => library.func(definition) as Call; // Typed by the C declaration.
  const sendTo = find('long sendto(int, void *, size_t, int, void *, uint32_t)');
  const address = Buffer.concat([
    Buffer.from(Uint16Array.of(AF_UNIX).buffer),
    Buffer.from(path.replace(/^@/, '\0')),
  ]);
  const bytes = Buffer.from(text);
  const file = find('int socket(int, int, int)')(AF_UNIX, SOCK_DGRAM, 0);
  const sent = file < 0 ? file : sendTo(file, bytes, bytes.length, MSG_DONTWAIT, address, address.length);
  const errno = koffi.errno();
  if (file >= 0) find('int close(int)')(file);
  if (sent < 0) throw new Error(`${path}: system error ${errno}`);
}
