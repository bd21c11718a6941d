/**
 * Keeps a server from leading while that would cut off a running cluster of another protocol.
 *
 * A leader's first commit migrates the metadata log, which an earlier release then cannot read. So until the log is
 * migrated, a server neither campaigns nor founds a cluster while servers of another protocol are calling. An attempt
 * at a rolling upgrade then leaves each directory as the earlier release can use it.
 */
import { ONE_PROTOCOL } from '../../common/message/control-frame.ts';
import { after, type Instant, LONG_AGO } from '../../common/time.ts';

/** A running server of any release dials a server that has started within this time. */
const LISTEN_MS = 2_000;

/** A refused caller dials again within this time, even if it first waits for a leader at another server. */
const SILENCE_MS = 6_000;

/** `earlier` if the server's own copy of the metadata log has an earlier format, and `none` if there is no copy. */
export type StoredFormat = 'current' | 'earlier' | 'none';

export class MigrationWait {
  readonly #format: () => StoredFormat;
  #listensUntil = LONG_AGO;
  #silentFrom = LONG_AGO;
  #isStopped = false;

  constructor(format: () => StoredFormat) {
    this.#format = format;
  }

  /** Called when the server begins to read its links. */
  begin(now: Instant): void {
    if (this.#format() === 'earlier') this.#listensUntil = after(now, LISTEN_MS);
  }

  /** Called before the server closes its store, whose format cannot be read afterwards. */
  stop(): void {
    this.#isStopped = true;
  }

  onOtherProtocol(now: Instant): void {
    this.#silentFrom = after(now, SILENCE_MS);
  }

  /** Why this server must not lead now. Undefined if it may. */
  obstacleAt(now: Instant): string | undefined {
    const isCalled = now < this.#silentFrom;
    if (!isCalled && now >= this.#listensUntil) return undefined;
    if (this.#isStopped) return 'the coordination server is stopping';
    if (this.#format() === 'current') return undefined;
    return isCalled
      ? `servers of another protocol are running, so this one does not lead: ${ONE_PROTOCOL}`
      : 'the coordination server is starting';
  }
}
