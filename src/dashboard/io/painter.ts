/**
 * Paints the ring diagram, and animates partitions that change position.
 *
 *     up to 40 slaves   each partition is a column, which moves along the ring when its owner changes
 *     more slaves       partitions would be too thin to see, so each slave is one cell (`cells.ts`)
 *
 * While nothing is animated, the ring is painted only once.
 */
import { hasHues } from '../hues.ts';
import type { Column, DrawnReplica } from '../layout.ts';
import { isOpen } from '../scene.ts';
import { paintCells } from './cells.ts';
import { type Bands, bandsOf, type Drawing, innerRadius, shadeOf, tintOf } from './drawing.ts';
import { type Arc, Pen } from './pen.ts';
import { paintStreams } from './streams.ts';

/** With more slaves than this, each slave is painted as a single cell. */
const COLUMNS_MAX = 40;
/** Columns that are at least this wide have gaps between them, and can be pointed at. */
export const FINE_PX = 2.6;

/** The time constant of the animation: after this time, a column has moved about two thirds of the way. */
const WALK_MS = 170;

interface Walker {
  angle: number;
  width: number;
  /** How far the moving column is lifted out of the ring, 0 to 1. */
  lift: number;
}

/**
 * Adjacent columns that look the same and are not moving. They are painted as a single arc, so thousands of columns
 * cost no more than a few dozen.
 */
interface Run {
  readonly column: Column;
  readonly look: string;
  readonly from: number;
  to: number;
  readonly lift: number;
}

export class Painter {
  readonly #walkers = new Map<number, Walker>();
  #lastAt = 0;

  /** Returns whether anything is in motion, so that the next frame must be painted, too. */
  paint(context: CanvasRenderingContext2D, drawing: Drawing, now: number): boolean {
    const { layout, size, scale } = drawing;
    const elapsed = Math.min(100, now - this.#lastAt);
    this.#lastAt = now;
    const pen = new Pen(context, size, scale);
    const bands = bandsOf(drawing);
    const isCrowded = layout.sectors.length > COLUMNS_MAX;
    if (isCrowded) paintCells(pen, drawing, bands);
    const isWalking = !isCrowded && this.#columns(pen, { drawing, bands, elapsed, now });
    const isStreaming = paintStreams(pen, drawing, now);
    this.#frame(pen, drawing, bands);
    return !drawing.isStill && (isWalking || isStreaming);
  }

  #columns(
    pen: Pen,
    { drawing, bands, elapsed, now }: { drawing: Drawing; bands: Bands; elapsed: number; now: number },
  ): boolean {
    const isFine = (drawing.layout.columns[0]?.width ?? 0) * bands.outer >= FINE_PX;
    const ease = drawing.isStill ? 1 : 1 - Math.exp(-elapsed / WALK_MS);
    const runs: Run[] = [];
    for (const column of drawing.layout.columns) {
      const { angle, width, lift } = this.#walked(column, ease);
      const pad = isFine ? Math.min(width * 0.12, 1.1 / bands.outer) : 0;
      const run = { column, lift, from: angle - width / 2 + pad, to: angle + width / 2 - pad };
      if (isFine || !hasJoined(runs.at(-1), run)) runs.push({ ...run, look: lookOf(column) });
    }
    const pulse = drawing.isStill ? 0.5 : 0.5 + 0.5 * Math.sin(now / 190);
    for (const run of runs) paintRun(pen, run, { drawing, bands, isFine, pulse });
    return runs.some(({ lift, look }) => lift > 0 || look.includes('copying'));
  }

