/**
 * Assigns a colour to each slave.
 *
 * With up to six slaves, each has its own hue, and the hues can be told apart with every kind of colour blindness. With
 * more slaves, neighbours on the ring alternate between two greys, and only the highlighted slave has a hue.
 */
import { HUES, type Scene } from './scene.ts';

export interface Theme {
  readonly hues: readonly string[];
  readonly greys: readonly string[];
  readonly ink: string;
  readonly faint: string;
  /** The colour of a missing owner or replica. */
  readonly hole: string;
  readonly danger: string;
  readonly warn: string;
}

export const hasHues = ({ slaves }: Scene): boolean => slaves.length <= HUES;

export function hueOf(scene: Scene, theme: Theme, slave: string | undefined): string {
  const place = scene.slaves.findIndex(({ id }) => id === slave);
  if (place === -1) return theme.faint;
  const { hues, greys, ink } = theme;
  return (hasHues(scene) ? hues[scene.hueHolders.indexOf(slave ?? '')] : greys[place % greys.length]) ?? ink;
}
