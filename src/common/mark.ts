/**
 * A mark names one command of one client. While clients cache, their server marks commands, and the slave that runs one reports what
 * it has read and changed under that mark (protocol, M10).
 */
import type { Brand } from './ids.ts';

/** `server.client.number`, with `.R` behind it if the reads are tracked, or `.S` on what its script has done. */
export type Mark = Brand<string, 'Mark'>;

export interface Marked {
  /** Differs between the servers that hear of a slave's changes, and between their starts. It has no dots. */
  readonly server: string;
  readonly client: number;
  /** Rises with each command at that server. */
  readonly number: number;
  readonly isTracked: boolean;
}

const FORM = /^[\w-]{1,100}\.\d{1,16}\.\d{1,16}(?:\.[RS])?$/;

export const markOf = ({ server, client, number, isTracked }: Marked): Mark =>
  `${server}.${client}.${number}${isTracked ? '.R' : ''}` as Mark; // It has the form.

/** Undefined if the text is none. */
export const markIn = (text: string): Mark | undefined => (FORM.test(text) ? (text as Mark) : undefined); // It has the form.

export function markedBy(mark: Mark): Marked {
  const [server = '', client, number] = mark.split('.');
  return { server, client: Number(client), number: Number(number), isTracked: isTracked(mark) };
}

export const isTracked = (mark: Mark): boolean => mark.endsWith('.R');

/** The mark for what a script of the marked command does. */
export const scriptMarkOf = (mark: Mark): Mark => `${isTracked(mark) ? mark.slice(0, -2) : mark}.S` as Mark; // It has the form.

export const isScriptMark = (mark: Mark | undefined): boolean => mark?.endsWith('.S') === true;

export const isMarkOf = (mark: Mark | undefined, server: string | undefined): mark is Mark =>
  mark !== undefined && server !== undefined && mark.startsWith(server) && mark[server.length] === '.';
