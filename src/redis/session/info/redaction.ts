/** Takes passwords out of a command before it is kept or shown, as Redis does. */
import { EMPTY } from '../../../common/util/empty.ts';
import { isWord } from '../../commands/parse/word.ts';
import { innermostAt } from '../../commands/piazza/subcommands.ts';

const REDACTED = Buffer.from('(redacted)');

const SECRET_SETTING = /pass|auth|secret/i;

/** Longer than the name of any setting. */
const NAME_BYTES_MAX = 64;

/** Its options follow these, and may have a password. */
const MIGRATE_WORDS = 6;

export function redacted(args: readonly Buffer[]): readonly Buffer[] {
  const at = innermostAt(args);
  const [name = EMPTY, word = EMPTY] = args.slice(at, at + 2);
  if (isWord(name, 'auth') || isWord(name, 'hello')) return [...args.slice(0, at + 1), REDACTED];
  if (isWord(name, 'migrate')) return args.map((arg, place) => (place < at + MIGRATE_WORDS ? arg : REDACTED));
  if (isWord(name, 'acl') && isWord(word, 'setuser'))
    return args.map((arg, place) => (place < at + 2 ? arg : REDACTED));
  if (!isWord(name, 'config') || !isWord(word, 'set')) return args;
  const isSecret = (place: number): boolean =>
    place > at + 2 && SECRET_SETTING.test(args[place - 1]?.toString('latin1', 0, NAME_BYTES_MAX) ?? '');
  return args.map((arg, place) => (isSecret(place) ? REDACTED : arg));
}
