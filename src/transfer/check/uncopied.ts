/** The check before a move: the users and settings that applications may need, and that no move copies. */
import type { Args } from '../../client/args.ts';
import { isList, type Reply } from '../../common/reply.ts';
import { nameText } from '../apply/apply-error.ts';
import type { CheckFinding } from './finding.ts';

/** One side of a move. What it forbids or does not know is not compared. */
export interface Side {
  ask(args: Args): Promise<Reply>;
}

const SETTINGS = [
  { command: 'CONFIG', name: 'notify-keyspace-events', preset: '' },
  { command: 'FT.CONFIG', name: 'DEFAULT_DIALECT', preset: '1' },
] as const;

const EVENT_CLASSES_OF_A = 'g$lshzxetd';

const USERS_NAMED_MAX = 10;

export async function uncopiedFindings(source: Side, target: Side): Promise<readonly CheckFinding[]> {
  const texts = [...(await aboutUsers(source, target)), ...(await aboutSettings(source, target))];
  return texts.map((text) => ({ severity: 'warning', text: `${text}, which a move does not copy` }));
}

async function aboutUsers(source: Side, target: Side): Promise<readonly string[]> {
  const users = textsIn(await source.ask(['ACL', 'USERS'])).filter((name) => name !== 'default');
  if (users.length === 0) return [];
  const [mover] = textsIn([await source.ask(['ACL', 'WHOAMI'])]);
  const known = new Set(textsIn(await target.ask(['ACL', 'USERS'])));
  const missing = known.size === 0 ? [] : users.filter((name) => name !== mover && !known.has(name));
  const names = missing.slice(0, USERS_NAMED_MAX).map((name) => nameText(Buffer.from(name, 'latin1')));
  if (missing.length > names.length) names.push('…');
  return names.length === 0 ? [] : [`only the source has the ACL users ${names.join(', ')}`];
}

async function aboutSettings(source: Side, target: Side): Promise<readonly string[]> {
  const texts: string[] = [];
  for (const { command, name, preset } of SETTINGS) {
    const valueAt = async (side: Side): Promise<string | undefined> =>
      textsIn(await side.ask([command, 'GET', name]))[1];
    const value = await valueAt(source);
    if (value === undefined || value === preset) continue;
    const other = (await valueAt(target))?.replace('A', `A${EVENT_CLASSES_OF_A}`);
    if (other !== undefined && value.split('').some((flag) => !other.includes(flag)))
      texts.push(`only the source has ${name} ${nameText(Buffer.from(value, 'latin1'))}`);
  }
  return texts;
}

/** The strings in a list, and in the lists within it. */
function textsIn(reply: Reply): readonly string[] {
  if (!isList(reply)) return [];
  return reply.flatMap((item) => (Buffer.isBuffer(item) ? item.toString('latin1') : textsIn(item)));
}
