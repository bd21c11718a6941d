/** Which files `npm test` runs. `npm run test:long` runs all others. */
import { durationOf } from './durations.ts';
import { isContract, isUnit, measuresTime, smokeFiles } from './files.ts';

const UNIT_SECONDS_MAX = 5;

const isShort = (file: string): boolean =>
  !file.includes('/long/') && durationOf(file).seconds <= UNIT_SECONDS_MAX;

export const isUsual = (file: string): boolean =>
  isUnit(file) ? isShort(file) || isContract(file) : smokeFiles.includes(file);

export const isLongSimulation = (file: string): boolean =>
  /^test\/(simulation|contract)\//.test(file) && !isUsual(file);

/** A unit test that measures no time comes to the same result however little processor time it gets. */
export const mayYield = (file: string): boolean => isUnit(file) && !isUsual(file) && !measuresTime(file);
