/**
 * Paints partition copies in progress, as dots that run along the inside of the ring from one slave to another. Each
 * direction has its own lane, and the centre stays free for text.
 */
import { type Stream, TURN } from '../layout.ts';
import { bandsOf, type Drawing, innerRadius, tintOf } from './drawing.ts';
import type { Pen } from './pen.ts';

/** With more streams than this, only the highlighted slave's streams are shown, because they would overlap. */
const STREAMS_MAX = 12;
const POINTS = 32;

/** Returns whether any stream was painted. */
export function paintStreams(pen: Pen, drawing: Drawing, now: number): boolean {
  const { layout, chosen, isStill, size } = drawing;
  const { streams } = layout;
  const shown =
    streams.length <= STREAMS_MAX
      ? streams
      : streams.filter(({ from, to }) => from === chosen || to === chosen);
  const radius = innerRadius(bandsOf(drawing), layout.depth) - size * 0.014;
  const { context } = pen;
  context.lineCap = context.lineJoin = 'round';
  for (const stream of shown) {
    const points = pathOf(drawing, stream, radius);
    const width = 3 + Math.min(5, stream.count * 0.5);
    context.globalAlpha = 0.2;
    context.setLineDash([]);
    pen.line(points, width, tintOf(drawing, stream.from));
    context.globalAlpha = 1;
    context.setLineDash([0.5, 11]);
    context.lineDashOffset = isStill ? 0 : -now / 16;
    pen.line(points, Math.max(2, width * 0.55), tintOf(drawing, stream.from));
  }
  context.setLineDash([]);
  return shown.length > 0;
}

function pathOf(
  { layout }: Drawing,
  { from, to }: Stream,
  radius: number,
): readonly (readonly [number, number])[] {
  const angleOf = (id: string): number | undefined => {
    const sector = layout.sectors.find(({ slave }) => slave.id === id);
    return sector && (sector.from + sector.to) / 2;
  };
  const start = angleOf(from);
  const end = angleOf(to);
  if (start === undefined || end === undefined) return [];
  // The signed angle from `start` to `end`, taking the shorter way around the ring.
  const way = ((end - start + 1.5 * TURN) % TURN) - TURN / 2;
  const lane = way > 0 ? 0.07 : 0.12;
  return Array.from({ length: POINTS + 1 }, (_, index) => {
    const part = index / POINTS;
    const depth = Math.min(1, 5 * part, 5 * (1 - part)) * lane;
    return [start + way * (0.03 + 0.94 * part), radius * (1 - depth)] as const;
  });
}
