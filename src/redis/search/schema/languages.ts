/** The languages of RediSearch, and which of them have a stemmer here. */
import { unsupported } from '../errors.ts';

export const LANGUAGE_PRESET = 'english';

/** Chinese has no stemmer, and a tokenizer of its own. */
export const CHINESE = 'chinese';

/** All languages, indexed by the number that RediSearch uses for each in RDB files. */
export const LANGUAGES: readonly string[] = [
  'english arabic basque catalan chinese danish dutch finnish french german greek hindi hungarian italian indonesian',
  'irish lithuanian nepali norwegian portuguese romanian russian spanish swedish tamil turkish armenian serbian yiddish',
].flatMap((line) => line.split(' '));

const UNSUPPORTED = 'greek hindi indonesian lithuanian nepali serbian yiddish'.split(' ');

/** The name in lower case, if the language is supported. */
export function languageNamed(text: string): string | undefined {
  const name = text.toLowerCase();
  return LANGUAGES.includes(name) && !UNSUPPORTED.includes(name) ? name : undefined;
}

/** Whether RediSearch supports the language but Piazza does not. */
export const isUnsupportedLanguage = (text: string): boolean => UNSUPPORTED.includes(text.toLowerCase());

export function refuseUnsupportedLanguage(text: string): void {
  if (isUnsupportedLanguage(text)) throw unsupported(`LANGUAGE ${text.toLowerCase()}`);
}
