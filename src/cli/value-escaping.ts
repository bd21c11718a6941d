/**
 * Protects values from the option parser.
 *
 * yargs loses arguments after `--` when it fills positional arguments, reads a lone `-` as an empty text, and takes
 * `-5` for an option. So such an argument gets a zero byte in front, which cannot occur in a real argument, and loses
 * it again after parsing.
 *
 *     put greeting -- --hello     →   put greeting ␀--hello     →   key "greeting", value "--hello"
 *
 * Invariant: `plainArg` returns each shielded argument as it was typed, even if it began with zero bytes.
 */
const MARK = '\0';

const isMisread = (arg: string): boolean => arg === '-' || arg.startsWith(MARK) || /^-\.?\d/.test(arg);

/**
 * Redis arguments that the parser would misread: `-inf` and the like (a single letter, as in `-n`, is an option), and
 * `help`, which as the last argument would print our help.
 */
const isRedisValue = (arg: string): boolean => /^-[^-]./s.test(arg) || arg === 'help';

/** Makes the arguments safe to parse, and removes the `--`. `isRedis`: whether they are a Redis command. */
export function shielded(argv: readonly string[], isRedis = false): readonly string[] {
  const end = argv.indexOf('--');
  const before = end === -1 ? argv : argv.slice(0, end);
  const behind = end === -1 ? [] : argv.slice(end + 1);
  return [
    ...before.map((arg) => (isMisread(arg) || (isRedis && isRedisValue(arg)) ? MARK + arg : arg)),
    ...behind.map((arg) => MARK + arg),
  ];
}

/** Shields a key, value or file that is named `help`, but not the value of one of the `valued` options. */
export const shieldedFromHelp = (argv: readonly string[], valued: ReadonlySet<string>): readonly string[] =>
  argv.map((arg, index) =>
    arg === 'help' && index > 0 && !valued.has(argv[index - 1] ?? '') ? MARK + arg : arg,
  );

export const plainArg = (arg: string): string => (arg.startsWith(MARK) ? arg.slice(MARK.length) : arg);

/** Removes the marks from messages of the parser. */
export const plainText = (text: string): string => text.replaceAll(MARK, '');
