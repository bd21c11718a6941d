/**
 * The trace of one command as a sequence diagram: a lane for the client and each slave, an arrow for each message, and
 * a square where a slave has the write on its disk. It is drawn from the recorded events.
 */
import { hueOf, type Theme } from '../../hues.ts';
import type { Scene } from '../../scene.ts';
import { CLIENT, type Step, type Trail } from '../messages.ts';

const WIDTH = 900;
const ROW = 36;
const TOP = 14;
const LEFT = 76;
/** The length, on the time axis, of the arrow for a message that never arrived. */
const LOST_MS = 1;

/** The possible intervals between grid lines. The smallest that gives at most `LINES_MAX` lines is used. */
const SCALE_MS = [1, 2, 5, 10, 50, 100, 500, 1_000];
const LINES_MAX = 12;

export interface LanesProps {
  readonly trail: Trail;
  readonly scene: Scene;
  readonly theme: Theme;
}

export function Lanes({ trail, scene, theme }: LanesProps) {
  const { lanes, steps, disks, began, answer, command, replication } = trail;
  const end = Math.max(answer?.at ?? 0, ...steps.map(({ at, arrived = at + LOST_MS }) => arrived));
  const span = Math.max(4, end - began + 0.6);
  const every = SCALE_MS.find((ms) => span / ms <= LINES_MAX) ?? 5_000;
  const height = TOP + ROW * lanes.length + 8;
  const x = (at: number): number => LEFT + ((WIDTH - LEFT - 24) * (at - began)) / span;
  const y = (lane: string): number => TOP + ROW * lanes.indexOf(lane);
  const colour = (lane: string): string => (lane === CLIENT ? 'var(--ink)' : hueOf(scene, theme, lane));
  return (
    <figure>
      <figcaption>
        <b>{command}</b>, {replication}: {answer === undefined ? 'no answer yet' : replyText(trail)}
      </figcaption>
      <svg class="lanes" viewBox={`0 0 ${WIDTH} ${height}`} role="img" aria-label={stepsText(steps)}>
        <defs>
          <marker id="tip" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="7" markerHeight="7" orient="auto">
            <path d="M0 0 8 4 0 8z" fill="context-stroke" />
          </marker>
        </defs>
        {Array.from({ length: Math.floor(span / every) + 1 }, (_, index) => (
          <g key={index} class="scale">
            <line x1={x(began + index * every)} x2={x(began + index * every)} y1={6} y2={height - 14} />
            <text x={x(began + index * every)} y={height - 2}>
              {index * every}
              {index === 0 ? ' ms' : ''}
            </text>
          </g>
        ))}
        {lanes.map((lane) => (
          <g key={lane}>
            <text class="lane" y={y(lane) + 5}>
              {lane}
            </text>
            <line class="life" x1={LEFT - 12} x2={WIDTH} y1={y(lane)} y2={y(lane)} stroke={colour(lane)} />
          </g>
        ))}
        {steps.map((step, index) => (
          <Arrow key={index} step={step} colour={colour(step.from)} x={x} y={y} />
        ))}
        {disks.map(({ at, slave }, index) => (
          <rect
            key={index}
            x={x(at) - 4.5}
            y={y(slave) - 4.5}
            width={9}
            height={9}
            rx={2}
            fill={colour(slave)}
          />
        ))}
      </svg>
    </figure>
  );
}

interface ArrowProps {
  readonly step: Step;
  readonly colour: string;
  readonly x: (at: number) => number;
  readonly y: (lane: string) => number;
}

/** The arrow for one message. Arrows that point up, towards the client, are dashed. */
function Arrow({ step: { at, arrived, from, to, kind }, colour, x, y }: ArrowProps) {
  const x1 = x(at);
  const y1 = y(from);
  const x2 = x(arrived ?? at + LOST_MS);
  const y2 = y(to);
  const isAtEdge = x2 > WIDTH - 60;
  return (
    <g class={arrived === undefined ? 'lost' : ''}>
      <line
        x1={x1}
        y1={y1}
        x2={x2}
        y2={y2}
        stroke={colour}
        class={y2 < y1 ? 'back' : ''}
        marker-end="url(#tip)"
      />
      <text
        x={x1 + (x2 - x1) * 0.6 + (isAtEdge ? -9 : 7)}
        y={y1 + (y2 - y1) * 0.6 + 4}
        text-anchor={isAtEdge ? 'end' : 'start'}
      >
        {kind}
      </text>
    </g>
  );
}

const replyText = ({ answer, began }: Trail): string =>
  `${answer?.text ?? ''} after ${((answer?.at ?? began) - began).toFixed(1)} ms`;

const stepsText = (steps: readonly Step[]): string =>
  steps.map(({ from, to, kind }) => `${from} to ${to}: ${kind}`).join('; ');
