/**
 * Script traces: the commands that a script called, as MONITOR lines. They are recorded only while there is a monitor,
 * and stay on the server that ran the script until the client's server fetches them (`monitor-feed.ts`).
 *
 * The server that runs a script does not know which client sent it. So traces are keyed by script and arguments, and
 * traces with the same key are fetched oldest first.
 */
import { EMPTY } from '../../../common/util/empty.ts';
import { totalLength } from '../../../common/util/slices.ts';
import { sha1 } from '../../../common/util/sha1.ts';
import { functionIn, shaIn } from '../scripting/script-args.ts';
import { SHOWN_BYTES_MAX } from '../info/monitor-line.ts';

/**
 * How long a trace is kept. It is never fetched if the client's machine has died, or did not know of the monitor yet.
 */
const KEPT_MS = 10_000;

/** How many of a script's arguments, and how much of each, go into the name of its trace. */
const ARGUMENTS_MAX = 256;
const ARGUMENT_BYTES_MAX = 256;

/** What a trace takes in memory besides its lines, roughly. */
const TRACE_BYTES = 256;

interface Trace {
  readonly name: string;
  readonly lines: readonly string[];
  readonly bytes: number;
  readonly untilMs: number;
}

/** The name of a script's trace. EVAL and the EVALSHA that a gateway sends in its place give the same name. */
export function traceNameOf(args: readonly Buffer[]): string {
  const script = functionIn(args) ?? shaIn(args) ?? sha1(args[1] ?? EMPTY);
  const argv = args
    .slice(2, ARGUMENTS_MAX)
    .map((arg) => `${arg.length} ${arg.toString('latin1', 0, ARGUMENT_BYTES_MAX)}`);
  return sha1(Buffer.from([script.toLowerCase(), ...argv].join(' '), 'latin1'));
}

export class ScriptTraces {
  /** All traces, and the traces by name, oldest first. */
  readonly #all = new Set<Trace>();
  readonly #byName = new Map<string, Set<Trace>>();
  #bytes = 0;

  /** Returns false if there is no room for the trace. */
  keep(name: string, lines: readonly string[], nowMs: number): boolean {
    this.#dropOld(nowMs);
    const trace = { name, lines, bytes: TRACE_BYTES + totalLength(lines), untilMs: nowMs + KEPT_MS };
    if (this.#bytes + trace.bytes > SHOWN_BYTES_MAX) return false;
    this.#all.add(trace);
    this.#byName.set(name, (this.#byName.get(name) ?? new Set()).add(trace));
    this.#bytes += trace.bytes;
    return true;
  }

  take(name: string): readonly string[] | undefined {
    const [trace] = this.#byName.get(name) ?? [];
    if (trace !== undefined) this.#drop(trace);
    return trace?.lines;
  }

  clear(): void {
    this.#dropOld(Infinity);
  }

  #dropOld(nowMs: number): void {
    for (const trace of this.#all) {
      if (trace.untilMs > nowMs) return;
      this.#drop(trace);
    }
  }

  #drop(trace: Trace): void {
    const alike = this.#byName.get(trace.name);
    alike?.delete(trace);
    if (alike?.size === 0) this.#byName.delete(trace.name);
    this.#all.delete(trace);
    this.#bytes -= trace.bytes;
  }
}
