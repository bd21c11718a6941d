/** The inputs for painting the ring diagram, the geometry of its bands, and the highlighting of one slave. */
import { hasHues, hueOf, type Theme } from '../hues.ts';
import type { Layout } from '../layout.ts';
import type { Scene } from '../scene.ts';

export interface Drawing {
  readonly scene: Scene;
  readonly layout: Layout;
  readonly theme: Theme;
  /** The side length of the canvas, in CSS pixels. */
  readonly size: number;
  /** Device pixels per CSS pixel. */
  readonly scale: number;
  /** The highlighted slave; all other slaves are dimmed. */
  readonly chosen: string | undefined;
  /** The partition that is outlined. */
  readonly framed: number | undefined;
  readonly isStill: boolean;
}

/**
 * The ring's geometry: its outer radius, the thickness of the owner band and of a replica band, and the gap between
 * bands.
 */
export interface Bands {
  readonly outer: number;
  readonly thick: number;
  readonly copy: number;
  readonly gap: number;
}

export function bandsOf({ size, layout }: Pick<Drawing, 'size' | 'layout'>): Bands {
  const copy = layout.depth > 2 ? size * 0.017 : size * 0.026;
  return { outer: size * 0.4, thick: size * 0.052, copy, gap: Math.max(2, size * 0.005) };
}

/** The radius inside all bands. */
export const innerRadius = ({ outer, thick, copy, gap }: Bands, depth: number): number =>
  outer - thick - (copy + gap) * depth;

/** The opacity of a slave's colour, which is dimmed while another slave is chosen. */
export const shadeOf = ({ chosen, scene }: Drawing, slave: string | undefined): number =>
  chosen === undefined || chosen === slave ? 1 : hasHues(scene) ? 0.16 : 0.35;

export const tintOf = ({ chosen, scene, theme }: Drawing, slave: string | undefined): string =>
  slave !== undefined && chosen === slave && !hasHues(scene)
    ? (theme.hues[0] ?? theme.ink)
    : hueOf(scene, theme, slave);
