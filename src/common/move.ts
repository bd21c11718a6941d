/**
 * The progress of a "move": a live migration of data from or to another Redis server. This state is stored in the
 * cluster's metadata log, and is sent to all servers together with the ACL users.
 *
 * Below, stages are in lower case, and the subcommands of `PIAZZA MOVE` in capitals. An inbound move verifies that the
 * cluster is empty (`checking`), and then copies data (`in`). The copied keys are deleted if it starts over
 * (`emptying`) or is aborted (`giving-up`). An outbound move only blocks clients' writes (`out`).
 *
 *            BEGIN             OPEN        KEEP
 *     none ────────► checking ──────► in ──────► ended ◄────── out ◄──────── none
 *                       │       ANEW │ ▲ OPEN             END        FENCE
 *                       │            ▼ │
 *                GIVEUP │          emptying
 *                       ▼             │ GIVEUP, also from `in`
 *                   given-up ◄─── giving-up
 *                             END
 *
 * Invariants (protocol T1)
 *   1. Clients' writes are refused until the move is `ended` or `given-up`.
 *   2. A move deletes keys only after it has reached `in`. That stage begins once the cluster has been found empty
 *      while clients' writes were refused.
 *   3. A duplicate or late step never reverts a move to an earlier stage, and never affects a different move.
 *   4. Only KEEP lets clients write to what a move has copied, since the cluster cannot tell whether that is whole.
 */
import { isName, NAME_WANTED } from './ids.ts';
import { Failure } from './reply.ts';

export const STAGES = ['checking', 'in', 'emptying', 'giving-up', 'out', 'ended', 'given-up'] as const;
const STEPS = ['begin', 'open', 'anew', 'giveup', 'keep', 'end', 'fence'] as const;

export type MoveStage = (typeof STAGES)[number];

export interface Move {
  readonly id: string;
  readonly stage: MoveStage;
}

export interface MoveChange {
  readonly step: (typeof STEPS)[number];
  readonly id: string;
  /** For `anew`: the move that this one replaces. */
  readonly previous?: string | undefined;
}

export const ID_LENGTH_MAX = 64;

/** Parses the arguments that follow `PIAZZA MOVE`. */
export function moveChangeIn([arg = '', ...ids]: readonly string[]): MoveChange | Failure {
  const step = STEPS.find((one) => one === arg.toLowerCase());
  const [id, previous] = ids;
  if (step === undefined || id === undefined || ids.length !== (step === 'anew' ? 2 : 1))
    return new Failure(
      'ERR a step of a move is BEGIN, OPEN, GIVEUP, KEEP, END or FENCE with an id, or ANEW with two',
    );
  return ids.every(isName) ? { step, id, previous } : new Failure(`ERR the id of a move is ${NAME_WANTED}`);
}

export const isUnderWay = (one: Move | undefined): one is Move =>
  one !== undefined && one.stage !== 'ended' && one.stage !== 'given-up';

/** Whether expired keys are kept: while data moves in, the source decides when a key has expired (protocol T2). */
export const keepsExpired = (one: Move | undefined): boolean => isUnderWay(one) && one.stage !== 'out';

/** For each step, maps a move's current stage to its next one. At stages that are not listed, the step is refused. */
const NEXT: Readonly<Record<MoveChange['step'], Partial<Record<MoveStage, MoveStage>>>> = {
  begin: { checking: 'checking', in: 'in', emptying: 'emptying' },
  open: { checking: 'in', emptying: 'in', in: 'in' },
  anew: { emptying: 'emptying', in: 'in' },
  giveup: {
    checking: 'given-up',
    in: 'giving-up',
    emptying: 'giving-up',
    'giving-up': 'giving-up',
    'given-up': 'given-up',
  },
  keep: { in: 'ended', ended: 'ended' },
  end: { out: 'ended', ended: 'ended', 'giving-up': 'given-up', 'given-up': 'given-up' },
  fence: { out: 'out' },
};

/** The move after this change, or why it is refused. `last`: the move that is under way, or else the last one. */
export function moveAfter(last: Move | undefined, { step, id, previous }: MoveChange): Move | string {
  const stage = last?.id === id ? NEXT[step][last.stage] : firstStage(last, step, previous);
  if (stage !== undefined) return { id, stage };
  return step === 'end' && last?.id === id && last.stage === 'in'
    ? notCutOverText(last)
    : mismatchText(last, previous ?? id);
}

const notCutOverText = (one: Move): string =>
  `${moveText(one)}, which may lack keys, and have only parts of the source's transactions: ` +
  `piazza-client move-in --cut-over completes it, and PIAZZA MOVE KEEP ${one.id} keeps it as it is`;

function firstStage(last: Move | undefined, step: MoveChange['step'], previous = ''): MoveStage | undefined {
  if (step === 'anew')
    return last?.id === previous && (last.stage === 'in' || last.stage === 'emptying')
      ? 'emptying'
      : undefined;
  if (isUnderWay(last)) return undefined;
  return step === 'begin' ? 'checking' : step === 'fence' ? 'out' : undefined;
}

const STAGE_TEXTS: Readonly<Record<MoveStage, string>> = {
  checking: 'is about to begin',
  in: 'is copying data into this cluster',
  emptying: 'is emptying this cluster to begin anew',
  'giving-up': 'is being given up',
  out: 'is copying the data out of this cluster',
  ended: 'has ended',
  'given-up': 'was given up',
};

export const moveText = ({ id, stage }: Move): string => `the move ${id} ${STAGE_TEXTS[stage]}`;

export const readOnlyText = (one: Move): string => `clients may only read: ${moveText(one)}`;

/** Explains why a request for the move `id` is refused, given the cluster's current or last move. */
export function mismatchText(last: Move | undefined, id: string): string {
  if (last?.id === id) return moveText(last);
  return isUnderWay(last) ? `another move is under way: ${moveText(last)}` : `no move ${id} is under way`;
}

const movingOut = /* @__PURE__ */ new Failure(
  "READONLY You can't write against this cluster: its data is being moved to another server.",
);
const movingIn = /* @__PURE__ */ new Failure(
  "READONLY You can't write against this cluster until the move into it is cut over.",
);

/** The errors that a client's write gets during a move. */
export const READ_ONLY_FAILURES: readonly Failure[] = [movingOut, movingIn];

export const readOnlyDuring = ({ stage }: Move): Failure => (stage === 'out' ? movingOut : movingIn);

/** The error of a batch in which a command has failed. `index` counts from 0. */
export const failedInBatch = (index: number, error: string): Failure =>
  new Failure(`ERR command ${index} of the batch failed: ${error}`);

/** Parses the error of `failedInBatch`. Undefined for any other error. */
export function failureInBatch(
  error: string,
): { readonly index: number; readonly error: string } | undefined {
  const [, index, inner] = /^ERR command (\d+) of the batch failed: (.*)$/s.exec(error) ?? [];
  return inner === undefined ? undefined : { index: Number(index), error: inner };
}
