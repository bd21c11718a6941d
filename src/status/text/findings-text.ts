/**
 * A diagnosis for people at a terminal: what clients notice, the cause, and what to do.
 *
 *     degraded  reads and writes go on
 *     error     machines: the master 10.0.0.1:6379 died at 14:02, and 10.0.0.2:6379 took over
 *               → start machine 10.0.0.1:6379 again
 */
import type { Diagnosis } from '../diagnosis/diagnosis.ts';
import { type Finding, isProblem, type Level } from '../diagnosis/finding.ts';
import type { Headline } from '../diagnosis/headline.ts';
import { counted } from '../../common/text/amounts.ts';
import { type Color, type Paint, printable } from './paint.ts';

const LEVEL_COLORS: Readonly<Record<Level, Color>> = { error: 'red', warning: 'yellow', note: 'dim' };

const TONE_COLORS: Readonly<Record<Headline['tone'], Color>> = {
  good: 'green',
  warn: 'yellow',
  bad: 'red',
  unknown: 'bold',
};

const LEVEL_WIDTH = 9;

/** The maximum number of problems that the status shows. Further ones are only counted. */
const SHOWN_MAX = 5;

const headLine = ({ condition, effect, tone }: Headline, paint: Paint): string =>
  `${paint(condition, TONE_COLORS[tone])}  ${printable(effect)}`;

const causeLine = ({ level, check, text }: Finding, paint: Paint): string =>
  `${paint(level.padEnd(LEVEL_WIDTH), LEVEL_COLORS[level])}${check}: ${printable(text)}`;

const adviceLine = ({ advice }: Finding): string => `${' '.repeat(LEVEL_WIDTH)}→ ${printable(advice)}`;

/** The short form, for the status: advice only for the most urgent problem, and no notes. */
export function briefLines({ headline, findings }: Diagnosis, paint: Paint): readonly string[] {
  const [first, ...others] = findings.filter(isProblem);
  if (first === undefined) return [headLine(headline, paint)];
  const shown = others.slice(0, SHOWN_MAX - 1);
  const more = others.length - shown.length;
  return [
    headLine(headline, paint),
    causeLine(first, paint),
    adviceLine(first),
    ...shown.map((finding) => causeLine(finding, paint)),
    ...(more > 0 ? [`and ${more} more: run piazza-client doctor`] : []),
    '',
  ];
}

/** The full form, for `doctor`: every finding with its advice. */
export function findingsText({ headline, findings }: Diagnosis, paint: Paint, version?: string): string {
  const paragraphs = findings.map((finding) => `${causeLine(finding, paint)}\n${adviceLine(finding)}\n\n`);
  const countOf = (level: Level): number => findings.filter((one) => one.level === level).length;
  const errors = countOf('error');
  const warnings = countOf('warning');
  const sum =
    errors + warnings === 0
      ? paint('no problems found', 'green')
      : `${counted(errors, 'error', 'errors')}, ${counted(warnings, 'warning', 'warnings')}`;
  return `${headLine(headline, paint)}\n${paragraphs.join('')}${version === undefined ? '' : `${version}\n`}${sum}\n`;
}
