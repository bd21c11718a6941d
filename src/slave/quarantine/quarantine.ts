/**
 * The work that a slave will not run, because a server has died of it (protocol, B4 and B6).
 *
 *     another slave is suspected of dying of a command ─► its link closes ─┐
 *     the coordination server names a fatal command ───────────────────────┼─► the command is refused for a term
 *     this slave has died of a command ────────────────────────────────────┘
 *     this slave has died of indexing a document ─► its indexes are unloaded, until the key is deleted
 *
 * The heartbeat thread names only work that runs for a while. So a slave that keeps crashing also *traces*: it notes
 * each piece of work in a file before it runs it, until it has stayed up for some minutes.
 */
import type { Key, SlaveId } from '../../common/ids.ts';
import type { Suspect } from '../../common/message/control.ts';
import { after, type Instant, LONG_AGO } from '../../common/time.ts';
import { afterCrash, type Crash, type CrashRecord, isDocument, NO_WORK, type Work } from './crash-record.ts';

/** Where a slave leaves what must survive its process. */
export interface CrashNotes {
  /** Shows the heartbeat thread which document is being indexed. It costs no system call. */
  show(document: Key | undefined): void;
  /** Writes down which work begins now, before it returns. */
  trace(work: Work): void;
  keep(record: CrashRecord): void;
}

interface Clocks {
  readonly now: Instant;
  readonly wall: number;
}

/**
 * A command's first term is longer than gateways and client libraries retry it, and short, since the command may be
 * innocent. Each further death multiplies it. A term is forgotten when the longest one has passed since its end.
 */
const TERM = { firstMs: 60_000, factor: 10, msMax: 86_400_000 };

/** Beyond this many commands or documents, the oldest is forgotten. */
export const QUARANTINED_MAX = 1_000;

/** The coordination server repeats a suspicion with each heartbeat, so an older one is from a leader that has gone. */
const SUSPICION_MS = 10_000;

/** A slave that stays up for this long, and has built its indexes, is not in a crash loop. */
const STABLE_MS = 300_000;

const LOOP_FROM_CRASHES = 2;

export class Quarantine {
  /** False while there is nothing to refuse, trace or review, which is all that a command then has to ask. */
  isActive = false;
  readonly documents = new Set<Key>();
  /** The slaves to which this process has ever had a link. A link that was never open says nothing about a death. */
  readonly linkedOnce = new Set<SlaveId>();
  /** The end of each log at the start. Until that is committed, a missing document may yet appear. */
  readonly recoveredSeqs = new Map<number, number>();
  /** Whether the files of a Redis are being loaded. A load that begins again deletes all keys, and brings them back. */
  isLoading = false;
  readonly #clocks: Clocks;
  readonly #terms = new Map<number, { readonly ms: number; readonly until: Instant }>();
  #notes: CrashNotes | undefined;
  /** The command that this slave's last process has died of, until the coordination server is told. */
  #untold: { readonly command: number; readonly until: Instant } | undefined;
  #crashes = 0;
  #suspect: CrashRecord['suspect'];
  #stableAt: Instant = LONG_AGO;
  #elsewhere: { readonly suspects: readonly Suspect[]; readonly until: Instant } | undefined;
  #command: number = NO_WORK;
  #isIndexing = false;

  /** `clocks` always has the time of the current step. */
  constructor(clocks: Clocks) {
    this.#clocks = clocks;
  }

  get isInCrashLoop(): boolean {
    return this.#crashes >= LOOP_FROM_CRASHES;
  }

  get isTracing(): boolean {
    return this.isInCrashLoop || this.#suspect !== undefined;
  }

  /** Takes over from the last process. `crash` is given unless it stopped cleanly. Returns the work that it died of. */
  restore(notes: CrashNotes, kept: CrashRecord, crash?: Crash): Work {
    const { now, wall } = this.#clocks;
    const { record, fatal = NO_WORK } =
      crash === undefined
        ? { record: { ...kept, crashes: 0, suspect: undefined } }
        : afterCrash(kept, crash.evidence);
    this.#crashes = record.crashes;
    this.#suspect = record.suspect;
    this.#stableAt = after(now, STABLE_MS);
    for (const { command, ms, until } of record.terms)
      this.#terms.set(command, { ms, until: after(now, Math.min(ms, until - wall)) });
    for (const key of [...record.documents, fatal].filter(isDocument).slice(-QUARANTINED_MAX))
      this.documents.add(key);
    if (!isDocument(fatal) && fatal !== NO_WORK) {
      this.refuse(fatal);
      this.#untold = { command: fatal, until: after(now, (crash?.at ?? wall) + TERM.firstMs - wall) };
    }
    this.#notes = notes;
    this.#keep();
    return fatal;
  }

