/** The steps of a round that write: they store pages of new trees, and log the seal (protocol, Y5 and Y11). */
import { fault } from '../../../common/fault.ts';
import { databaseOf, isHidden, type Key, PAGES } from '../../../common/ids.ts';
import { VALUE_BYTES_MAX, withSpare } from '../../../common/limits.ts';
import { draw } from '../../../common/memory/drawing.ts';
import { readOnlyDuring } from '../../../common/move.ts';
import { KeyMap } from '../../../common/util/key-map.ts';
import { encoded } from '../../../common/wire/layout.ts';
import { CommandError } from '../../../redis/keyspace/command-error.ts';
import { pageKey } from '../../../redis/keyspace/pages/write-set-pages.ts';
import type { WriteSet } from '../../../redis/keyspace/write-set.ts';
import { SEAL, SEAL_KEY, type SealRecord } from '../../../redis/rounds/records.ts';
import type { Outcome, Run, Stage } from '../../../redis/rounds/steps.ts';
import { takesPagesAtOnce } from '../../persistence/page-budget.ts';
import type { Doing } from './doing.ts';
import { noteUses } from './holding-steps.ts';
import { PlainWork } from './plain-work.ts';

const SEAL_BYTES_MAX = withSpare(VALUE_BYTES_MAX);

const TOO_LARGE = new CommandError(
  fault('LIMIT', 'commands over several partitions change at most 128 MiB in each of them'),
);

const NO_PAGES = new CommandError(fault('NOSPACE'));

const NO_PAGES_YET = new CommandError(
  fault('TRYAGAIN', 'a slave with little disk space must store earlier writes first'),
);

const idTaken: Outcome = {
  kind: 'failed',
  error: fault('TRYAGAIN', 'a new page has the id of another').text,
};

const isAnyTaken = (base: WriteSet, keys: readonly Key[]): boolean =>
  keys.some((key) => databaseOf(key) !== PAGES || base.find(key) !== undefined);

/** The outcome if the partition does not take the writes of tangled jobs. */
function refusalOf({ state: { move }, base }: Doing, isHeedful: boolean): Outcome | undefined {
  const refusal =
    move === undefined ? (isHeedful ? undefined : base.scripts?.refusalToGrow) : readOnlyDuring(move);
  return refusal && { kind: 'full', error: refusal.text };
}

const stagedBy = (hold: Doing['hold']): SealRecord['staged'] => hold.seal?.staged ?? [];

/** A first seal, without effects, names the new trees. So they are removed if the round ends here. */
export function stage(doing: Doing, { roots, pages, isHeedful }: Stage): Outcome {
  const { hold, base } = doing;
  const refusal = refusalOf(doing, isHeedful);
  if (refusal !== undefined) return refusal;
  if (
    isAnyTaken(
      base,
      pages.map(({ key }) => key),
    )
  )
    return idTaken;
  base.replay({ effects: pages });
  const staged = [...stagedBy(hold), ...roots];
  putSeal(doing, { round: hold.round, hasAllKeys: false, keys: [], effects: [], planted: [], staged });
  return { kind: 'ok' };
}

export function seal(doing: Doing, { tangled, uses, pieces }: Run): Outcome {
  const { hold, base } = doing;
  const refusal = tangled && refusalOf(doing, tangled.isHeedful);
  if (refusal !== undefined) return refusal;
  if (tangled !== undefined && isAnyTaken(base, tangled.fresh.map(pageKey))) return idTaken;
  const work = new PlainWork(doing, tangled);
  noteUses(doing, uses, work.writeSet.databaseMap);
  const ran = work.run(pieces);
  if (ran.kind === 'strayed') return ran;
  const { effects, writeSet } = work;
  takePages(doing, effects.length);
  const others = new KeyMap<Key>();
  for (const key of [...hold.keys.list(), ...work.usedKeys]) others.set(key, key);
  if (others.size > 0) for (const { key } of effects) if (!isHidden(key)) others.delete(key);
  const { round } = hold;
  // A look at all keys needs no seal: the hold is confirmed instead (Y8).
  const hasAllKeys = tangled?.databases !== undefined;
  const staged = stagedBy(hold);
  putSeal(doing, { round, hasAllKeys, keys: others.list(), effects, planted: writeSet.planted, staged });
  hold.changes = work.changes;
  return ran;
}

function takePages({ state }: Doing, keys: number): void {
  const takes = takesPagesAtOnce(state.host, keys);
  if (takes !== 'yes') throw takes === 'never' ? NO_PAGES : NO_PAGES_YET;
}

function putSeal({ hold, base }: Doing, record: SealRecord): void {
  const size = SEAL.sizeOf(record);
  if (size > SEAL_BYTES_MAX) throw TOO_LARGE;
  draw(size);
  base.set(SEAL_KEY, encoded(SEAL, record));
  hold.seal = record;
}
