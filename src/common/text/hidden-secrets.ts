/** A command line without its passwords, for the process list. */

const HIDDEN = '***';

const SECRET_OPTION = '(?:-a|--[a-z-]*(?:pass|password|auth))';
const ALONE = new RegExp(`^${SECRET_OPTION}$`, 'i');
const WITH_VALUE = new RegExp(`^(${SECRET_OPTION}[= ]).*$`, 'is');

/** The new name of a command is a secret, too. */
const RENAMING = /^--rename-command$/i;

/**
 * Matches the password in an argument's first URL, up to the argument's last `@`. User info without a colon is treated
 * as a password.
 */
const IN_URL = /^((?:(?!:\/\/).){0,1024}:\/\/(?:[^:/@]*:)?).*@/s;

/** A rule of `--user` that adds or removes a password. */
const RULE = /(^|\s)([<>])\S+/g;

export const withoutSecrets = (args: readonly string[]): readonly string[] =>
  args.map((arg, place) =>
    ALONE.test(args[place - 1] ?? '') || (arg !== '' && RENAMING.test(args[place - 2] ?? ''))
      ? HIDDEN
      : arg.replace(WITH_VALUE, `$1${HIDDEN}`).replace(IN_URL, `$1${HIDDEN}@`).replace(RULE, `$1$2${HIDDEN}`),
  );
