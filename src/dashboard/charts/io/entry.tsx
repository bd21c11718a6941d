/** The entry point of the charts' bundle. It draws a plot with uPlot, and follows the pointer, the size and the colours. */
import UPlot from 'uplot';

import type { Listeners, Plot } from '../plot.ts';
import { dataOf, type Drawn, drawnOf, optionsOf } from './options.ts';

export class ChartCanvas {
  readonly #chart: UPlot;
  readonly #sizes: ResizeObserver;
  readonly #schemes = new MutationObserver(() => this.#chart.redraw());
  readonly #removal = new AbortController();
  #drawn: Drawn;
  #listeners: Listeners;

  constructor(place: HTMLElement, plot: Plot, listeners: Listeners) {
    this.#drawn = drawnOf(plot);
    this.#listeners = listeners;
    const size = (): { width: number; height: number } => ({
      width: place.clientWidth,
      height: place.clientHeight,
    });
    const hooks = { setCursor: [() => this.#read()], setSelect: [() => this.#zoom()] };
    this.#chart = new UPlot(
      { hooks, ...size(), ...optionsOf(() => this.#drawn) },
      dataOf(this.#drawn),
      place,
    );
    this.#sizes = new ResizeObserver(() => this.#chart.setSize(size()));
    this.#sizes.observe(place);
    this.#schemes.observe(document.documentElement, { attributeFilter: ['style'] });
    const { signal } = this.#removal;
    matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => this.#chart.redraw(), {
      signal,
    });
    place.addEventListener('keydown', (event) => this.#onKey(event), { signal });
    place.addEventListener('blur', () => this.#chart.setCursor({ left: -1, top: -1 }), { signal });
  }

  /** The plot must have the kind, the origin and the number of lines of the first one. */
  update(plot: Plot, listeners: Listeners): void {
    this.#listeners = listeners;
    if (plot === this.#drawn.plot) return;
    this.#drawn = drawnOf(plot);
    this.#chart.setData(dataOf(this.#drawn));
  }

  remove(): void {
    this.#sizes.disconnect();
    this.#schemes.disconnect();
    this.#removal.abort();
    this.#chart.destroy();
  }

  /** The index under the cursor, or undefined if the cursor is outside the chart. */
  get #index(): number | undefined {
    return this.#chart.cursor.idxs?.[1] ?? undefined;
  }

  #read(): void {
    const index = this.#index;
    this.#listeners.onRead(index === undefined ? undefined : this.#drawn.plot.readingAt(index));
  }

  #zoom(): void {
    const chart = this.#chart;
    const { left, width } = chart.select;
    if (width > 0) this.#listeners.onZoom?.(chart.posToVal(left, 'x'), chart.posToVal(left + width, 'x'));
    chart.setSelect({ left: 0, top: 0, width: 0, height: 0 }, false);
  }

  /** The arrow keys move the cursor from one reading to the next. */
  #onKey(event: KeyboardEvent): void {
    const { times, readingAt } = this.#drawn.plot;
    const now = this.#index;
    const isOther = (index: number): boolean =>
      readingAt(index) !== undefined && readingAt(index) !== readingAt(now ?? -1);
    const steps: Readonly<Record<string, () => number | undefined>> = {
      ArrowRight: () => times.find((_, index) => index > (now ?? -1) && isOther(index)),
      ArrowLeft: () => times.findLast((_, index) => index < (now ?? Infinity) && isOther(index)),
    };
    const time = steps[event.key]?.();
    if (time === undefined) return;
    event.preventDefault();
    // A quarter of a millisecond keeps rounding from putting the cursor on the step before.
    this.#chart.setCursor({ left: this.#chart.valToPos(time + 0.25, 'x'), top: 1 });
  }
}
