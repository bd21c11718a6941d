/** The options shared by `move-in` and `move-out`. */
import { Misuse } from '../../run-errors.ts';
import { UsageError } from '../../../client/errors.ts';
import type { ControlCommand } from '../../../transfer/move/control-socket.ts';
import { indexPattern, partPattern } from '../../../transfer/skipped-keys.ts';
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

export const OTHER_VERSION_OPTION = {
  'other-version': {
    type: 'boolean',
    describe: 'accept that searches give other results, because the cluster has another --redis-version',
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
  'without-functions': {
    type: 'boolean',
    describe: 'do without the functions if FUNCTION DUMP is forbidden',
  },
  'without-unlisted': {
    type: 'boolean',
    describe:
      'do without what RediSearch cannot list: dictionaries, aliases before 8.10, and options such as TEMPORARY',
  },
} as const;

interface SkipArgs {
  readonly skip?: readonly string[] | undefined;
  readonly 'skip-index'?: readonly string[] | undefined;
  readonly 'without-functions'?: boolean | undefined;
  readonly 'without-unlisted'?: boolean | undefined;
}

/** The options of `SKIP_OPTION` as one list, or undefined if none is given. */
export function skipOf(args: SkipArgs): readonly string[] | undefined {
  const { skip = [], 'skip-index': indexes = [] } = args;
  const parts = (['functions', 'unlisted'] as const).filter((part) => args[`without-${part}`] === true);
  const patterns = [
    ...skip.map(plainArg),
    ...indexes.map(plainArg).map(indexPattern),
    ...parts.map(partPattern),
  ];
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
