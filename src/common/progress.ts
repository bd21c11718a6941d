/**
 * Tells work that takes long from a hang (protocol, B1). A loop whose length grows with the data notes progress, and a slave's
 * heartbeat worker reads the count while the main thread is still in that loop. It also reads which command is at work (B4).
 *
 * Nothing in the main thread reads either, so a machine that notes progress stays deterministic.
 */

const COUNT = 0;
const COMMAND = 1;

export const PROGRESS_CELLS = 2;

/** One thread writes them, and a reader may see them a moment late. So they need no atomic operations. */
let cells: Uint32Array = new Uint32Array(PROGRESS_CELLS);

/** Some bounded piece of work is done, such as a command, a page or an element. It costs about a nanosecond. */
export function noteProgress(): void {
  cells[COUNT] = (cells[COUNT] ?? 0) + 1;
}

/** The command with this fingerprint is evaluated from now on; 0: none is. */
export function noteCommand(fingerprint: number): void {
  cells[COMMAND] = fingerprint;
  noteProgress();
}

/** From now on progress is noted there, where another thread can see it. */
export function noteProgressIn(shared: Uint32Array): void {
  cells = shared;
}

export const progressIn = (shared: Uint32Array): { readonly progress: number; readonly command: number } => ({
  progress: shared[COUNT] ?? 0,
  command: shared[COMMAND] ?? 0,
});
