/** What a user sees in a chart, and does with it. */
import type { Locator, Page } from 'playwright-core';

/** Keeps the texts of each canvas since it was last cleared, by their alignment. */
function keepLabels(): void {
  const { prototype } = CanvasRenderingContext2D;
  prototype.clearRect = new Proxy(prototype.clearRect, {
    apply(clear, context: CanvasRenderingContext2D, args) {
      Object.assign(context.canvas.dataset, { right: '', center: '' });
      return Reflect.apply(clear, context, args);
    },
  });
  prototype.fillText = new Proxy(prototype.fillText, {
    apply(fill, context: CanvasRenderingContext2D, args) {
      context.canvas.dataset[context.textAlign] += `${args[0]}\n`;
      return Reflect.apply(fill, context, args);
    },
  });
}

export class ChartView {
  readonly #page: Page;
  readonly #chart: Locator;
  /** The area between the axes. */
  readonly #area: Locator;

  constructor(page: Page, label: string) {
    this.#page = page;
    this.#chart = page.locator('.chart', { has: page.getByRole('img', { name: label }) });
    this.#area = this.#chart.locator('.u-over');
  }

  /** The labels of the value axis, from the bottom, and those of the time axis. */
  async labels(): Promise<{ values: string[]; times: string[] }> {
    await this.#area.waitFor();
    if ((await this.#page.locator('canvas[data-right]').count()) === 0) await this.#page.evaluate(keepLabels);
    // A chart is drawn anew when the style of the document changes.
    await this.#page.evaluate(() =>
      document.documentElement.style.setProperty('--now', `${performance.now()}`),
    );
    const { right, center } = await this.#chart.locator('canvas').evaluate(({ dataset }) => ({ ...dataset }));
    return { values: right.trim().split('\n'), times: center.trim().split('\n') };
  }

  /** The share of the chart's height that is drawn in blue, between two shares of its width. */
  heightDrawn(from: number, to: number): Promise<number> {
    return this.#area.evaluate(
      (area: HTMLElement, [start, end]) => {
        const { offsetLeft: left, offsetTop: top, offsetWidth: whole, offsetHeight: height } = area;
        const context = area.parentElement.querySelector('canvas').getContext('2d');
        const { data, width } = context.getImageData(
          left + start * whole,
          top,
          (end - start) * whole,
          height,
        );
        const rows = new Set<number>();
        for (let at = 0; at < data.length; at += 4)
          if (data[at + 3] > 60 && data[at + 2] > data[at] + 60) rows.add(Math.floor(at / 4 / width));
        return rows.size / height;
      },
      [from, to],
    );
  }

  /** What the chart says when the pointer is at this share of its width. */
  async readAt(share: number): Promise<string> {
    await this.#moveTo(share);
    return this.#chart.locator('.reading:not(:empty)').innerText();
  }

  async readAfter(key: string): Promise<string> {
    await this.#chart.getByRole('img').press(key);
    return this.#chart.locator('.reading:not(:empty)').innerText();
  }

  async zoom(from: number, to: number): Promise<void> {
    await this.#moveTo(from);
    await this.#page.mouse.down();
    await this.#moveTo(to);
    await this.#page.mouse.up();
  }

  async #moveTo(share: number): Promise<void> {
    const { x, y, width, height } = await this.#area.boundingBox();
    await this.#page.mouse.move(x + share * width, y + height / 2, { steps: 2 });
  }
}
