/**
 * Tells work that takes long from a hang (protocol, B1). A loop whose length grows with the data notes progress, and a slave's
 * heartbeat worker reads the count while the main thread is still in that loop.
 *
 * Nothing in the main thread reads the count, so a machine that notes progress stays deterministic.
 */

/** One thread writes it, and a reader only asks whether it has changed. So it needs no atomic operation. */
let count: Int32Array = new Int32Array(1);

/** Some bounded piece of work is done, such as a command, a page or an element. It costs about a nanosecond. */
export function noteProgress(): void {
  count[0] = (count[0] ?? 0) + 1;
}

/** From now on progress is counted there, where another thread can see it. */
export function countProgressIn(cell: Int32Array): void {
  count = cell;
}
