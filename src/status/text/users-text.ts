/**
 * The warnings in the status, the log and `doctor` when ACL users differ between servers' config files, or were changed
 * at run time.
 */
import type { UsersStatus } from '../../common/message/admin.ts';
import { joined, named, type Phrase, phrase } from '../../common/text/phrase.ts';

export function differingPhrase({ groups }: UsersStatus): Phrase | undefined {
  if (groups.length <= 1) return undefined;
  const sides = joined(
    groups.map((names) => joined(names.map(named))),
    ' | ',
  );
  return phrase`the servers' configurations differ in users or passwords (${sides}): a file changes the users only where it is edited`;
}

export const overriddenText = ({ isOverridden }: UsersStatus): string | undefined =>
  isOverridden
    ? 'users or passwords were changed at run time: the configuration applies again once every server has restarted'
    : undefined;

export const outdatedText = ({ areFilesOutdated }: UsersStatus): string | undefined =>
  areFilesOutdated === true
    ? "the servers' configurations agree, but differ from the saved users, which come from a later save or edit"
    : undefined;

export const SAVE_ADVICE =
  'to keep the change, make it in the password file or configuration of every server; with a redis.conf or a users file, you can send CONFIG REWRITE or ACL SAVE instead';
