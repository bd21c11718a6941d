/** Counts and times the conductor's rounds for operators, and finds what holds them up. No rule depends on it. */
import type { SlaveId } from '../../../common/ids.ts';
import { AWAITED_MAX, type RoundTime, type RoundUsage } from '../../../common/message/round-usage.ts';
import { rounded, type Span } from '../../../common/message/trace.ts';
import { quoted } from '../../../common/text/quoted.ts';
import { causeOf, SLOW_ROUND_MINUTES } from '../../../common/text/round-time.ts';
import { type Instant, LONG_AGO } from '../../../common/time.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { sha1 } from '../../../common/util/sha1.ts';
import type { Part } from '../../../redis/commands/part.ts';
import { functionIn, isScript, shaIn } from '../../../redis/frontend/scripting/script-args.ts';

/** A round of this length is remembered. */
const SLOW_MS = 200;

/** A shorter command or wait is blamed for nothing. */
const BLAMED_MS = 10;

/** A round that begins this soon after another one has probably waited for it. */
const FOLLOWING_MS = 50;

const NAME_BYTES_MAX = 32;
const TEXT_LENGTH_MAX = 256;
const SHA_LENGTH = 40;

/** Something that a round spends time on. */
interface Activity<Subject> {
  readonly subject: Subject;
  readonly since: Instant;
}

interface Timed<Subject> extends Activity<Subject> {
  readonly ms: number;
}

/** Finds the longest in a series of activities. */
class Longest<Subject> {
  #current: Activity<Subject> | undefined;
  #endedMs = 0;
  #longest: Timed<Subject> | undefined;

  /** Ends the current activity, and begins one with `subject`, if that is given. */
  turnTo(subject: Subject | undefined, now: Instant): void {
    this.#longest = this.at(now);
    this.#endedMs = this.totalMsAt(now);
    this.#current = subject === undefined ? undefined : { subject, since: now };
  }

