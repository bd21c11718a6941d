/**
 * The Linux and libuv calls that `epoll-sockets.ts` needs.
 *
 * Native code retains only one buffer (`#handle`). It lives as long as the process, because the registered callback
 * refers to it.
 */
import { constants } from 'node:os';
import { getSystemErrorName } from 'node:util';

import { formatAddress } from '../../address.ts';
import { type Call, type Koffi, native } from '../native.ts';

/** The epoll event flags EPOLLIN and EPOLLOUT. */
export const READABLE = 0x1;
export const WRITABLE = 0x4;
/** EPOLLRDHUP: the peer has ended its side of the connection. Its last bytes may still be unread. */
export const ENDED = 0x2000;
/** EPOLLERR | EPOLLHUP: the connection has failed, or both sides have closed it. epoll always reports these events. */
export const GONE = 0x18;

/** Special results of `receive` and `send`: `LATER` if the call would block, `BROKEN` if it failed. */
export const LATER = -1;
export const BROKEN = -2;

/** The layout of `struct epoll_event`, in 32-bit words. All other constants here are the same on x64 and arm64. */
interface Layout {
  readonly words: number;
  readonly fileAt: number;
}

const LAYOUTS: Readonly<Record<string, Layout>> = {
  x64: { words: 3, fileAt: 1 },
  arm64: { words: 4, fileAt: 2 },
};

/** The most events per `epoll_wait`. Further ready files are reported first by the next call. */
const EVENTS_MAX = 256;

const CLOSE_ON_EXEC = 0o2_000_000;
const NONBLOCK = 0o4_000;
const ADD = 1;
const REMOVE = 2;
const CHANGE = 3;
const DUPLICATE = 1_030;
const NO_SIGNAL = 0x4000;
const MORE_FOLLOWS = 0x8000;
const OUR_SIDE = 1;
/** Level and name of the socket options that accepted sockets inherit from the listening socket. */
const KEEP_ALIVE = [1, 9] as const;
const NO_DELAY = [6, 1] as const;
/**
 * TCP keep-alive options: seconds before the first probe, seconds between probes, and unanswered probes before closing.
 */
const KEEP_ALIVE_SECONDS = [6, 4] as const;
const KEEP_ALIVE_PAUSE = [6, 5] as const;
const KEEP_ALIVE_QUESTIONS = [6, 6] as const;
/** The number of keep-alive probes, as in Redis. */
const QUESTIONS = 3;
const UV_POLL = 8;

/**
 * The option TCP_INFO, and the offsets in `struct tcp_info` of the state, and of the milliseconds since data was last
 * sent, since data was last received, and since an acknowledgement was last received. A FIN counts only as the last.
 */
const TCP_INFO = [6, 11] as const;
const INFO = { state: 0, lastDataSent: 44, lastDataReceived: 52, lastAckReceived: 56, bytes: 60 };
const CLOSED = 7;
const CLOSE_WAIT = 8;

/**
 * The kernel does not say when a reset came. It is taken for the end of a wait only after this silence, which the
 * timeouts of clients are seldom below.
 */
const RESET_SILENCE_MS_MIN = 1_000;

/** The size of `struct sockaddr_in6`, which is larger than its IPv4 counterpart. */
const ADDRESS_BYTES = 28;
const IPV6 = 10;
/** The maximum length of an IP address as text, including the terminating NUL (INET6_ADDRSTRLEN). */
const ADDRESS_TEXT_BYTES = 46;

const PASSING: ReadonlySet<number> = new Set([constants.errno.EAGAIN, constants.errno.EINTR]);

const { EMFILE, ENFILE, ENOBUFS, ENOMEM } = constants.errno;
const EXHAUSTED: ReadonlySet<number> = new Set([EMFILE, ENFILE, ENOBUFS, ENOMEM]);

/** A client that has connected. */
export interface Client {
  readonly file: number;
  readonly remoteAddress: string;
}

/** Binds the native functions. Returns undefined unless this is Linux on x64 or arm64, and native calls work. */
export function openSystem(): SystemCalls | undefined {
  const layout = process.platform === 'linux' ? LAYOUTS[process.arch] : undefined;
  const koffi = native();
  if (layout === undefined || koffi === undefined) return undefined;
  try {
    return new SystemCalls(koffi, layout);
  } catch {
    return undefined;
  }
}

