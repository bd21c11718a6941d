/**
 * The ring diagram, with the slaves' names around it, the cluster's state in the centre, and a legend below.
 *
 * The canvas is painted by `io/painter.ts`. The names are buttons, so that they can be reached with the keyboard.
 */
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';

import type { Headline } from '../../status/diagnosis/headline.ts';
import { Painter, FINE_PX } from '../io/painter.ts';
import { bandsOf, innerRadius } from '../io/drawing.ts';
import { isStill } from '../io/theme.ts';
import { hasHues, type Theme } from '../hues.ts';
import { type Layout, layoutOf, type Sector, TURN } from '../layout.ts';
import type { Scene } from '../scene.ts';
import { placeText, slotsText } from '../state-text.ts';
import { Middle } from './middle.tsx';

export interface RingProps {
  readonly scene: Scene;
  readonly theme: Theme;
  /** How long healing will take at the present pace, if that is known. */
  readonly leftMs?: number | undefined;
  /** The current diagnosis. Omitted when a recording or a simulated cluster is shown. */
  readonly headline?: Headline | undefined;
  readonly chosen: string | undefined;
  readonly onChoose: (slave: string | undefined) => void;
  /** Opens the details of a slave. */
  readonly onOpen?: (slave: string) => void;
  /** The key that was looked up, and its partition. */
  readonly found?: { readonly name: string; readonly partition: number } | undefined;
  /** Whether the key that was looked up is known not to exist. */
  readonly isAbsent?: boolean;
}

/** With more slaves than this, their labels are small and omit the partition count. */
const NUMBERED_MAX = 14;
/** With more slaves than this, only unhealthy slaves and the highlighted slave are labelled. */
const NAMED_MAX = 40;

export function Ring(props: RingProps) {
  const { scene, theme, leftMs, headline, chosen, onChoose, onOpen, found, isAbsent = false } = props;
  const box = useRef<HTMLDivElement>(null);
  const size = useSize(box);
  const layout = useMemo(() => layoutOf(scene), [scene]);
  const [pointed, point] = useState<number>();
  const framed = pointed ?? found?.partition;
  // A dead slave is not highlighted, because it has no live partitions to emphasize.
  const isDead = scene.slaves.some(({ id, state }) => id === chosen && state === 'dead');
  const canvas = usePainting({ scene, theme, layout, size, chosen: isDead ? undefined : chosen, framed });
  const partitionAt = ({ offsetX, offsetY }: MouseEvent): number | undefined =>
    columnAt(layout, { x: offsetX - size / 2, y: offsetY - size / 2, size });
  return (
    <section class="ring" aria-label="Ring">
      <div class="ring-box" ref={box}>
        <div class="ring-face" style={{ width: `${size}px`, height: `${size}px` }}>
          <canvas
            ref={canvas}
            aria-hidden="true"
            onMouseMove={(event) => point(partitionAt(event))}
            onMouseLeave={() => point(undefined)}
          />
          {layout.sectors
            .filter(({ slave }) => isNamed(slave.state, scene.slaves.length) || slave.id === chosen)
            .map((sector) => (
              <Name
                key={sector.slave.id}
                sector={sector}
                isSmall={scene.slaves.length > NUMBERED_MAX}
                isChosen={sector.slave.id === chosen}
                onChoose={onChoose}
                onOpen={onOpen}
              />
            ))}
          <Middle scene={scene} leftMs={leftMs} headline={headline} />
        </div>
      </div>
      <p class="legend" aria-live={found === undefined ? 'off' : 'polite'}>
        {framed === undefined ? (
          <Legend isHollow={hasHues(scene)} />
        ) : (
          <>
            {pointed === undefined && found !== undefined ? <b class="key">{found.name}</b> : undefined}
            {pointed === undefined && found !== undefined ? whereText(isAbsent) : 'This is '}
            {slotsText(scene, framed)}. {placeText(scene, framed)}
          </>
        )}
      </p>
    </section>
  );
}

const whereText = (isAbsent: boolean): string =>
  isAbsent ? ' does not exist in database 0. It would be in ' : ' is in ';

