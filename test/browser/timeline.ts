/** The dashboard's timeline, as tests use it. */
import type { Locator } from 'playwright-core';

/** The timeline moves on, so the place is computed in the same task that sets the handle. */
export const slideTo = (timeline: Locator, atMs: number): Promise<void> =>
  timeline.evaluate((slider: HTMLInputElement, at) => {
    const [span, step] = [Number(slider.max), Number(slider.step)];
    slider.valueAsNumber = step * Math.floor((span - (Date.now() - at)) / step);
    slider.dispatchEvent(new Event('input'));
  }, atMs);
