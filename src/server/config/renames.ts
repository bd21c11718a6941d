/**
 * Combines the `rename-command` lines of a configuration. Each line sees the names that earlier lines have produced.
 */
import { REAL_NAMES, type Renames } from '../../redis/commands/command-names.ts';
import { type Complaint, complaintAbout, type Directive } from './directives.ts';

/** Applies the lines in order. Error messages never quote a command's new name, which is a secret. */
export function renamesOf(lines: readonly Directive[]): Renames | Complaint {
  let names = REAL_NAMES;
  for (const line of lines) {
    const [from, to, ...more] = line.args;
    if (from === undefined || to === undefined || more.length > 0)
      return complaintAbout(line, 'needs a command and its new name, or "" to disable it');
    const next = names.after(from, to);
    if (typeof next === 'string') return complaintAbout(line, next);
    names = next;
  }
  return names.renames;
}