const Legend = ({ isHollow }: { readonly isHollow: boolean }) => (
  <>
    <span>
      <i class="full" /> Outer ring: owner
    </span>{' '}
    <span>
      <i class="thin" /> Inner rings: replicas
    </span>{' '}
    <span>
      <i class={isHollow ? 'hollow' : 'amber'} /> {isHollow ? 'Hollow' : 'Amber'}: missing
    </span>
  </>
);

const isNamed = (state: string, slaves: number): boolean => slaves <= NAMED_MAX || state !== 'alive';

interface NameProps {
  readonly sector: Sector;
  readonly isSmall: boolean;
  readonly isChosen: boolean;
  readonly onChoose: RingProps['onChoose'];
  readonly onOpen: RingProps['onOpen'];
}

function Name({ sector: { slave, from, to, own }, isSmall, isChosen, onChoose, onOpen }: NameProps) {
  const angle = (from + to) / 2 - TURN / 4;
  const x = Math.cos(angle);
  const y = Math.sin(angle);
  const side = x > 0.3 ? 'right' : x < -0.3 ? 'left' : y > 0 ? 'below' : 'above';
  const pick = (): void => onChoose(slave.id);
  const drop = (): void => onChoose(undefined);
  return (
    <button
      class={`name ${side} ${slave.state} ${isSmall ? 'small' : ''} ${isChosen ? 'chosen' : ''}`}
      style={{ left: `${50 + 43.2 * x}%`, top: `${50 + 43.2 * y}%` }}
      onClick={() => onOpen?.(slave.id)}
      onMouseEnter={pick}
      onMouseLeave={drop}
      onFocus={pick}
      onBlur={drop}
    >
      <b>{slave.id}</b>
      {isSmall ? undefined : <span>{slave.state === 'alive' ? `${own} partitions` : slave.state}</span>}
    </button>
  );
}

/** The side of the square that fits into the box. */
function useSize(box: { readonly current: HTMLDivElement | null }): number {
  const [size, setSize] = useState(560);
  useEffect(() => {
    if (box.current === null) return undefined;
    const observer = new ResizeObserver(([entry]) => {
      const { width = 0, height = 0 } = entry?.contentRect ?? {};
      if (width > 0) setSize(Math.floor(height > 0 ? Math.min(width, height) : width));
    });
    observer.observe(box.current);
    return () => observer.disconnect();
  }, []);
  return size;
}

interface Painted {
  readonly scene: Scene;
  readonly theme: Theme;
  readonly layout: Layout;
  readonly size: number;
  readonly chosen: string | undefined;
  readonly framed: number | undefined;
}

/** Repaints the canvas after each change, and on every frame while an animation is running. */
function usePainting(painted: Painted): { readonly current: HTMLCanvasElement | null } {
  const canvas = useRef<HTMLCanvasElement>(null);
  const painter = useMemo(() => new Painter(), []);
  const { scene, theme, size, chosen, framed } = painted;
  useEffect(() => {
    let frame = 0;
    const paint = (now: number): void => {
      const context = canvas.current?.getContext('2d') ?? undefined;
      if (canvas.current === null || context === undefined) return;
      const scale = devicePixelRatio;
      const pixels = Math.round(size * scale);
      if (canvas.current.width !== pixels) canvas.current.width = canvas.current.height = pixels;
      const isMoving = painter.paint(context, { ...painted, scale, isStill: isStill() }, now);
      if (isMoving) frame = requestAnimationFrame(paint);
    };
    paint(performance.now());
    return () => cancelAnimationFrame(frame);
  }, [scene, theme, size, chosen, framed]);
  return canvas;
}

/** The partition under the pointer, if the columns are wide enough to be told apart. */
function columnAt(
  layout: Layout,
  { x, y, size }: { readonly x: number; readonly y: number; readonly size: number },
): number | undefined {
  const bands = bandsOf({ size, layout });
  const radius = Math.hypot(x, y);
  const isOnRing = radius <= bands.outer + 4 && radius >= innerRadius(bands, layout.depth);
  const angle = (Math.atan2(y, x) + 1.25 * TURN) % TURN;
  const column = isOnRing
    ? layout.columns.find((one) => Math.abs(one.angle - angle) <= one.width / 2)
    : undefined;
  return column !== undefined && column.width * bands.outer >= FINE_PX ? column.partition : undefined;
}