export class SystemCalls {
  readonly #layout: Layout;
  readonly #errno: () => number;
  readonly #accept: Call;
  readonly #close: Call;
  readonly #control: Call;
  readonly #copyFile: Call;
  readonly #eventFile: Call;
  readonly #getOption: Call;
  readonly #localAddress: Call;
  readonly #receive: Call;
  readonly #send: Call;
  readonly #setOption: Call;
  readonly #shutDown: Call;
  readonly #toText: Call;
  readonly #wait: Call;
  readonly #keepAwake: Call;
  readonly #letSleep: Call;
  readonly #event: Int32Array;
  readonly #events: Int32Array;
  readonly #address = Buffer.alloc(ADDRESS_BYTES);
  readonly #addressBytes = new Int32Array(1);
  readonly #text = Buffer.alloc(ADDRESS_TEXT_BYTES);
  /** The `uv_poll_t` with which libuv watches our epoll descriptor. */
  readonly #handle: Buffer;
  readonly #files: number;
  /** Called by libuv when a watched descriptor is ready. The callback must not throw or await. */
  ready: () => void = () => undefined;

  constructor(koffi: Koffi, layout: Layout) {
    const library = koffi.load('');
    const find = (definition: string): Call => library.func(definition) as Call; // The cast matches the C declaration.
    this.#layout = layout;
    this.#errno = () => koffi.errno();
    this.#accept = find('int accept4(int, void *, void *, int)');
    this.#close = find('int close(int)');
    this.#control = find('int epoll_ctl(int, int, int, void *)');
    this.#copyFile = find('int fcntl(int, int, int)');
    this.#eventFile = find('int eventfd(uint, int)');
    this.#getOption = find('int getsockopt(int, int, int, void *, void *)');
    this.#localAddress = find('int getsockname(int, void *, void *)');
    this.#receive = find('long recv(int, void *, size_t, int)');
    this.#send = find('long send(int, void *, size_t, int)');
    this.#setOption = find('int setsockopt(int, int, int, void *, uint32_t)');
    this.#shutDown = find('int shutdown(int, int)');
    this.#toText = find('void *inet_ntop(int, void *, void *, uint32_t)');
    this.#wait = find('int epoll_wait(int, void *, int, int)');
    this.#keepAwake = find('void uv_ref(void *)');
    this.#letSleep = find('void uv_unref(void *)');
    this.#event = new Int32Array(layout.words);
    this.#events = new Int32Array(layout.words * EVENTS_MAX);

    this.#files = this.#checked(find('int epoll_create1(int)')(CLOSE_ON_EXEC));
    this.#handle = Buffer.alloc(find('size_t uv_handle_size(int)')(UV_POLL));
    const callback = koffi.register(
      () => this.ready(),
      koffi.pointer(koffi.proto('void PollCallback(void *, int, int)')),
    );
    // An opaque pointer to Node's event loop.
    const loop = find('void *uv_default_loop()')();
    this.#checked(find('int uv_poll_init(void *, void *, int)')(loop, this.#handle, this.#files));
    this.#checked(find('int uv_poll_start(void *, int, void *)')(this.#handle, READABLE, callback));
    this.#letSleep(this.#handle);
  }

  /** Sets whether the epoll descriptor keeps Node's event loop alive. */
  keepRunning(isWanted: boolean): void {
    if (isWanted) this.#keepAwake(this.#handle);
    else this.#letSleep(this.#handle);
  }

  /** Starts watching the file for the `wanted` events. Returns false if the system has no room for more files. */
  watch(file: number, wanted: number): boolean {
    return this.#watch(ADD, file, wanted) === 0;
  }

  /** Changes the events for which a file is watched. */
  change(file: number, wanted: number): void {
    this.#checked(this.#watch(CHANGE, file, wanted));
  }

  /** Stops watching a file. */
  forget(file: number): void {
    this.#checked(this.#watch(REMOVE, file, 0));
  }

