/**
 * Keeps the page up to date: loads the server's recording of the last minutes, then follows its stream of changes.
 *
 * The stream is closed while the page is hidden, because browsers allow only six connections per server. It reconnects
 * automatically. If no update arrives for a while, the page shows a warning.
 */
import type { PictureUpdate } from '../../status/picture.ts';
import { SceneHistory } from '../scene-history.ts';
import { sentence } from '../state-text.ts';

/**
 * The minimum silence after which the stream counts as broken. The server sends at least once in each heartbeat window.
 */
const SILENT_MS = 3_000;
const SILENT_TIMEOUTS = 3;
const RETRY_MS = 1_000;
/**
 * The timeout for loading the recording. It is long because the recording can be several megabytes, and the connection
 * may be slow. No retry starts while it is loading.
 */
const RECORDING_MS_MAX = 30_000;
const FRAME_MS = 16;

const UNREACHABLE = 'The server of this page does not answer.';

export class LiveUpdates {
  readonly sceneHistory = new SceneHistory();
  /** How far the server's clock is ahead of the browser's. */
  #aheadMs = 0;
  /** Why no updates arrive; undefined while they do. */
  trouble: string | undefined;
  #stream: EventSource | undefined;
  /** Aborts the request for the recording. Set only while that request is in flight. */
  #loading: AbortController | undefined;
  #heardAt = performance.now();
  #isTold = false;
  readonly #listeners = new Set<() => void>();

  begin(): void {
    document.addEventListener('visibilitychange', () => {
      if (document.hidden) this.#close();
      else void this.#open();
    });
    setInterval(() => this.#check(), RETRY_MS);
    void this.#open();
  }

  /** The time by the server's clock. */
  now(): number {
    return Date.now() + this.#aheadMs;
  }

  /** Calls back soon after changes, once for several that come together. Returns a function that unsubscribes. */
  listen(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  async #open(): Promise<void> {
    this.#close();
    const loading = (this.#loading = new AbortController());
    const timer = setTimeout(() => loading.abort(), RECORDING_MS_MAX);
    const recording = await recordingOf(loading.signal);
    clearTimeout(timer);
    if (loading !== this.#loading) return;
    this.#loading = undefined;
    if (typeof recording === 'string') return this.#lose(recording);
    this.sceneHistory.resume(recording);
    const stream = new EventSource('live');
    stream.onmessage = ({ data }) => this.#take(JSON.parse(String(data)) as PictureUpdate); // From our own server.
    this.#stream = stream;
    this.#heardAt = performance.now();
  }

  #close(): void {
    this.#loading?.abort();
    this.#loading = undefined;
    this.#stream?.close();
    this.#stream = undefined;
  }

  #take(update: PictureUpdate): void {
    this.#heardAt = performance.now();
    this.#aheadMs = update.at - Date.now();
    this.trouble = undefined;
    this.sceneHistory.take(update);
    this.#tell();
  }

  #check(): void {
    if (document.hidden) return;
    const failureTimeoutMs = this.sceneHistory.latest?.settings.failureTimeoutMs ?? 0;
    const silentMs = performance.now() - this.#heardAt;
    if (silentMs < Math.max(SILENT_MS, SILENT_TIMEOUTS * failureTimeoutMs)) return;
    if (this.#loading !== undefined) return;
    this.#lose(this.trouble ?? UNREACHABLE);
    void this.#open();
  }

  #lose(why: string): void {
    this.trouble = why;
    this.sceneHistory.interrupt();
    this.#tell();
  }

  #tell(): void {
    if (this.#isTold) return;
    this.#isTold = true;
    setTimeout(() => {
      this.#isTold = false;
      for (const listener of this.#listeners) listener();
    }, FRAME_MS);
  }
}

/** Fetches the recording, or returns an error message. */
async function recordingOf(signal: AbortSignal): Promise<readonly PictureUpdate[] | string> {
  try {
    const response = await fetch('recording', { signal });
    if (!response.ok) return sentence((await response.text()).trim());
    return (await response.json()) as readonly PictureUpdate[]; // From our own server.
  } catch {
    return UNREACHABLE;
  }
}