  /** Moves a column one animation step towards its target position. */
  #walked({ partition, angle, width }: Column, ease: number): Walker {
    const walker = this.#walkers.get(partition) ?? { angle, width, lift: 0 };
    this.#walkers.set(partition, walker);
    const way = angle - walker.angle;
    walker.angle += way * ease;
    walker.width += (width - walker.width) * ease;
    walker.lift += (Math.min(1, 1.4 * Math.abs(way)) - walker.lift) * Math.max(ease, 0.25);
    if (Math.abs(way) < 0.004 && walker.lift < 0.01) {
      walker.angle = angle;
      walker.width = width;
      walker.lift = 0;
    }
    return walker;
  }

  #frame(pen: Pen, { framed, layout, theme }: Drawing, bands: Bands): void {
    const walker = framed === undefined ? undefined : this.#walkers.get(framed);
    if (walker === undefined) return;
    const half = Math.max(walker.width / 2, 2.2 / bands.outer);
    const radius = bands.outer + 4;
    const height = radius - innerRadius(bands, layout.depth) + 3;
    pen.outline({ radius, height, from: walker.angle - half, to: walker.angle + half }, theme.ink);
    pen.line(
      [
        [walker.angle, radius],
        [walker.angle, bands.outer * 1.07],
      ],
      2,
      theme.ink,
    );
  }
}

/** Merges `next` into `last` if they look the same and neither is moving. Returns whether it did. */
function hasJoined(last: Run | undefined, next: Omit<Run, 'look'>): boolean {
  if (last === undefined || last.lift > 0 || next.lift > 0 || last.look !== lookOf(next.column)) return false;
  last.to = next.to;
  return true;
}

const lookOf = ({ owner, phase, copies }: Column): string =>
  `${owner} ${phase} ${copies.map(({ slave = '', state }) => slave + state).join(' ')}`;

interface PainterDeps {
  readonly drawing: Drawing;
  readonly bands: Bands;
  readonly isFine: boolean;
  /** The brightness, 0 to 1, of the pulsing replicas that are being copied. */
  readonly pulse: number;
}

function paintRun(pen: Pen, { column, from, to, lift }: Run, deps: PainterDeps): void {
  const { bands, drawing } = deps;
  const radius = bands.outer + lift * drawing.size * 0.045;
  paintOwner(pen, column, { drawing, arc: { radius, height: bands.thick, from, to } });
  let at = radius - bands.thick - bands.gap;
  for (const copy of column.copies) {
    paintReplica(pen, copy, { ...deps, arc: { radius: at, height: bands.copy, from, to } });
    at -= bands.copy + bands.gap;
  }
}

/**
 * Paints a partition's owner band: at full height if the partition is available, at half height if it is read-only, as
 * a thin line if it is unavailable, and in red if it is lost.
 */
function paintOwner(
  pen: Pen,
  { owner, phase }: Column,
  { drawing, arc }: { drawing: Drawing; arc: Arc },
): void {
  const { theme, scene } = drawing;
  const shade = shadeOf(drawing, owner);
  if (phase === 'lost') return pen.fill(arc, theme.danger, shade);
  if (isOpen(phase)) return pen.fill(arc, tintOf(drawing, owner), shade);
  const isDead = scene.slaves.some(({ id, state }) => id === owner && state === 'dead');
  const height = arc.height * (phase === 'read-only' ? 0.5 : 0.14);
  pen.fill(arc, theme.hole);
  pen.fill({ ...arc, height }, isDead ? theme.danger : tintOf(drawing, owner), shade);
}

/**
 * Paints one replica. A missing replica is normally a gap. If the ring is grey or its columns are very thin, a gap
 * would be overlooked, so the warning colour is used instead.
 */
function paintReplica(
  pen: Pen,
  { slave, state }: DrawnReplica,
  { drawing, arc, isFine, pulse }: PainterDeps & { arc: Arc },
): void {
  const { theme, scene } = drawing;
  const isHollow = isFine && hasHues(scene);
  const tint = isHollow ? tintOf(drawing, slave) : theme.warn;
  if (state === 'there') return pen.fill(arc, tintOf(drawing, slave), shadeOf(drawing, slave));
  pen.fill(arc, isHollow ? theme.hole : theme.warn);
  if (state === 'copying') pen.fill(arc, tint, 0.35 + 0.6 * pulse);
}
