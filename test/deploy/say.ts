/** Prints a step of a trial, with the time since its start, and the name that the trial has given to its process. */
export const say = (text: string): void =>
  console.log(`${(performance.now() / 1_000).toFixed(0).padStart(4)} s  ${process.title}: ${text}`);