  /** The sum of the activities that are long enough to be blamed. */
  totalMsAt(now: Instant): number {
    const ms = now - (this.#current?.since ?? now);
    return this.#endedMs + (ms >= BLAMED_MS ? ms : 0);
  }

  at(now: Instant): Timed<Subject> | undefined {
    const ms = now - (this.#current?.since ?? now);
    const isLonger = ms >= BLAMED_MS && ms > (this.#longest?.ms ?? 0);
    return isLonger && this.#current !== undefined ? { ms, ...this.#current } : this.#longest;
  }
}

/** A wait for slaves: those that are known to be missing still, and when each other one was last awaited. */
interface Wait {
  readonly missing?: ReadonlyMap<unknown, SlaveId>;
  readonly awaitedUntil: ReadonlyMap<SlaveId, Instant>;
}

interface Running {
  readonly since: Instant;
  readonly commands: Longest<Part>;
  readonly waits: Longest<Wait>;
  abandoned: number;
}

interface Past {
  readonly time: RoundTime;
  readonly endedAt: Instant;
}

const NEVER_SLOW = { time: undefined, endedAt: LONG_AGO };

export class RoundMeter {
  readonly #clock: { now(): Instant };
  readonly #counts = { completed: 0, jobs: 0, abandoned: 0 };
  #running: Running | undefined;
  #slowest: Past | typeof NEVER_SLOW = NEVER_SLOW;
  #lastSlow: Past | typeof NEVER_SLOW = NEVER_SLOW;

  constructor(clock: { now(): Instant }) {
    this.#clock = clock;
  }

  get usage(): RoundUsage {
    const now = this.#clock.now();
    const running = this.#running && timeOf(this.#running, now);
    return { running, slowest: this.#slowestAt(now), ...this.#counts };
  }

  #slowestAt(now: Instant): RoundTime | undefined {
    return now - this.#slowest.endedAt < SLOW_ROUND_MINUTES * 60_000 ? this.#slowest.time : undefined;
  }

  begin(): void {
    this.#running = { since: this.#clock.now(), commands: new Longest(), waits: new Longest(), abandoned: 0 };
  }

  /** Notes the command that runs from now on, if any. */
  noteCommand(command: Part | undefined): void {
    this.#running?.commands.turnTo(command, this.#clock.now());
  }

  /** Notes the slaves that the round waits for from now on, if any. */
  noteWait(wait: Wait | undefined): void {
    this.#running?.waits.turnTo(wait, this.#clock.now());
  }

  noteAbandoned(): void {
    this.noteCommand(undefined);
    this.#counts.abandoned += 1;
    if (this.#running !== undefined) this.#running.abandoned += 1;
  }

  noteCompleted(jobs: number): void {
    this.#counts.completed += Number(jobs > 0);
    this.#counts.jobs += jobs;
  }

  end(): void {
    const running = this.#running;
    const now = this.#clock.now();
    this.#running = undefined;
    if (running === undefined || now - running.since < SLOW_MS) return;
    const time = timeOf(running, now);
    this.#lastSlow = { time, endedAt: now };
    if (time.ms >= (this.#slowestAt(now)?.ms ?? 0)) this.#slowest = this.#lastSlow;
  }

  /** The running round so far, for a trace. */
  get span(): Pick<Span, 'tookMs' | 'marks'> {
    const running = this.#running;
    if (running === undefined) return { tookMs: 0, marks: [] };
    const now = this.#clock.now();
    const tookMs = rounded(now - running.since);
    const before = running.since - this.#lastSlow.endedAt < FOLLOWING_MS ? this.#lastSlow.time : undefined;
    const cause = causeOf(timeOf(running, now));
    const marks = [
      before && { what: `followed a round of ${before.ms} ms${heldUpBy(causeOf(before))}`, ms: 0 },
      running.abandoned > 0 ? { what: `needed ${running.abandoned + 1} tries`, ms: tookMs } : undefined,
      { what: `ran all jobs${heldUpBy(cause)}`, ms: tookMs },
    ];
    return { tookMs, marks: marks.flatMap((one) => (one === undefined ? [] : shortened(one))) };
  }
}

const heldUpBy = (cause: string | undefined): string => (cause === undefined ? '' : `, held up by ${cause}`);

const shortened = ({ what, ms }: Span['marks'][number]): Span['marks'][number] => ({
  what: what.slice(0, TEXT_LENGTH_MAX),
  ms,
});

/** Slaves are blamed before a script, whose time includes its waits. One slave may cause several waits in a row. */
function timeOf({ since, commands, waits }: Running, now: Instant): RoundTime {
  const ms = Math.floor(now - since);
  const command = commands.at(now);
  const wait = waits.at(now);
  const slaves = wait === undefined ? [] : slavesOf(wait);
  if (slaves.length > 0 && 2 * waits.totalMsAt(now) >= ms) return { ms, slaves };
  return command !== undefined && 2 * command.ms >= ms ? { ms, command: nameOf(command.subject) } : { ms };
}

/** The slaves that were awaited for half of the wait. An owner is late also if it waits for its follower. */
function slavesOf({ subject: { missing, awaitedUntil }, since, ms }: Timed<Wait>): readonly SlaveId[] {
  const late = [...awaitedUntil].flatMap(([slave, until]) => (2 * (until - since) >= ms ? slave : []));
  return [...new Set([...(missing?.values() ?? []), ...late])].slice(0, AWAITED_MAX);
}

function nameOf({ spec, args }: Part): string {
  if (!isScript(spec)) return spec.name.toUpperCase();
  const [, first = EMPTY] = args;
  if (functionIn(args) !== undefined) return `function ${quoted(first.subarray(0, NAME_BYTES_MAX))}`;
  return `script ${(shaIn(args) ?? sha1(first)).slice(0, SHA_LENGTH)}`;
}
