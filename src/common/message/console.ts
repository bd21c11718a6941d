/**
 * How the dashboard runs commands: in any database, at any server, and with replies that are cut to what a page can show.
 *
 *     POST /console   ConsoleRequest ──► Answer[], one for each command
 *     POST /servers   ──► ConsoleServer[]
 *     POST /visitor   ──► Visitor
 *
 * Keys and values are bytes, so each character of a string stands for one byte.
 */
export type Command = readonly string[];

export interface ConsoleRequest {
  /** A string is a line as it is typed into redis-cli. */
  readonly commands: readonly (Command | string)[];
  /** 0 if it is left out. */
  readonly database?: number | undefined;
  /** The `address` of one of `/servers`. Left out: the gateway of the server that is asked. */
  readonly server?: string | undefined;
  /** Longer strings are cut. `WHOLE_BYTES_MAX` if it is left out. */
  readonly cutAt?: number | undefined;
  /** Of strings with one of these digests, `start` has up to `WHOLE_BYTES_MAX`. */
  readonly whole?: readonly string[] | undefined;
}

/** A text field with more than this is slow. */
export const WHOLE_BYTES_MAX = 256 * 1024;

export const COMMANDS_MAX = 1_000;

/** The beginning of a string. */
export interface Cut {
  readonly start: string;
  /** The length and the digest of the whole string. */
  readonly bytes: number;
  readonly sha1: string;
}

/** Ends a list that was cut: so many elements are missing. */
export interface More {
  readonly more: number;
}

export type Answer =
  | string
  | Cut
  | number
  /** Beyond 2^53. */
  | { readonly integer: string }
  | { readonly status: string }
  | { readonly error: string }
  | { readonly nil: true }
  | More
  | readonly Answer[];

/** A server that clients connect to. */
export interface ConsoleServer {
  readonly address: string;
  /** Left out for the gateway of a coordination server. */
  readonly slave?: string;
}

export interface Visitor {
  readonly user: string;
  /** Whether the browser has sent a login, and so can log out. */
  readonly hasLogin: boolean;
  /** The address for clients of the server that answers. Left out until it has joined. */
  readonly server?: string | undefined;
}

/** The user of a login that stands for none. No real user has a space in the name. */
export const LOGGED_OUT = 'logged out';