  #watch(how: number, file: number, wanted: number): number {
    this.#event[0] = wanted;
    this.#event[this.#layout.fileAt] = file;
    return this.#control(this.#files, how, file, this.#event);
  }

  /** Calls `report` with each ready descriptor and its event mask. */
  eachReady(report: (file: number, isReadyFor: number) => void): void {
    const { words, fileAt } = this.#layout;
    const events = this.#events;
    const count = this.#wait(this.#files, events, EVENTS_MAX, 0);
    // Both indexes lie within the events that the system has written.
    for (let at = 0; at < count * words; at += words)
      report(events[at + fileAt] as number, events[at] as number);
  }

  /** A new file that is READABLE from the start. */
  readableFile(): number {
    return this.#checked(this.#eventFile(1, NONBLOCK | CLOSE_ON_EXEC));
  }

  close(file: number): void {
    this.#close(file);
  }

  /**
   * Duplicates the descriptor of a listening socket, so that the original can be closed. Accepted connections get
   * TCP_NODELAY, and are dropped when the peer has been unreachable for twice `keepAliveMs`.
   */
  adopt(file: number, keepAliveMs: number): number {
    const own = this.#checked(this.#copyFile(file, DUPLICATE, 0));
    this.keepAliveAfter(own, keepAliveMs);
    this.#option(own, NO_DELAY, 1);
    return own;
  }

  /** Sets TCP keep-alive for the connections that this socket accepts from now on. 0 turns it off. */
  keepAliveAfter(listening: number, ms: number): void {
    this.#option(listening, KEEP_ALIVE, Number(ms > 0));
    if (ms === 0) return;
    this.#option(listening, KEEP_ALIVE_SECONDS, Math.ceil(ms / 1_000));
    this.#option(listening, KEEP_ALIVE_PAUSE, Math.ceil(ms / 1_000 / QUESTIONS));
    this.#option(listening, KEEP_ALIVE_QUESTIONS, QUESTIONS);
  }

  /**
   * Duplicates a file descriptor; the copy stays open when the original is closed. Undefined if no descriptor is left.
   */
  duplicate(file: number): number | undefined {
    const own = this.#copyFile(file, DUPLICATE, 0);
    return own < 0 ? undefined : own;
  }

  #option(file: number, [level, name]: readonly [number, number], value: number): void {
    const bytes = new Int32Array([value]);
    this.#checked(this.#setOption(file, level, name, bytes, bytes.byteLength));
  }

  /**
   * Accepts the next connection. Returns LATER if none is pending, and BROKEN if descriptors or memory have run out.
   */
  accept(listening: number): Client | typeof LATER | typeof BROKEN {
    this.#addressBytes[0] = ADDRESS_BYTES;
    const file = this.#accept(listening, this.#address, this.#addressBytes, NONBLOCK | CLOSE_ON_EXEC);
    if (file < 0) return EXHAUSTED.has(this.#errno()) ? BROKEN : LATER;
    return { file, remoteAddress: this.#addressText() };
  }

  localAddressOf(file: number): string {
    this.#addressBytes[0] = ADDRESS_BYTES;
    return this.#localAddress(file, this.#address, this.#addressBytes) < 0 ? '' : this.#addressText();
  }

  #addressText(): string {
    const family = this.#address.readUInt16LE(0);
    const host = this.#address.subarray(family === IPV6 ? 8 : 4);
    this.#toText(family, host, this.#text, this.#text.length);
    const text = this.#text.toString('latin1', 0, this.#text.indexOf(0));
    return formatAddress({ host: text, port: this.#address.readUInt16BE(2) });
  }

  /** Reads into the buffer. Returns the number of bytes read, 0 at EOF, LATER or BROKEN. */
  receive(file: number, buffer: Buffer): number {
    return this.#moved(this.#receive(file, buffer, buffer.length, 0));
  }

  /** Returns how many bytes the system has taken, or LATER, or BROKEN. */
  send(file: number, bytes: Buffer, moreFollows: boolean): number {
    return this.#moved(
      this.#send(file, bytes, bytes.length, moreFollows ? NO_SIGNAL | MORE_FOLLOWS : NO_SIGNAL),
    );
  }

  /** See `ClientSocket`. */
  silenceBeforeEndMs(file: number): number | undefined {
    const info = Buffer.alloc(INFO.bytes);
    const isKnown = this.#getOption(file, ...TCP_INFO, info, new Int32Array([info.length])) === 0;
    const state = isKnown ? info[INFO.state] : undefined;
    if (state !== CLOSE_WAIT && state !== CLOSED) return undefined;
    const sinceDataMs = Math.min(
      info.readUInt32LE(INFO.lastDataSent),
      info.readUInt32LE(INFO.lastDataReceived),
    );
    if (state === CLOSED) return sinceDataMs >= RESET_SILENCE_MS_MIN ? sinceDataMs : undefined;
    return Math.max(0, sinceDataMs - info.readUInt32LE(INFO.lastAckReceived));
  }

  /** The name of the error with which the last call has failed. */
  get failure(): string {
    return getSystemErrorName(-this.#errno());
  }

  endOutput(file: number): void {
    this.#shutDown(file, OUR_SIDE);
  }

  #moved(result: number): number {
    if (result >= 0) return result;
    return PASSING.has(this.#errno()) ? LATER : BROKEN;
  }

  #checked(result: number): number {
    if (result < 0) throw new Error(`a system call failed with error ${this.#errno()}`);
    return result;
  }
}
