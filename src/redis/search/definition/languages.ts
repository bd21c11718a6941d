/** The languages of RediSearch, and which of them have a stemmer here. */
import { unsupported } from '../errors.ts';

export const LANGUAGE_PRESET = 'english';

/** All languages, indexed by the number that RediSearch uses for each in RDB files. */
export const LANGUAGES: readonly string[] = [
  'english arabic basque catalan chinese danish dutch finnish french german greek hindi hungarian italian indonesian',
  'irish lithuanian nepali norwegian portuguese romanian russian spanish swedish tamil turkish armenian serbian yiddish',
].flatMap((line) => line.split(' '));

const UNSUPPORTED = 'chinese greek hindi indonesian lithuanian nepali serbian yiddish'.split(' ');

/** The name in lower case, if the language is supported. */
export function languageNamed(text: string): string | undefined {
  const name = text.toLowerCase();
  return LANGUAGES.includes(name) && !UNSUPPORTED.includes(name) ? name : undefined;
}

/** @throws Refusal if RediSearch supports the language but Piazza does not. */
export function refuseUnsupportedLanguage(text: string): void {
  const name = text.toLowerCase();
  if (UNSUPPORTED.includes(name)) throw unsupported(`LANGUAGE ${name}`);
}
