/** Findings about ACL users that differ between the servers' config files, or were changed at run time. */
import { differingPhrase, outdatedText, overriddenText, SAVE_ADVICE } from '../text/users-text.ts';
import type { Finding } from './finding.ts';
import type { Observations } from './observations.ts';
import { wordingOf } from '../text/wording.ts';
import type { Phrase } from '../../common/text/phrase.ts';

const ALIKE =
  'CONFIG REWRITE or ACL SAVE at any server keeps the users in force. To make the files alike, give every server the same requirepass, user lines or files, and restart those that you have changed';

export function usersFindings({ status }: Observations): readonly Finding[] {
  const { users } = status;
  if (users === undefined) return [];
  const warning = (text: Phrase | undefined, advice: string): readonly Finding[] =>
    text === undefined ? [] : [{ level: 'warning', check: 'users', text: wordingOf(status)(text), advice }];
  return [
    ...warning(differingPhrase(users), ALIKE),
    ...warning(outdatedText(users), SAVE_ADVICE),
    ...warning(overriddenText(users), SAVE_ADVICE),
  ];
}
