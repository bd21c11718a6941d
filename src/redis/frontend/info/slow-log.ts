/**
 * SLOWLOG and COMMANDLOG: the last commands that were slow, or had a large request or reply.
 *
 * Redis measures how long a command kept the server busy. Here commands also wait for disks and other servers, so the
 * duration runs from arrival to reply. For a command that is answered synchronously, only its execution time counts.
 * For a blocked command such as BLPOP, only the time since its last request to the key's owner counts.
 */
import { EMPTY } from '../../../common/util/empty.ts';
import { Failure, OK, type Reply, Simple } from '../../../common/reply.ts';
import { integerOf } from '../../resp/parse/integer.ts';
import { NumberedLog } from '../../../common/numbered-log.ts';
import { redacted } from './redaction.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';

/** How many arguments an entry shows, and how much of each, as in Redis. */
const SHOWN_ARGUMENTS_MAX = 32;
const SHOWN_BYTES_MAX = 128;

/**
 * Client names are cut to this length, since every machine keeps each entry, and a name may be as long as any argument.
 */
const NAME_BYTES_MAX = 1_024;

const PRESET_COUNT = 10;

export interface Logged {
  readonly args: readonly Buffer[];
  readonly client: { readonly remoteAddress: string; readonly name: string };
  /** Milliseconds since 1970. */
  readonly nowMs: number;
}

export class SlowLog {
  readonly log = new NumberedLog();

  /** Adds an entry, and trims the log to `entriesMax`. `amount` is a duration in microseconds or a size in bytes. */
  add({ args, client, nowMs }: Logged, amount: number, entriesMax: number): void {
    const who = [
      Buffer.from(client.remoteAddress),
      Buffer.from(client.name.slice(0, NAME_BYTES_MAX), 'latin1'),
    ];
    this.log.add([Math.floor(nowMs / 1_000), amount, shownOf(redacted(args)), ...who], entriesMax);
  }

  note(slow: Logged & { readonly tookMs: number }, entriesMax: number): void {
    this.add(slow, Math.round(slow.tookMs * 1_000), entriesMax);
  }

  /** The reply to `SLOWLOG …`. */
  answer([, arg = EMPTY, count]: readonly Buffer[]): Reply {
    if (isKeyword(arg, 'get')) return this.#latest(count);
    if (isKeyword(arg, 'len')) return this.log.entries.length;
    if (!isKeyword(arg, 'reset')) return help;
    this.log.reset();
    return OK;
  }

  #latest(bytes: Buffer | undefined): Reply {
    const count = bytes === undefined ? PRESET_COUNT : integerOf(bytes);
    if (count === undefined || count < -1) return badCount;
    const newest = this.log.entries.toReversed().slice(0, count === -1 ? undefined : Number(count));
    return newest.map(({ number, fields }) => [number, ...fields]);
  }
}

/** The arguments are copied, because they are slices of the input and would keep all of it in memory. */
function shownOf(args: readonly Buffer[]): readonly Buffer[] {
  if (args.length <= SHOWN_ARGUMENTS_MAX) return args.map(cutShort);
  const shown = args.slice(0, SHOWN_ARGUMENTS_MAX - 1).map(cutShort);
  return [...shown, Buffer.from(`... (${args.length - shown.length} more arguments)`)];
}

function cutShort(bytes: Buffer): Buffer {
  const left = bytes.length - SHOWN_BYTES_MAX;
  if (left <= 0) return Buffer.from(bytes);
  return Buffer.concat([bytes.subarray(0, SHOWN_BYTES_MAX), Buffer.from(`... (${left} more bytes)`)]);
}

const badCount = new Failure('ERR count should be greater than or equal to -1');

const help: Reply = [
  'SLOWLOG <subcommand> [<arg> [value] [opt] ...]. Subcommands are:',
  'GET [<count>]',
  '    Return top <count> entries from the slowlog (default: 10, -1 mean all).',
  '    Entries are made of:',
  '    id, timestamp, time in microseconds, arguments array, client IP and port,',
  '    client name',
  'LEN',
  '    Return the length of the slowlog.',
  'RESET',
  '    Reset the slowlog.',
  'HELP',
  '    Prints this help.',
].map((line) => new Simple(line));
