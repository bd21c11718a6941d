/**
 * The HTTP API through which the dashboard runs commands, in any database and at any server. Replies are truncated to
 * what a page can show.
 *
 *     POST /console   ConsoleRequest ──► Answer[], one for each command
 *     POST /servers   ──► ConsoleServer[]
 *     POST /visitor   ──► Visitor
 *
 * Keys and values are bytes, so each character of a string stands for one byte.
 */
export type Command = readonly string[];

export interface ConsoleRequest {
  /** The commands, each as a list of arguments or as one line in redis-cli's syntax. */
  readonly commands: readonly (Command | string)[];
  /** The database in which the commands run. Defaults to 0. */
  readonly database?: number | undefined;
  /** The `address` of a server in `/servers`. Default: the gateway of the server that gets the request. */
  readonly server?: string | undefined;
  /** Longer strings are truncated to this length. Default: `WHOLE_BYTES_MAX`. */
  readonly cutAt?: number | undefined;
  /**
   * The SHA-1 digests of strings that an earlier reply truncated. These strings are cut at `WHOLE_BYTES_MAX` instead of
   * `cutAt`.
   */
  readonly whole?: readonly string[] | undefined;
}

/** The longest string that is returned in full. A browser's text field gets slow with more. */
export const WHOLE_BYTES_MAX = 256 * 1024;

export const COMMANDS_MAX = 1_000;

/** The `lib-name` of the connections that run the dashboard's own commands. */
export const DASHBOARD_LIB_NAME = 'piazza-dashboard';

/** A string that was truncated. */
export interface Cut {
  readonly start: string;
  /** The length and the digest of the whole string. */
  readonly bytes: number;
  readonly sha1: string;
}

/** Ends a truncated list, with the number of missing elements. */
export interface More {
  readonly more: number;
}

export type ConsoleReply =
  | string
  | Cut
  | number
  /** An integer beyond 2^53, as decimal text. */
  | { readonly integer: string }
  | { readonly status: string }
  | { readonly error: string }
  | { readonly nil: true }
  | More
  | readonly ConsoleReply[];

/** A server that clients connect to. */
export interface ConsoleServer {
  readonly address: string;
  /** The slave's id. Omitted if the server is the gateway of a coordination server. */
  readonly slave?: string;
}

export interface Visitor {
  readonly user: string;
  /** Whether the browser has sent a login, and so can log out. */
  readonly hasLogin: boolean;
  /** Whether the user and the server allow changes of any key. */
  readonly mayEdit: boolean;
  /** The orders about slaves that they allow. */
  readonly orders: readonly ('drain' | 'forget')[];
  /** The client address of the answering server. Omitted until it has joined the cluster. */
  readonly server?: string | undefined;
}

/** The user name of the dummy login that means "logged out". No real user has a space in the name. */
export const LOGGED_OUT = 'logged out';
