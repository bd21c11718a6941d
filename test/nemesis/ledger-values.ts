/**
 * The values of the ledger for `--documents`. The contents of each follow from the number of its steps. A step is a script
 * that does nothing unless the value is at the step before, so an unknown outcome is simply tried again.
 */
import { isDeepStrictEqual } from 'node:util';

import type { Answer } from '../judge/history.ts';

export type Ask = (...args: readonly string[]) => Promise<Answer>;

export interface LedgerValue {
  readonly key: string;
  /** Creates the value, unless it exists. */
  readonly creation: readonly string[];
  /** The command that follows so many steps. It returns how many there are then. */
  stepAfter(steps: number): readonly string[];
  /** The number of steps that the value has made, or NaN if its contents are not exactly those. */
  stepsIn(ask: Ask): Promise<number>;
}

const times = <Item>(length: number, itemOf: (at: number) => Item): Item[] =>
  Array.from({ length }, (_, at) => itemOf(at));

/** Its length varies, so that pieces grow and shrink. */
const entryOf = (step: number): string => `${step}:${'x'.repeat(Math.abs(step * 7) % 41)}`;

const stepOf = (count: string, changes: string): string => `
local function steps() return tonumber(${count}) end
if steps() == tonumber(ARGV[1]) then ${changes} end
return steps()`;

const creationOf = (key: string, name: string, ...args: readonly string[]): readonly string[] => [
  'EVAL',
  `if redis.call('EXISTS', KEYS[1]) == 0 then redis.call('${name}', KEYS[1], unpack(ARGV)) end`,
  '1',
  key,
  ...args,
];

const DOCUMENT_STEP = stepOf(
  "redis.call('JSON.GET', KEYS[1], '.steps')",
  `redis.call('JSON.ARRAPPEND', KEYS[1], '$.log', ARGV[2])
   redis.call('JSON.ARRPOP', KEYS[1], '$.log', 0)
   redis.call('JSON.SET', KEYS[1], '$.table.' .. ARGV[3], ARGV[2])
   redis.call('JSON.TOGGLE', KEYS[1], '$.isOdd')
   redis.call('JSON.NUMINCRBY', KEYS[1], '.steps', 1)`,
);

function textOf(width: number, steps: number): string {
  const recent = times(width, (at) => steps - width + at);
  const lastAt = (place: number): number => place + width * Math.floor((steps - 1 - place) / width);
  const table = Object.fromEntries(recent.map((_, place) => [`k${place}`, entryOf(lastAt(place))]));
  return JSON.stringify({ steps, log: recent.map(entryOf), isOdd: steps % 2 === 1, table });
}

/** `width` is the number of entries in the document's log, and in its table. */
function documentOf(width: number): LedgerValue {
  const key = `document:${width}`;
  return {
    key,
    creation: ['JSON.SET', key, '$', textOf(width, 0), 'NX'],
    stepAfter: (steps) => [
      'EVAL',
      DOCUMENT_STEP,
      '1',
      key,
      `${steps}`,
      `"${entryOf(steps)}"`,
      `k${steps % width}`,
    ],
    async stepsIn(ask) {
      const text = String(await ask('JSON.GET', key));
      const steps = Number(/^\{"steps":(\d+)/.exec(text)?.[1]);
      return text === textOf(width, steps) ? steps : NaN;
    },
  };
}

/** A step adds a sample, and raises that of half its time by 1. */
const SERIES_STEP = stepOf(
  "redis.call('TS.GET', KEYS[1])[1]",
  `redis.call('TS.ADD', KEYS[1], ARGV[1] + 1, ARGV[1] + 1)
   redis.call('TS.ADD', KEYS[1], math.floor(ARGV[1] / 2), 1)`,
);

const series: LedgerValue = {
  key: 'series',
  creation: creationOf('series', 'TS.ADD', '0', '0', 'DUPLICATE_POLICY', 'sum'),
  stepAfter: (steps) => ['EVAL', SERIES_STEP, '1', 'series', `${steps}`],
  async stepsIn(ask) {
    const samples = (await ask('TS.RANGE', 'series', '-', '+')) as readonly Answer[];
    const steps = samples.length - 1;
    const due = times(steps + 1, (at) => [at, `${at + Math.max(0, Math.min(2, steps - 2 * at))}`]);
    return isDeepStrictEqual(samples, due) ? steps : NaN;
  },
};

const FILTER_STEP = stepOf("redis.call('BF.CARD', KEYS[1])", "redis.call('BF.ADD', KEYS[1], ARGV[2])");

/** The filter grows many times, and is so precise that no item is taken for another. */
const filter: LedgerValue = {
  key: 'filter',
  creation: creationOf('filter', 'BF.RESERVE', '0.000000000001', '20'),
  stepAfter: (steps) => ['EVAL', FILTER_STEP, '1', 'filter', `${steps}`, entryOf(steps)],
  async stepsIn(ask) {
    const steps = Number(await ask('BF.CARD', 'filter'));
    const known = await ask('BF.MEXISTS', 'filter', ...times(steps + 1, entryOf));
    const due = times(steps + 1, (at) => Number(at < steps));
    return isDeepStrictEqual(known, due) ? steps : NaN;
  },
};

const VECTORS_STEP = stepOf(
  "redis.call('VCARD', KEYS[1]) - 1",
  "redis.call('VADD', KEYS[1], 'VALUES', 2, ARGV[1] % 2, 1, ARGV[2], 'NOQUANT', 'SETATTR', '{\"n\":' .. ARGV[1] .. '}')",
);

/** Even steps add vectors in the direction of the query, and odd ones at an angle to it. */
const vectors: LedgerValue = {
  key: 'vectors',
  creation: creationOf('vectors', 'VADD', 'VALUES', '2', '0', '-1', 'first', 'NOQUANT'),
  stepAfter: (steps) => ['EVAL', VECTORS_STEP, '1', 'vectors', `${steps}`, entryOf(steps)],
  async stepsIn(ask) {
    const query = 'vectors VALUES 2 0 1 WITHATTRIBS COUNT 1000000'.split(' ');
    const found = (await ask('VSIM', ...query)) as readonly Answer[];
    const steps = found.length / 2 - 1;
    const namesOf = (parity: number): string[] =>
      times(steps, entryOf)
        .filter((_, at) => at % 2 === parity)
        .sort();
    const due = [0, 1].flatMap(namesOf).flatMap((name) => [name, `{"n":${parseInt(name)}}`]);
    return isDeepStrictEqual(found, [...due, 'first', null]) ? steps : NaN;
  },
};

/** Of the documents, one is one record, one is cut at its first change, and one is on pages. */
export const LEDGER_VALUES: readonly LedgerValue[] = [
  ...[5, 600, 12_000].map(documentOf),
  series,
  filter,
  vectors,
];
