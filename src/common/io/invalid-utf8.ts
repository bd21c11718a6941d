/**
 * Finds command-line arguments and environment variables that are not valid UTF-8. Node replaces invalid bytes with
 * U+FFFD, which would silently change a key, a path or a password.
 *
 * A literal U+FFFD must still be allowed, so the check reads the original bytes from /proc/self/cmdline and
 * /proc/self/environ (proc(5)). On systems other than Linux, it finds nothing.
 */
import { readFileSync } from 'node:fs';

import { VARIABLE_PREFIX } from '../config/setting.ts';
import { isUtf8 } from './plain-text.ts';

const REPLACED = '\ufffd';

const ADVICE = 'is not UTF-8. Use a terminal and a locale with UTF-8';

type Env = Readonly<Record<string, string | undefined>>;

/**
 * Returns an error message for each invalid argument or variable of this process. The messages omit the values, which
 * may be passwords.
 */
export function invalidArgs(argv: readonly string[], env: Env): readonly string[] {
  const isSuspect = argv.some((arg) => arg.includes(REPLACED));
  // What comes before our arguments belongs to Node.
  const typed = isSuspect ? partsOf('/proc/self/cmdline').slice(-argv.length) : [];
  const suspects = Object.keys(env).filter(
    (name) => name.startsWith(VARIABLE_PREFIX) && env[name]?.includes(REPLACED) === true,
  );
  const variables = suspects.length > 0 ? partsOf('/proc/self/environ') : [];
  return [
    ...typed.flatMap((arg, index) => (isUtf8(arg) ? [] : [`argument ${index + 1} ${ADVICE}`])),
    ...suspects
      .filter((name) =>
        variables.some((one) => !isUtf8(one) && one.toString('latin1').startsWith(`${name}=`)),
      )
      .map((name) => `${name} ${ADVICE}`),
  ];
}

/** The NUL-terminated strings in a file. */
function partsOf(file: string): readonly Buffer[] {
  let text: string;
  try {
    text = readFileSync(file, 'latin1');
  } catch {
    return []; // This system has no such file.
  }
  return text
    .split('\0')
    .slice(0, -1)
    .map((part) => Buffer.from(part, 'latin1'));
}
