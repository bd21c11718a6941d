/**
 * Cuts a `redis.conf`, and the command line of `redis-server`, into directives, by the rules of Redis' `config.c` and `server.c`.
 *
 *     save 60 1            in a file
 *     --save 60 1          on the command line, also as --save "60 1", "--save 60 1" or --save=60 1
 *
 * Directives are not interpreted here. An error gives the location but never quotes the text, which may hold a
 * password.
 */
import { splitInline } from '../../redis/resp/inline.ts';

export interface Directive {
  /** The directive's name, in lower case. */
  readonly name: string;
  readonly args: readonly Buffer[];
  /** `file:line`; undefined on the command line. */
  readonly line: string | undefined;
}

/** A configuration error message for the user. */
export type Complaint = string;

export const complaintAbout = ({ name, line }: Directive, why: string): Complaint =>
  `${line === undefined ? '--' : `${line}: `}${name}: ${why}`;

const UNBALANCED = 'unbalanced quotes, or no blank after the closing one';

/** Concatenated files can have a byte order mark in the middle, and old Windows editors end a file with Ctrl-Z. */
const EDGES = /^(?:[ \t\r]|\xef\xbb\xbf)+|\x1a$/g;

/** `lines` has one character per byte. Comments may be in any encoding. */
export function directivesIn(file: string, lines: readonly string[]): readonly (Directive | Complaint)[] {
  return lines.flatMap((whole, index): readonly (Directive | Complaint)[] => {
    const line = `${file}:${index + 1}`;
    const bytes = Buffer.from(whole.replaceAll(EDGES, ''), 'latin1');
    if (whole.replaceAll(EDGES, '').startsWith('#') && !bytes.includes(0)) return [];
    if (!isText(bytes) || bytes.includes(0))
      return [`${line}: has bytes that are not UTF-8: save the file as UTF-8`];
    const split = splitInline(bytes);
    if (split.kind === 'broken') return [`${line}: ${UNBALANCED}`];
    const [name, ...args] = split.args;
    return name === undefined ? [] : [{ name: name.toString().toLowerCase(), args, line }];
  });
}

export const isText = (bytes: Buffer): boolean => Buffer.from(bytes.toString()).equals(bytes);

export interface CommandArgs {
  /** The config file: the first argument, unless that is a flag. */
  readonly file: string | undefined;
  /** Whether to read directives from standard input, because the first or last argument is `-`. */
  readonly readsInput: boolean;
  readonly flags: readonly (Directive | Complaint)[];
}

/**
 * The flags that Redis accepts without a value. After any other flag, the next argument is the flag's value, even if it
 * begins with dashes.
 */
const WITHOUT_VALUE = ['save', 'sentinel', 'help', 'version'];

const SHORT_FLAGS: ReadonlyMap<string, string> = new Map(
  Object.entries({ '-h': '--help', '-v': '--version' }),
);

/** A flag whose arguments are still being collected. */
type Flag = Directive & { readonly args: Buffer[] };

export function commandArgsOf(argv: readonly string[]): CommandArgs {
  const file = argv[0]?.startsWith('-') === false ? argv[0] : undefined;
  const isInput = (at: number): boolean => argv[at] === '-' && (at === 0 || at === argv.length - 1);
  const flags: (Flag | Complaint)[] = [];
  for (const [at, arg] of argv.entries())
    if (!isInput(at) && (at > 0 || file === undefined)) addArg(flags, arg, at);
  return { file, readsInput: isInput(0) || isInput(argv.length - 1), flags };
}

function addArg(flags: (Flag | Complaint)[], typed: string, at: number): void {
  const last = flags.at(-1);
  const arg = SHORT_FLAGS.get(typed) ?? typed;
  const isValue = typeof last === 'object' && last.args.length === 0 && !WITHOUT_VALUE.includes(last.name);
  if (arg.startsWith('--') && !isValue) flags.push(flagOf(arg, at));
  else if (typeof last === 'object') last.args.push(Buffer.from(typed));
  else if (last === undefined)
    flags.push(`argument ${at + 1} is not an option: the file comes first, and options begin with --`);
}

function flagOf(arg: string, at: number): Flag | Complaint {
  const [, name = '', mark = '', rest = ''] = /^--([^\s=]*)([\s=]?)(.*)$/s.exec(arg) ?? [];
  const split = mark === '=' ? undefined : splitInline(Buffer.from(`- ${rest}`));
  if (split?.kind === 'broken') return `argument ${at + 1}: ${UNBALANCED}`;
  return { name: name.toLowerCase(), args: split?.args.slice(1) ?? [Buffer.from(rest)], line: undefined };
}
