/**
 * The findings of `doctor` for people.
 *
 *     error    machines: machine 10.0.0.2:6379 is down
 *              → nothing listens at its port: start it
 *
 *     1 error, 0 warnings
 */
import { counted } from '../../../common/text/amounts.ts';
import type { Finding, Level } from '../../../common/diagnosis/finding.ts';
import { type Color, type Paint, printable } from './paint.ts';

const COLORS: Readonly<Record<Level, Color>> = { error: 'red', warning: 'yellow', note: 'dim' };

const LEVEL_WIDTH = 9;

export function findingsText(findings: readonly Finding[], paint: Paint): string {
  const paragraphs = findings.map(
    ({ level, check, text, advice }) =>
      `${paint(level.padEnd(LEVEL_WIDTH), COLORS[level])}${check}: ${printable(text)}\n` +
      `${' '.repeat(LEVEL_WIDTH)}→ ${printable(advice)}\n\n`,
  );
  const countOf = (level: Level): number => findings.filter((one) => one.level === level).length;
  const [errors, warnings] = [countOf('error'), countOf('warning')];
  const sum =
    errors + warnings === 0
      ? paint('no problems found', 'green')
      : `${counted(errors, 'error', 'errors')}, ${counted(warnings, 'warning', 'warnings')}`;
  return `${paragraphs.join('')}${sum}\n`;
}
