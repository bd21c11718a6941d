/** The setup of piazza-server for the text of a file, or the complaints about it. */
import { commandArgsOf, directivesIn } from '../../../src/server/config/directives.ts';
import { type Setup, setupOf } from '../../../src/server/config/setup.ts';

export const hash = (password: string): string =>
  Buffer.from(password, 'latin1').toString('hex').padStart(64, '0');
const pathOf = (...parts: readonly string[]): string =>
  parts.reduce(
    (path, part) => (part.startsWith('/') ? part : part === '.' ? path : `${path}/${part}`),
    '/cwd',
  );

function outcomeOf(text: string, argv: readonly string[] = [], env = {}) {
  const lines = Buffer.from(text).toString('latin1').split('\n');
  return setupOf([...directivesIn('redis.conf', lines), ...commandArgsOf(argv).flags], {
    env,
    hash,
    pathOf,
  });
}

export function setup(text: string, argv: readonly string[] = [], env = {}): Setup {
  const outcome = outcomeOf(text, argv, env);
  if ('complaints' in outcome) throw new Error(outcome.complaints.join('\n'));
  return outcome;
}

export function complaints(text: string, argv: readonly string[] = []): string {
  const outcome = outcomeOf(text, argv);
  return 'complaints' in outcome ? outcome.complaints.join('\n') : '';
}
