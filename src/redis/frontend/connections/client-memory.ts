/**
 * Accounts for the memory that a server holds for all its clients, and picks whom to disconnect when it is too much.
 *
 *     commands     partly received, queued in a transaction, or waiting for the client to read earlier replies
 *     answers      not yet read by the client
 *
 * Commands are counted as they arrive. Unread replies are summed only after a good amount has been added, since most
 * are read at once, and exact counting would cost more than answering.
 *
 * A "link" is a connection on which another server forwards the commands of many clients. The link with the most unread
 * replies is exempt from the limit on them: even if it reads quickly, a single batch can produce large replies for many
 * of its clients before they are counted. Instead of disconnecting that link, the server takes no further commands from
 * it until it has read those replies.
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
   * The limit for buffered commands and subscribed channel names, over all connections. Above it, the connection that
   * holds the most is closed.
   */
  readonly processGatheredBytesMax: number;
  /** The limit for unread replies, over all connections. Above it, the connections with the most are closed. */
  readonly processUnreadBytesMax: number;
}

/**
 * Unread replies are summed each time 1/LOOKS of their limit has been added. A sum takes about a millisecond with ten
 * thousand clients.
 */
const LOOKS = 16;

/** The allowance for a client that has not logged in. It covers every reply that such a client can get. */
const STRANGER_BYTES = 1_024;

/**
 * Roughly the maximum number of clients that share a server's link. A link's bytes are divided by this when choosing
 * whom to disconnect, so that links are closed last.
 */
const MANY = 1_024;

const MiB = 1024 * 1024;

export class ClientMemory<One extends Holder> {
  readonly #limits: HoldingLimits;
  readonly #holders: Iterable<One>;
  readonly #cut: (holder: One, why: string) => void;
  #gathered = 0;
  /** The reply bytes added since the unread total was last computed. */
  #added = 0;

  /** `holders` must be iterable repeatedly. `why` is a human-readable reason. */
  constructor(limits: HoldingLimits, holders: Iterable<One>, cut: (holder: One, why: string) => void) {
    this.#limits = limits;
    this.#holders = holders;
    this.#cut = cut;
  }

  /** Whether there is enough memory to buffer more commands from clients that are not reading their replies. */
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
    // A linear scan rather than a sort, since this may run on every socket read.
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

  /** Counts new reply bytes, and disconnects clients if too much is unread. */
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

  /** The clients by the weight of their unread replies, heaviest first. */
  #byUnread(): readonly One[] {
    const weighed = Array.from(this.#holders, (holder) => ({
      holder,
      weight: weightOf(holder, holder.unreadBytes),
    }));
    return weighed.sort((one, other) => other.weight - one.weight).map(({ holder }) => holder);
  }
}

/** A client's priority for disconnection; the highest goes first. Clients that have not logged in rank highest. */
function weightOf(holder: Holder, bytes: number): number {
  if (holder.open.isForMany) return bytes / MANY;
  return holder.user === undefined && bytes > STRANGER_BYTES ? bytes * 2 ** 30 : bytes;
}

const mebibytes = (bytes: number): string => `${(bytes / MiB).toFixed(1)} MiB`;
