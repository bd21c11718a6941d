/**
 * The arguments of SCAN: `cursor [MATCH pattern] [COUNT count] [TYPE type]`. Those of HSCAN, SSCAN and ZSCAN are the same, but
 * have no type. HSCAN also takes `NOVALUES`, and ZSCAN `NOSCORES`.
 */
import { Failure } from '../../../common/reply.ts';
import { echoing, notAnInteger, syntaxError } from '../errors.ts';
import { ArgumentParser } from './argument-parser.ts';

export interface ScanOptions {
  readonly cursor: bigint;
  /** Roughly how many keys to look at. */
  readonly count: number;
  readonly match: string;
  readonly type: string | undefined;
  /** Whether NOVALUES or NOSCORES was given. */
  readonly isNamesOnly: boolean;
}

const invalidCursor = new Failure('ERR invalid cursor');

/** The default of Redis. */
const COUNT = 10;

/** `types` are the names that the option TYPE accepts. */
export const scanOptionsOf = (args: readonly Buffer[], types: readonly string[]): ScanOptions | Failure =>
  optionsOf(args.slice(1), 'scan', types);

/** Parses the options of HSCAN, SSCAN or ZSCAN. `args` begins with the cursor. */
export const elementScanOptionsOf = (name: Buffer, args: readonly Buffer[]): ScanOptions | Failure =>
  optionsOf(args, name.toString('latin1').toLowerCase());

/** Maps each option to the only command that accepts it. */
const NAMES_ONLY = { novalues: 'hscan', noscores: 'zscan' } as const;

function takeNamesOnly(parser: ArgumentParser, command: string): boolean {
  const arg = parser.takeOneOf(['novalues', 'noscores']);
  if (arg === undefined) parser.fail();
  else if (NAMES_ONLY[arg] !== command)
    parser.fail(
      new Failure(`ERR ${arg.toUpperCase()} option can only be used in ${NAMES_ONLY[arg].toUpperCase()}`),
    );
  return arg !== undefined;
}

/** Returns the name as TYPE spells it. */
function takeType(parser: ArgumentParser, types: readonly string[]): string {
  const typed = parser.text();
  const lower = typed.toLowerCase();
  const type = types.find((name) => name.toLowerCase() === lower);
  if (type === undefined) parser.fail(echoing(`ERR unknown type name '${typed}'`));
  return type ?? typed;
}

function optionsOf(
  args: readonly Buffer[],
  command: string,
  types: readonly string[] = [],
): ScanOptions | Failure {
  const parser = new ArgumentParser(args);
  const cursor = parser.text();
  if (!/^\d{1,20}$/.test(cursor) || BigInt(cursor) >= 2n ** 64n) return invalidCursor;
  let count: number = COUNT;
  let match: string = '*';
  let type: string | undefined = undefined;
  let isNamesOnly = false;
  while (parser.hasMore) {
    if (parser.take('match', 1)) match = parser.text();
    else if (command === 'scan' && parser.take('type', 1)) type = takeType(parser, types);
    else if (parser.take('count', 1)) count = parser.atLeast(1, syntaxError, notAnInteger);
    else isNamesOnly = takeNamesOnly(parser, command);
  }
  return parser.finish({
    cursor: BigInt(cursor),
    count,
    match,
    type,
    isNamesOnly,
  });
}