  /**
   * The command that the last process has died of, once. It is kept back when the other slaves' term for that death may
   * have ended, since they would count the report as a further death.
   */
  takeUntold(): number | undefined {
    const untold = this.#untold;
    this.#untold = undefined;
    return untold !== undefined && this.#clocks.now < untold.until ? untold.command : undefined;
  }

  /** Begins a term, unless one is running: several sources report the same death. */
  refuse(command: number): void {
    const { now } = this.#clocks;
    this.#forgetOldTerms();
    const last = this.#terms.get(command);
    if (last !== undefined && now < last.until) return;
    const ms = last === undefined ? TERM.firstMs : Math.min(TERM.factor * last.ms, TERM.msMax);
    this.#terms.delete(command);
    this.#terms.set(command, { ms, until: after(now, ms) });
    const [oldest = command] = this.#terms.keys();
    if (this.#terms.size > QUARANTINED_MAX) this.#terms.delete(oldest);
    this.#keep();
  }

  /** The length of the command's running term, if it has one. */
  termMsOf(command: number): number | undefined {
    const term = this.#terms.get(command);
    return term !== undefined && this.#clocks.now < term.until ? term.ms : undefined;
  }

  release(document: Key): void {
    this.documents.delete(document);
    this.#keep();
  }

  /** Replaces what is known of the commands that other slaves may be about to die of. */
  hear(suspects: readonly Suspect[]): void {
    this.#elsewhere =
      suspects.length === 0 ? undefined : { suspects, until: after(this.#clocks.now, SUSPICION_MS) };
    this.isActive = this.#hasAnything;
  }

  /** Refuses the suspects of slaves that have gone, and forgets what is old. Call it before any command of a step. */
  review(isLinked: (slave: SlaveId) => boolean, isBuilding: boolean): void {
    const { now } = this.#clocks;
    if (this.#elsewhere !== undefined && now >= this.#elsewhere.until) this.hear([]);
    for (const { slave, command } of this.#elsewhere?.suspects ?? [])
      if (!isLinked(slave) && this.linkedOnce.has(slave)) this.refuse(command);
    if (now < this.#stableAt || isBuilding) return;
    this.#stableAt = after(now, STABLE_MS);
    const { size } = this.#terms;
    this.#forgetOldTerms();
    if (this.#crashes === 0 && size === this.#terms.size) return;
    this.#crashes = 0;
    this.#suspect = undefined;
    this.#keep();
  }

  beginCommand(command: number): void {
    this.#command = command;
    if (this.isTracing) this.#notes?.trace(command);
  }

  endCommand(): void {
    if (this.isTracing) this.#notes?.trace(NO_WORK);
    this.#acquit(this.#command);
    this.#command = NO_WORK;
  }

  beginDocument(key: Key): void {
    this.#isIndexing = true;
    this.#notes?.show(key);
    if (this.isTracing) this.#notes?.trace(key);
  }

  /**
   * A search indexes documents in the middle of its command. A document is not acquitted here, since a further step or
   * another index may yet die of it.
   */
  endDocument(): void {
    if (!this.#isIndexing) return;
    this.#notes?.show(undefined);
    if (this.isTracing) this.#notes?.trace(this.#command);
    this.#isIndexing = false;
  }

  #acquit(work: Work): void {
    if (this.#suspect?.work !== work) return;
    this.#suspect = undefined;
    this.#keep();
  }

  #forgetOldTerms(): void {
    for (const [command, { until }] of this.#terms)
      if (this.#clocks.now >= after(until, TERM.msMax)) this.#terms.delete(command);
  }

  get #hasAnything(): boolean {
    return this.#crashes + this.#terms.size + this.documents.size > 0 || this.#elsewhere !== undefined;
  }

  #keep(): void {
    const { now, wall } = this.#clocks;
    this.isActive = this.#hasAnything;
    this.#notes?.keep({
      crashes: this.#crashes,
      suspect: this.#suspect,
      terms: [...this.#terms].map(([command, { ms, until }]) => ({
        command,
        ms,
        until: wall + (until - now),
      })),
      documents: [...this.documents],
    });
  }
}
