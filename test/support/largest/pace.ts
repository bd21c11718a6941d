/**
 * Converts this machine's time to that of a reference machine, by the ratio to a fixed loop in the same process. A
 * machine's speed changes with what runs beside it, so the loop is repeated.
 */

/** What the loop takes on the reference machine, which is a slow one. */
const LOOP_MS = 10;
const LOOP_ROUNDS = 20_000;

/** The loop is repeated after so much other work. */
const REPEAT_MS = 30 * LOOP_MS;

/** The slowest of so many loops counts, so that long work is judged by those before it and the one after it. */
const LOOPS_KEPT = 3;

export function processorMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

/** Like a command, it makes buffers and texts, and looks them up. */
function loopMs(): number {
  const [from, fromMs] = [performance.now(), processorMs()];
  const words = new Map<string, Buffer>();
  for (let round = 0; round < LOOP_ROUNDS; round += 1) {
    const word = Buffer.from(`word ${round % 1_000}`);
    words.set(word.toString('latin1'), word);
  }
  return Math.min(processorMs() - fromMs, performance.now() - from);
}

let loops: readonly number[] = [];
let loopedAtMs = 0;

/** How many times longer this machine takes than the reference machine. */
export function slowness(): number {
  const isFirst = loops.length === 0;
  if (isFirst || processorMs() - loopedAtMs > REPEAT_MS * (Math.max(...loops) / LOOP_MS)) {
    // The first loops run before the compiler has optimized them.
    loops = [...loops, ...Array.from({ length: isFirst ? 3 * LOOPS_KEPT : 1 }, loopMs)].slice(-LOOPS_KEPT);
    loopedAtMs = processorMs();
  }
  return Math.max(...loops) / LOOP_MS;
}

/** The processor time that some work would take on the reference machine. */
export function referenceMsOf(work: () => unknown): number {
  const fromMs = processorMs();
  work();
  return (processorMs() - fromMs) / slowness();
}
