/**
 * Paints the ring for clusters with very many slaves. Each slave is one cell, and its unhealthy partitions are a
 * coloured stripe in that cell.
 *
 * The stripe's width is proportional to the number of those partitions, with a minimum so that it stays visible.
 */
import type { Column, Sector } from '../layout.ts';
import { isOpen } from '../scene.ts';
import { type Bands, type Drawing, shadeOf, tintOf } from './drawing.ts';
import type { Pen } from './pen.ts';

const SEEN_PX = 3;
/** The opacity of the replica bands, which are paler than the owners' band. */
const PALE = 0.45;

interface Trouble {
  closed: number;
  lost: number;
  /** The number of missing replicas in each replica band of the ring. */
  readonly missing: number[];
}

export function paintCells(pen: Pen, drawing: Drawing, bands: Bands): void {
  const troubles = troublesOf(drawing.layout.columns);
  for (const sector of drawing.layout.sectors) {
    const { slave, from, to } = sector;
    const middle = (from + to) / 2;
    const half = SEEN_PX / 2 / bands.outer;
    if (slave.state === 'dead') {
      const arc = {
        radius: bands.outer * 1.04,
        height: bands.thick * 1.3,
        from: middle - half,
        to: middle + half,
      };
      pen.fill(arc, drawing.theme.danger);
    }
    const trouble = troubles.get(slave.id);
    if (trouble !== undefined) paintCell(pen, { sector, trouble }, { drawing, bands });
  }
}

function troublesOf(columns: readonly Column[]): ReadonlyMap<string, Trouble> {
  const troubles = new Map<string, Trouble>();
  for (const { owner, phase, copies } of columns) {
    const trouble = troubles.get(owner) ?? { closed: 0, lost: 0, missing: copies.map(() => 0) };
    troubles.set(owner, trouble);
    if (phase === 'lost') trouble.lost += 1;
    else if (!isOpen(phase)) trouble.closed += 1;
    copies
      .filter(({ state }) => state !== 'there')
      .forEach((_, band) => {
        trouble.missing[band] = (trouble.missing[band] ?? 0) + 1;
      });
  }
  return troubles;
}

function paintCell(
  pen: Pen,
  { sector, trouble }: { sector: Sector; trouble: Trouble },
  { drawing, bands }: { drawing: Drawing; bands: Bands },
): void {
  const { slave, from, to, own } = sector;
  const { theme, layout } = drawing;
  const { outer, thick, copy, gap } = bands;
  const tint = tintOf(drawing, slave.id);
  const shade = shadeOf(drawing, slave.id);
  const part = (radius: number, height: number, count: number, colour: string): void => {
    if (count === 0) return;
    const width = Math.max(SEEN_PX / outer, ((to - from) * count) / Math.max(1, own));
    const middle = (from + to) / 2;
    pen.fill({ radius, height, from: middle - width / 2, to: middle + width / 2 }, colour);
  };
  pen.fill({ radius: outer, height: thick, from, to }, tint, shade);
  part(outer, thick, trouble.closed, theme.hole);
  part(outer, thick * 0.3, trouble.closed, theme.danger);
  part(outer, thick, trouble.lost, theme.danger);
  for (let band = 0; band < layout.depth; band += 1) {
    const radius = outer - thick - gap - band * (copy + gap);
    pen.fill({ radius, height: copy, from, to }, tint, PALE * shade);
    part(radius, copy, trouble.missing[band] ?? 0, theme.warn);
  }
}
