/** Findings about configurations whose users differ from each other, or from those in force. */
import { differingText, overriddenText } from '../text/users-text.ts';
import type { Finding } from './finding.ts';
import type { Observations } from './observations.ts';

const ALIKE =
  'give every server the same requirepass, user lines or files, and restart those that you have changed';
const SAVE =
  'to keep the change, make it in the configuration of every server; with a users file, send ACL SAVE to each';

export function usersFindings({ status: { users } }: Observations): readonly Finding[] {
  if (users === undefined) return [];
  const warning = (text: string | undefined, advice: string): readonly Finding[] =>
    text === undefined ? [] : [{ level: 'warning', check: 'users', text, advice }];
  return [...warning(differingText(users), ALIKE), ...warning(overriddenText(users), SAVE)];
}
