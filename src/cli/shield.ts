/**
 * Protects values from the option parser.
 *
 * yargs loses words after `--` when it fills positional arguments, reads a lone `-` as an empty text, and takes `-5`
 * for an option. So such a word gets a zero byte in front, which cannot occur in a real argument, and loses it again
 * after parsing.
 *
 *     put greeting -- --hello     →   put greeting ␀--hello     →   key "greeting", value "--hello"
 *
 * Invariant: `plainWord` returns each shielded word as it was typed, even if it began with zero bytes.
 */
const MARK = '\0';

const isMisread = (word: string): boolean => word === '-' || word.startsWith(MARK) || /^-\.?\d/.test(word);

/**
 * Redis arguments that the parser would misread: `-inf` and the like (a single letter, as in `-n`, is an option), and
 * `help`, which as the last word would print our help.
 */
const isRedisValue = (word: string): boolean => /^-[^-]./s.test(word) || word === 'help';

/** Makes the arguments safe to parse, and removes the `--`. `isRedis`: whether they are a Redis command. */
export function shielded(argv: readonly string[], isRedis = false): readonly string[] {
  const end = argv.indexOf('--');
  const before = end === -1 ? argv : argv.slice(0, end);
  const behind = end === -1 ? [] : argv.slice(end + 1);
  return [
    ...before.map((word) => (isMisread(word) || (isRedis && isRedisValue(word)) ? MARK + word : word)),
    ...behind.map((word) => MARK + word),
  ];
}

export const plainWord = (word: string): string => (word.startsWith(MARK) ? word.slice(MARK.length) : word);

/** Removes the marks from messages of the parser. */
export const plainText = (text: string): string => text.replaceAll(MARK, '');
