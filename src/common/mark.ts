/**
 * A mark identifies one command of one client. While client-side caching is in use, the client's server marks commands,
 * and the slave that runs a command reports its reads and changes under that mark (protocol, M10).
 */
import type { Brand } from './ids.ts';

/**
 * `server.client.number`. The suffix `.R` means that the reads are tracked; `.S` labels what the command's script has
 * done.
 */
export type Mark = Brand<string, 'Mark'>;

export interface Marked {
  /** Identifies the server process, uniquely among all that receive a slave's change reports. It contains no dots. */
  readonly server: string;
  readonly client: number;
  /** Rises with each command at that server. */
  readonly number: number;
  readonly isTracked: boolean;
}

const FORM = /^[\w-]{1,100}\.\d{1,16}\.\d{1,16}(?:\.[RS])?$/;

export const markOf = ({ server, client, number, isTracked }: Marked): Mark =>
  `${server}.${client}.${number}${isTracked ? '.R' : ''}` as Mark; // Matches `FORM`.

/** Undefined if the text is not a mark. */
export const markIn = (text: string): Mark | undefined => (FORM.test(text) ? (text as Mark) : undefined); // Matches `FORM`.

export function markedBy(mark: Mark): Marked {
  const [server = '', client, number] = mark.split('.');
  return { server, client: Number(client), number: Number(number), isTracked: isTracked(mark) };
}

export const isTracked = (mark: Mark): boolean => mark.endsWith('.R');

/** The mark for what a script of the marked command does. */
export const scriptMarkOf = (mark: Mark): Mark => `${isTracked(mark) ? mark.slice(0, -2) : mark}.S` as Mark; // Matches `FORM`.

export const isScriptMark = (mark: Mark | undefined): boolean => mark?.endsWith('.S') === true;

export const isMarkOf = (mark: Mark | undefined, server: string | undefined): mark is Mark =>
  mark !== undefined && server !== undefined && mark.startsWith(server) && mark[server.length] === '.';
