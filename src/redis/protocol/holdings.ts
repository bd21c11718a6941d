/**
 * Accounts for the memory that a server holds for all its clients, and picks whom to disconnect when it is too much.
 *
 *     commands     unfinished ones, those of open transactions, and those whose client has not read earlier answers
 *     answers      those that their client has not read yet
 *
 * Commands are counted as they arrive. Unread answers are summed only after a good amount has been added, since most
 * are read at once, and exact counting would cost more than answering.
 *
 * The server link with the most unread answers is exempt. However fast it reads, one batch may give it the large values
 * of many clients, which are in memory before they can be counted. The link gets no further batch until it has read
 * them.
 */
export interface Holder {
  /** Undefined if the client has not logged in. */
  readonly user: unknown;
  /** `isForMany` is set for another server's link, which many clients share. */
  readonly open: { readonly isForMany: boolean };
  readonly inputBytes: number;
  readonly unreadBytes: number;
}

export interface HoldingLimits {
  /**
   * Bytes of commands that are kept, and of the names of channels, over all connections. Beyond this, the connection with
   * the most of them is cut.
   */
  readonly processGatheredBytesMax: number;
  /** Bytes of answers that were not read, over all connections. Beyond this, those with the most of them are cut. */
  readonly processUnreadBytesMax: number;
}

/**
 * Unread answers are summed each time 1/LOOKS of their limit has been added. A sum takes about a millisecond with ten
 * thousand clients.
 */
const LOOKS = 16;

/** Enough for everything that a client is told before it has logged in. */
const STRANGER_BYTES = 1_024;

/**
 * Roughly the most clients behind a server's link. A link's bytes are divided by this, so it is cut only when it alone
 * is to blame.
 */
const MANY = 1_024;

const MiB = 1024 * 1024;

export class Holdings<One extends Holder> {
  readonly #limits: HoldingLimits;
  readonly #holders: Iterable<One>;
  readonly #cut: (holder: One, why: string) => void;
  #gathered = 0;
  /** Bytes of answers since they were last looked at. */
  #added = 0;

  /** `holders` must be iterable repeatedly. `why` is a human-readable reason. */
  constructor(limits: HoldingLimits, holders: Iterable<One>, cut: (holder: One, why: string) => void) {
    this.#limits = limits;
    this.#holders = holders;
    this.#cut = cut;
  }

  /** Whether commands may wait here until their client has read its answers. */
  get isRoomy(): boolean {
    return this.#gathered < this.#limits.processGatheredBytesMax / 2;
  }

  /**
   * Counts more buffered command bytes. Above the limit the heaviest client is disconnected: it cannot get an error
   * instead, since only a complete command can be answered.
   */
  gathered(bytes: number): void {
    this.#gathered += bytes;
    const most = this.#limits.processGatheredBytesMax;
    if (this.#gathered <= most) return;
    // This can happen at each read, so nothing is sorted.
    let heaviest: One | undefined;
    let weightMax = -1;
    for (const holder of this.#holders) {
      const weight = weightOf(holder, holder.inputBytes);
      if (weight > weightMax) {
        heaviest = holder;
        weightMax = weight;
      }
    }
    if (heaviest !== undefined)
      this.#cut(
        heaviest,
        `${mebibytes(heaviest.inputBytes)} of unfinished commands are waiting, and those of all clients together may have ${mebibytes(most)}`,
      );
  }

  /** Counts new answer bytes, and disconnects clients if too much is unread. */
  answered(bytes: number): void {
    this.#added += bytes;
    const most = this.#limits.processUnreadBytesMax;
    if (this.#added < most / LOOKS) return;
    this.#added = 0;
    const spared = this.#fullestLink();
    let unread = 0;
    for (const holder of this.#holders) if (holder !== spared) unread += holder.unreadBytes;
    if (unread <= most) return;
    for (const holder of this.#byUnread()) {
      if (holder === spared) continue;
      const { unreadBytes } = holder;
      this.#cut(
        holder,
        `it has not read ${mebibytes(unreadBytes)} of answers, and all clients together may leave ${mebibytes(most)} unread`,
      );
      unread -= unreadBytes;
      if (unread <= most) return;
    }
  }

  #fullestLink(): One | undefined {
    let fullest: One | undefined;
    for (const holder of this.#holders)
      if (holder.open.isForMany && holder.unreadBytes > (fullest?.unreadBytes ?? 0)) fullest = holder;
    return fullest;
  }

  /** The clients by the weight of their unread answers, heaviest first. */
  #byUnread(): readonly One[] {
    const weighed = Array.from(this.#holders, (holder) => ({
      holder,
      weight: weightOf(holder, holder.unreadBytes),
    }));
    return weighed.sort((one, other) => other.weight - one.weight).map(({ holder }) => holder);
  }
}

/** A client's rank for being disconnected. Clients that have not logged in go before any user. */
function weightOf(holder: Holder, bytes: number): number {
  if (holder.open.isForMany) return bytes / MANY;
  return holder.user === undefined && bytes > STRANGER_BYTES ? bytes * 2 ** 30 : bytes;
}

const mebibytes = (bytes: number): string => `${(bytes / MiB).toFixed(1)} MiB`;
