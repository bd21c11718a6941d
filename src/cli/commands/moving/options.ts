/** The options shared by `move-in` and `move-out`. */
import { Misuse } from '../../run-errors.ts';
import { UsageError } from '../../../client/errors.ts';
import type { ControlCommand } from '../../../transfer/move/control-socket.ts';
import { indexPattern } from '../../../transfer/skipped-keys.ts';
import { plainArg } from '../../value-escaping.ts';

const PAUSE_SECONDS = 3;
const SECONDS_MAX = 86_400;

export const SKIP_INDEX_OPTION = {
  'skip-index': {
    type: 'string',
    array: true,
    nargs: 1,
    describe: 'leave out the search indexes whose names match this pattern; repeat it for several',
  },
} as const;

export const SKIP_OPTION = {
  skip: {
    type: 'string',
    array: true,
    requiresArg: true,
    describe: 'leave out the keys that match this pattern, as in KEYS; repeat it for several',
  },
  ...SKIP_INDEX_OPTION,
} as const;

/** The patterns of `--skip` and `--skip-index` as one list, or undefined if neither is given. */
export function skipOf({
  skip = [],
  'skip-index': indexes = [],
}: Partial<Record<keyof typeof SKIP_OPTION, readonly string[] | undefined>>): readonly string[] | undefined {
  const patterns = [...skip.map(plainArg), ...indexes.map(plainArg).map(indexPattern)];
  return patterns.length === 0 ? undefined : patterns;
}

export const CONTROL_OPTIONS = {
  'cut-over': {
    type: 'boolean',
    describe: 'fence the writers of the source, copy the rest, compare, and end the move',
  },
  pause: {
    type: 'string',
    requiresArg: true,
    describe: 'with --cut-over: seconds for which writes may be blocked before the cut-over is rolled back',
    defaultDescription: `${PAUSE_SECONDS}`,
  },
  'writers-stopped': {
    type: 'boolean',
    describe: 'with --cut-over: you have stopped the writers, so it needs no fence and may take any time',
  },
  'give-up': { type: 'boolean', describe: 'end the move, and leave the source as it was' },
} as const;

interface MoveArgs {
  readonly 'cut-over'?: boolean | undefined;
  readonly pause?: string | undefined;
  readonly 'writers-stopped'?: boolean | undefined;
  readonly unverified?: boolean | undefined;
  readonly 'give-up'?: boolean | undefined;
}

export function controlCommandOf(args: MoveArgs): ControlCommand | undefined {
  const {
    'cut-over': isCutOver = false,
    'give-up': isGiveUp = false,
    'writers-stopped': areWritersStopped = false,
    pause,
  } = args;
  if (isCutOver && isGiveUp) throw new Misuse('--cut-over and --give-up cannot be given together');
  if (isCutOver)
    return {
      kind: 'cut-over',
      areWritersStopped,
      isUnverified: args.unverified,
      pauseMs: Math.max(1, millisecondsOf('pause', pause ?? `${PAUSE_SECONDS}`)),
    };
  if (areWritersStopped || pause !== undefined)
    throw new Misuse('--pause and --writers-stopped belong to --cut-over');
  return isGiveUp ? { kind: 'give-up' } : undefined;
}

export function millisecondsOf(option: string, seconds: string): number {
  if (!/^\d+(\.\d+)?$/.test(seconds) || Number(seconds) > SECONDS_MAX)
    throw new UsageError(`--${option} must be a number of seconds, up to ${SECONDS_MAX}`);
  return Math.round(1_000 * Number(seconds));
}
