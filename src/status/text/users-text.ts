/** What status, log and `doctor` say about users that are not simply those of the configuration. */
import type { UsersStatus } from '../../common/message/admin.ts';
import { joined, named, type Phrase, phrase } from '../../common/text/phrase.ts';

export function differingPhrase({ groups }: UsersStatus): Phrase | undefined {
  if (groups.length <= 1) return undefined;
  const sides = joined(
    groups.map((names) => joined(names.map(named))),
    ' | ',
  );
  return phrase`the servers' configurations differ in users or passwords (${sides}): only what all allow is in force`;
}

export const overriddenText = ({ isOverridden }: UsersStatus): string | undefined =>
  isOverridden
    ? 'users or passwords were changed at run time: the configuration applies again once every server has restarted'
    : undefined;
