/**
 * Draws where a command's time went.
 *
 *     client             ├────────────────────────┤  2.3 ms
 *     └ gateway           ├──────────────────────┤   2.1 ms
 *       └ s2               ├────────────────────┤    1.9 ms
 *         · on its disk    ├────────────┤            1.2 ms
 *
 * Only round-trip times are known, not one-way latencies. So each span is centred within its parent.
 */
import type { Span } from '../../common/message/trace.ts';
import { columns } from '../../status/text/table.ts';

const WIDTH = 48;

interface Bar {
  readonly name: string;
  readonly from: number;
  readonly ms: number;
}

export function traceText(spans: readonly Span[]): string {
  const total = Math.max(spans[0]?.tookMs ?? 0, Number.MIN_VALUE);
  return columns(
    barsOf(spans).map(({ name, from, ms }) => [name, drawn(from / total, ms / total), textOf(ms)]),
  );
}

function barsOf(spans: readonly Span[]): readonly Bar[] {
  const bars: Bar[] = [];
  let around = { from: 0, ms: spans[0]?.tookMs ?? 0 };
  for (const [depth, span] of spans.entries()) {
    const from = around.from + Math.max(0, around.ms - span.tookMs) / 2;
    const indent = '  '.repeat(Math.max(0, depth - 1));
    bars.push({ name: `${indent}${depth === 0 ? '' : '└ '}${nameOf(span)}`, from, ms: span.tookMs });
    for (const { what, ms } of span.marks) bars.push({ name: `${indent}  · ${what}`, from, ms });
    around = { from, ms: span.tookMs };
  }
  return bars;
}

const nameOf = ({ by, partition, epoch }: Span): string =>
  partition === undefined || epoch === undefined ? by : `${by}, partition ${partition}, epoch ${epoch}`;

/** Draws one bar. `from` and `length` are fractions of the total time. */
function drawn(from: number, length: number): string {
  const start = Math.min(WIDTH - 2, Math.round(from * WIDTH));
  const end = Math.min(WIDTH, Math.max(start + 2, Math.round((from + length) * WIDTH)));
  return `${' '.repeat(start)}├${'─'.repeat(end - start - 2)}┤`;
}

const textOf = (ms: number): string => `${ms.toFixed(ms < 10 ? 2 : 0)} ms`;
