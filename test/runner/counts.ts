/** How many tests passed, failed and were skipped: a value that is added up over jobs and said in one line. */
export interface Counts {
  readonly passed: number;
  readonly failed: number;
  /** Their titles. */
  readonly skipped: readonly string[];
  /** What failed and why, in a few lines each. */
  readonly complaints: readonly string[];
}

export const noCounts: Counts = { passed: 0, failed: 0, skipped: [], complaints: [] };

export const failureOf = (what: string): Counts => ({ ...noCounts, failed: 1, complaints: [`  ✗ ${what}`] });

export const sumOf = (a: Counts, b: Counts): Counts => ({
  passed: a.passed + b.passed,
  failed: a.failed + b.failed,
  skipped: [...a.skipped, ...b.skipped],
  complaints: [...a.complaints, ...b.complaints],
});

/** Where every tool has been installed, a skip hides something: it counts as a failure there. */
export const withSkipsAsFailures = (counts: Counts): Counts => ({
  ...counts,
  failed: counts.failed + counts.skipped.length,
  skipped: [],
  complaints: [...counts.complaints, ...counts.skipped.map((title) => `  – ${title} (skipped)`)],
});

/** `812 passed, 0 failed`, and `, 3 skipped` if there were any. Scripts read this line. */
export function closingLine({ passed, failed, skipped }: Counts): string {
  const line = `${passed} passed, ${failed} failed`;
  return skipped.length === 0 ? line : `${line}, ${skipped.length} skipped`;
}
