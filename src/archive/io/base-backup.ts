/**
 * Takes a base backup (a full copy of the data) while the archiver keeps tailing the replication logs. The backup's
 * parts go straight to the bucket, and are read no faster than they are uploaded. An interrupted base backup starts
 * over.
 */
import type { Log } from '../../common/io/log.ts';
import { bytesText, counted, durationText } from '../../common/text/amounts.ts';
import { BaseReader } from '../base-reader.ts';
import type { Base } from '../catalog.ts';
import type { LogTailer } from '../log-tailer.ts';
import type { Head, Manifest, Settings } from '../objects.ts';
import type { Archive } from './archive.ts';
import { seal } from './envelope.ts';
import type { Gateways } from './gateways.ts';
import type { RetryLoops } from './loops.ts';
import { baseName, newId, partName } from './names.ts';
import type { Recorder } from './recorder.ts';

const PART_BYTES = 8 << 20;
const WAIT_MS = 100;
const PROGRESS_MS = 30_000;

const READING = 'reading a base backup';

export interface BaseDeps {
  readonly gateways: Gateways;
  readonly recorder: Recorder;
  readonly archive: Archive;
  readonly loops: RetryLoops;
  readonly log: Log;
  /** The time up to which the log has been uploaded. */
  uploadedUpTo(): number;
}

export class BaseBackup {
  /**
   * The names of the uploaded parts, until a manifest refers to them. The caller deletes them if the backup is
   * abandoned.
   */
  readonly orphans: string[] = [];
  readonly #deps: BaseDeps;
  readonly #tailer: LogTailer;
  readonly #reader: BaseReader;
  readonly #settings: Settings;
  readonly #id = newId();
  readonly #first: number;
  readonly #begunAt: number;
  #payload: Buffer[] = [];
  #heldBytes = 0;
  #bytes = 0;
  #shownAt: number;

  /** The archiver must already know its position in every partition's log (`recorder.tailer.isLocated`). */
  constructor(deps: BaseDeps, settings: Settings) {
    const { recorder, gateways } = deps;
    recorder.cut();
    this.#deps = deps;
    this.#tailer = recorder.tailer;
    this.#reader = new BaseReader(recorder.tailer);
    this.#settings = settings;
    this.#first = recorder.nextId;
    this.#begunAt = this.#shownAt = gateways.now();
  }

  get #isGivenUp(): boolean {
    return this.#deps.loops.signal.aborted || this.#deps.recorder.tailer !== this.#tailer;
  }

  /**
   * Takes the backup. Resolves with true if it is complete, or false if a gap in the log or a shutdown interrupted it.
   */
  async take(): Promise<boolean> {
    const { loops, log, recorder, gateways } = this.#deps;
    log.info('a base backup begins');
    while (!this.#reader.isRead && !this.#isGivenUp) {
      await loops.attempt(READING, () => this.#readPart());
      if (this.#heldBytes >= PART_BYTES) await this.#putPart();
      this.#showProgress();
    }
    if (this.#heldBytes > 0) await this.#putPart();
    await this.#until(
      () => this.#reader.usableAt !== undefined && recorder.hasInstantWith(this.#reader.highest),
    );
    const usableAt = Math.max(this.#reader.usableAt ?? 0, gateways.now());
    recorder.wantedUpTo = Math.max(recorder.wantedUpTo, usableAt);
    await this.#until(() => this.#deps.uploadedUpTo() >= usableAt);
    const base: Base = { usableAt, id: this.#id, first: this.#first, parts: this.orphans.length };
    const { tracks, highest } = this.#reader;
    const manifest: Manifest = { ...recorder.head, tracks, highest, settings: this.#settings };
    // Keep the parts from here on: the manifest may be stored even if the reply is lost.
    if (!this.#isGivenUp) this.orphans.length = 0;
    if (!(await this.#put(baseName(base), manifest, []))) return false;
    log.info(
      `the base backup is complete: ${bytesText(this.#bytes)} in ${durationText(usableAt - this.#begunAt)}`,
    );
    return true;
  }

  async #readPart(): Promise<void> {
    const { gateways, loops } = this.#deps;
    const next = this.#reader.next();
    const exchange = next && (await gateways.ask(READING, next.slave, next.question));
    if (exchange === undefined || !this.#reader.onReply(exchange)) return loops.sleep(WAIT_MS);
    this.#payload.push(exchange.entries);
    this.#heldBytes += exchange.entries.length;
    const restMs = exchange.reply.part?.restMs ?? 0;
    if (restMs > 0) await loops.sleep(restMs);
  }

  async #putPart(): Promise<void> {
    const name = partName({ begunAt: this.#begunAt, id: this.#id }, this.orphans.length);
    await this.#put(name, this.#deps.recorder.head, this.#payload);
    this.orphans.push(name);
    this.#payload = [];
    this.#heldBytes = 0;
  }

  /** Retries the upload until it succeeds, or the backup is given up. */
  async #put(name: string, head: Head, payload: readonly Buffer[]): Promise<boolean> {
    const { archive, loops } = this.#deps;
    const bytes = await seal(name, { head, payload }, archive.key);
    this.#bytes += bytes.length;
    while (!this.#isGivenUp)
      if (await loops.attempt('uploading a base backup', () => archive.bucket.put(name, bytes))) return true;
    return false;
  }

  async #until(isSo: () => boolean): Promise<void> {
    while (!isSo() && !this.#isGivenUp) await this.#deps.loops.sleep(WAIT_MS);
  }

  #showProgress(): void {
    const { gateways, log } = this.#deps;
    if (gateways.now() - this.#shownAt < PROGRESS_MS) return;
    this.#shownAt = gateways.now();
    const { partition, tracks } = this.#reader;
    const all = counted(tracks.length, 'partition', 'partitions');
    log.info(`the base backup has ${bytesText(this.#bytes)} so far, and ${partition} of ${all} whole`);
  }
}
