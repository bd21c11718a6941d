/**
 * Shared by the commands that read an archive: loading its catalog, choosing a base backup for a given time, and
 * replaying from that backup.
 */
import { AbortedError } from '../../client/errors.ts';
import { counted } from '../../common/text/amounts.ts';
import type { World } from '../../transfer/context.ts';
import { barText, ProgressBar } from '../../transfer/progress.ts';
import type { Catalog, UsableBackup } from '../catalog.ts';
import { cutFor } from '../cuts.ts';
import { ArchiveError } from '../error.ts';
import {
  type Head,
  type Manifest,
  manifestShape,
  partShape,
  type RingCut,
  segmentShape,
} from '../objects.ts';
import { Replay } from '../replay.ts';
import type { Shape } from '../../common/wire/shape.ts';
import type { Archive } from './archive.ts';
import type { Opened } from './envelope.ts';
import { ABOUT, baseName, idText, partName, segmentName } from './names.ts';
import type { DiskScratch } from './scratch.ts';
import { intervalText, timeText } from './times.ts';
import type { ConsistentCut } from '../consistent-cut.ts';
import { rollForward } from '../roll-forward.ts';

/** How often progress is printed when there is no terminal. */
const LINE_MS = 30_000;

export interface RestoreContext {
  readonly archive: Archive;
  readonly world: World;
  readonly signal: AbortSignal;
  readonly json: boolean;
}

/** What is needed to show progress, and to be interrupted. */
export type ProgressContext = Pick<RestoreContext, 'world' | 'signal'>;

export async function catalogOf({ archive, world }: RestoreContext): Promise<Catalog> {
  const about = await archive.about();
  const catalog = await archive.catalog();
  if (about === undefined && catalog.isEmpty)
    throw new ArchiveError(`there is no archive at ${archive.bucket.place}`);
  // Only a warning, since each object is self-describing.
  if (about === undefined) world.complain(`piazza-archive: ${ABOUT} is missing`);
  return catalog;
}

/** A warning if some objects are in cold storage, and so cannot be read. */
export const coldIn = ({ cold }: Catalog): readonly string[] =>
  cold === undefined
    ? []
    : [
        `${counted(cold.count, 'object is', 'objects are')} in the storage class ${cold.storageClass}, and count as missing until they are restored from there`,
      ];

/** A line for each object that is needed and not there. */
export function missingIn(catalog: Catalog): readonly string[] {
  const parts = catalog.bases.flatMap((base) => {
    const number = catalog.lackedPartOf(base);
    const folder = catalog.parts.get(base.id);
    if (number === undefined) return [];
    return folder === undefined
      ? `the parts of ${baseName(base)} are missing`
      : `${partName(folder, number)} is missing`;
  });
  const segments = catalog
    .missingSegments()
    .map(
      ({ id, before }) => `the segment ${idText(id)} is missing in log/, shortly before ${timeText(before)}`,
    );
  return [...coldIn(catalog), ...parts, ...segments];
}

/**
 * The base backups that can restore a time, the newest first. By default it is the latest time.
 * @throws ArchiveError if there is none.
 */
export function basesFor(
  catalog: Catalog,
  wanted: number | undefined,
): { at: number; bases: readonly UsableBackup[] } {
  const intervals = catalog.intervals();
  const at = wanted ?? intervals.at(-1)?.to ?? 0;
  const bases = catalog.usableBackups().filter(({ from, to }) => from <= at && at <= to);
  const [missing] = missingIn(catalog);
  if (bases.length > 0) return { at, bases: bases.reverse() };
  const before = intervals.findLast(({ to }) => to < at);
  const after = intervals.find(({ from }) => from > at);
  const near = [before, after].flatMap((one) => (one === undefined ? [] : intervalText(one)));
  const where =
    before === undefined ? 'before the archive' : after === undefined ? 'after its end' : 'in a gap';
  const why =
    near.length === 0
      ? 'the archive has no complete base backup'
      : `${timeText(at)} is ${where}: it can restore ${near.join(', and ')}`;
  throw new ArchiveError(missing === undefined ? why : `${why}; ${missing}`);
}

/** Shows the progress of long work: as a bar on a terminal, and otherwise in lines. */
export class ProgressMeter {
  readonly #context: ProgressContext;
  readonly #name: string;
  readonly #bar: ProgressBar;
  #saidMs: number;

  constructor(context: ProgressContext, name: string) {
    this.#context = context;
    this.#name = name;
    this.#bar = new ProgressBar(name, context.world);
    this.#saidMs = context.world.monotonicMs();
  }

