/**
 * CLIENT PAUSE: suspends all commands, or only writes, for a given time. A client that sends a paused command waits,
 * and so do all its later commands.
 *
 *     PAUSE 5000 WRITE ─► SET … ─► held back, socket not read ─► timeout or UNPAUSE ─► dispatched again
 */
import type { PauseState } from '../../../common/message/usage.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { Failure, OK, type Reply } from '../../../common/reply.ts';
import { checkCommand } from '../../commands/check.ts';
import { commandIn } from '../../resp/piazza/wrapped.ts';
import { integerOf } from '../../resp/parse/integer.ts';
import type { CommandSpec } from '../../commands/registry.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { hasNoWrites, type KnownScripts } from '../scripting/read-only.ts';
import { isScript } from '../scripting/script-args.ts';
import type { WaitQueue } from '../../resp/suspension/wait-queue.ts';
import { type PolledClient, PolledWaitQueue } from '../../resp/suspension/hang-up.ts';

interface ClientPauseDeps {
  /** A monotonic clock, in ms. */
  readonly now: () => number;
  /** Calls `then` once, after this many ms. */
  readonly after: (ms: number, then: () => void) => void;
}

interface Command {
  readonly spec: CommandSpec;
  readonly args: readonly Buffer[];
}

/** The longest pause, so that a typing error does not block clients for years. */
const PAUSE_MS_MAX = 24 * 3_600_000;

/** Commands that are not writes, but that Redis may propagate to its replicas. */
const MAY_REPLICATE: readonly string[] = ['publish', 'spublish', 'pfcount'];

export class ClientPause {
  /** Called when a pause begins or ends. */
  onChange: (isOn: boolean) => void = () => undefined;
  readonly #deps: ClientPauseDeps;
  readonly #scripts: KnownScripts;
  readonly #queue: PolledWaitQueue;
  #until = 0;
  #isForAll = false;
  /** Whether a pause may be in force of which this server has yet to hear. */
  #isUnknown = false;

  constructor(deps: ClientPauseDeps, scripts: KnownScripts) {
    this.#deps = deps;
    this.#scripts = scripts;
    this.#queue = new PolledWaitQueue(deps);
  }

  get isOn(): boolean {
    return this.#until > 0 || this.#isUnknown;
  }

  get state(): PauseState {
    const leftMs = this.isOn ? Math.max(0, Math.ceil(this.#until - this.#deps.now())) : 0;
    return { leftMs, isForAll: this.#isForAll };
  }

  /** A separate pause on the same clock, which is not in force yet. */
  another(): ClientPause {
    return new ClientPause(this.#deps, this.#scripts);
  }

  /** Replaces the local pause state with that of another server. */
  adopt({ leftMs, isForAll }: PauseState): void {
    this.unpause();
    if (leftMs > 0) this.#extend(leftMs, isForAll);
  }

  /** Holds writes back until the returned function is called, while a starting server meets the others. */
  awaitOthers(): () => void {
    this.#isUnknown = true;
    return () => {
      this.#isUnknown = false;
      this.onChange(this.isOn);
      this.#queue.wakeAll();
    };
  }

  /** The clients that are held back. */
  get waiting(): Pick<WaitQueue, 'size' | 'has'> {
    return this.#queue.waiting;
  }

  /** Whether this command has to wait. If so, its client is held back. `queued`: the client's transaction. */
  holds(
    client: PolledClient,
    spec: CommandSpec,
    args: readonly Buffer[],
    queued: readonly Command[],
  ): boolean {
    if (!this.isOn) return false;
    const commands = spec.name === 'exec' ? queued : [{ spec, args }];
    const mustWait = this.#isForAll ? !leadsToUnpause(spec, args) : this.concerns(commands);
    if (!mustWait) return false;
    this.#queue.add(client);
    return true;
  }

  /** Whether a transaction of these commands may not run now. */
  concerns(queued: readonly Command[]): boolean {
    return this.isOn && (this.#isForAll || queued.some((one) => this.#mayChange(one)));
  }

  /** Like `holds`, for the command inside `PIAZZA ONCE` or a similar wrapper. */
  holdsCarried(client: PolledClient, args: readonly Buffer[]): boolean {
    if (!this.isOn) return false;
    const carried = commandIn(args);
    const checked = checkCommand(carried);
    return !(checked instanceof Failure) && this.holds(client, checked.spec, carried, []);
  }

  /**
   * Whether other clients may see the command's effect. Decoding a queued command's arguments is costly, so that is
   * done only for scripts.
   */
  #mayChange(command: Command): boolean {
    const { kind, flags, name } = command.spec;
    if (kind === 'write') return !(isScript(command.spec) && hasNoWrites(command.args, this.#scripts));
    return flags.includes('write') || MAY_REPLICATE.includes(name);
  }

  /** `CLIENT PAUSE ms [WRITE | ALL]`. If there are two pauses, the longer time and the stricter mode apply. */
  pause([, , time = EMPTY, mode]: readonly Buffer[]): Reply {
    const ms = integerOf(time);
    if (ms === undefined) return badTime;
    if (ms < 0) return negativeTime;
    const isForAll = mode === undefined || isKeyword(mode, 'all');
    if (!isForAll && !isKeyword(mode, 'write')) return badMode;
    this.#extend(Number(ms), isForAll);
    return OK;
  }

  #extend(ms: number, isForAll: boolean): void {
    this.#isForAll ||= isForAll;
    this.#until = Math.max(this.#until, this.#deps.now() + Math.min(ms, PAUSE_MS_MAX));
    this.onChange(true);
    this.#endInTime();
  }

  /** Checks the time again when the timer fires: it may fire slightly early, and the pause may have been extended. */
  #endInTime(): void {
    const leftMs = this.#until - this.#deps.now();
    if (leftMs > 0) this.#deps.after(Math.ceil(leftMs), () => this.#endInTime());
    else if (this.#until > 0) this.unpause();
  }

  unpause(): Reply {
    this.#until = 0;
    this.#isForAll = false;
    this.onChange(false);
    this.#queue.wakeAll();
    return OK;
  }
}

/** CLIENT UNPAUSE and logins are never paused. (Redis does pause them, so there a full pause cannot be ended early.) */
const leadsToUnpause = ({ name }: CommandSpec, [, arg = EMPTY]: readonly Buffer[]): boolean =>
  name === 'auth' || name === 'hello' || (name === 'client' && isKeyword(arg, 'unpause'));

const badTime = new Failure('ERR timeout is not an integer or out of range');
const negativeTime = new Failure('ERR timeout is negative');
const badMode = new Failure('ERR CLIENT PAUSE mode must be WRITE or ALL');