  /** @throws AbortedError if the command was interrupted. */
  show(share: number, detail: string): void {
    const { world, signal } = this.#context;
    if (signal.aborted) throw new AbortedError(true);
    this.#bar.draw(() => `${this.#name}  ${barText(share)}  ${detail}`);
    if (world.terminal.err || world.monotonicMs() - this.#saidMs < LINE_MS) return;
    this.#saidMs = world.monotonicMs();
    world.complain(`${this.#name}: ${Math.floor(100 * share)} %, ${detail}`);
  }

  end(): void {
    this.#bar.end();
  }
}

/** Reads these objects in order. An error about an object's contents is prefixed with its name. */
export async function readEach<Its extends Head>(
  reader: RestoreContext,
  {
    title,
    names,
    shape,
  }: { readonly title: string; readonly names: readonly string[]; readonly shape: Shape<Its> },
  take: (opened: Opened<Its>, index: number) => void,
): Promise<void> {
  const meter = new ProgressMeter(reader, title);
  try {
    for await (const [index, opened] of reader.archive.readAll(names, shape)) {
      meter.show(index / names.length, `${index} of ${names.length} objects`);
      try {
        take(opened, index);
      } catch (error) {
        const isOfObject = error instanceof ArchiveError && error.kind === 'refused';
        throw isOfObject ? new ArchiveError(`${names[index] ?? ''} cannot be used: ${error.message}`) : error;
      }
    }
  } finally {
    meter.end();
  }
}

export interface RestorePlan {
  readonly catalog: Catalog;
  readonly backup: UsableBackup;
  readonly at: number;
  /**
   * Where the logs of a ring end: at the last cut before `at`, which is the default; at the last cut that the archive
   * has; or each by its clock.
   */
  readonly ending?: 'cut' | 'last-cut' | 'clocks';
}

/** The cut that a replay must reach. Undefined for one partition, and before the archive's first cut. */
async function ringCutOf(
  { archive }: RestoreContext,
  { catalog, backup, at, ending }: RestorePlan,
  { highest }: Manifest,
): Promise<RingCut | undefined> {
  if (ending === 'clocks' || highest.length === 1) return undefined;
  for (const segment of catalog.logOf(backup, at).toReversed()) {
    const { cuts } = (await archive.read(segmentName(segment), segmentShape)).head;
    const cut = cuts && cutFor(cuts, ending === 'last-cut' ? Infinity : at, highest);
    if (cuts === undefined || cut !== undefined) return cut;
  }
  return undefined;
}

export async function replayInto(
  scratch: DiskScratch,
  reader: RestoreContext,
  plan: RestorePlan,
  cut?: ConsistentCut,
): Promise<Replay> {
  const { catalog, backup, at } = plan;
  const { head: manifest } = await reader.archive.read(baseName(backup.base), manifestShape);
  const replay = new Replay(scratch, manifest, at, cut ?? (await ringCutOf(reader, plan, manifest)));
  const checked = <Its extends Head>(head: Its): Its => {
    if (head.cluster !== manifest.cluster) throw new ArchiveError('it is of another cluster');
    return head;
  };
  const parts = Array.from({ length: backup.base.parts }, (_, number) => partName(backup.parts, number));
  await readEach(reader, { title: 'base backup', names: parts, shape: partShape }, ({ head, payload }) => {
    checked(head);
    scratch.transact(() => replay.takePart(payload));
  });
  const log = catalog.logOf(backup, at).map(segmentName);
  await readEach(reader, { title: 'log', names: log, shape: segmentShape }, ({ head, payload }) =>
    scratch.transact(() => replay.takeSegment(checked(head), payload)),
  );
  replay.end();
  return replay;
}

/** Like `replayInto`, but each transaction of 0.5.0 ends up whole or absent (A14). */
export async function replayWhole(
  scratch: DiskScratch,
  reader: RestoreContext,
  plan: RestorePlan,
): Promise<Replay> {
  const first = await replayInto(scratch, reader, plan);
  if (first.ringCut !== undefined) return first;
  const cut = first.betterCut();
  if (cut !== undefined) scratch.clear();
  const replay = cut === undefined ? first : await replayInto(scratch, reader, plan, cut);
  scratch.transact(() => rollForward(scratch, replay.tables));
  return replay;
}

/** A message for each partition whose replayed data does not match the checksum that its owner reported (A9). */
export const differencesOf = ({ differing }: Replay): readonly string[] =>
  Array.from(differing, (partition) => `partition ${partition} differs from a checkpoint of the cluster`);
