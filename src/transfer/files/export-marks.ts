/**
 * The first and the last line of an export, by which an import notices that lines are missing:
 *
 *     {"export":"begin","redisVersion":"7.4"}   the cluster's `--redis-version`, if it is known
 *     {"export":"end","lines":2410}             the number of lines between the two
 *
 * A file may have any number of exports, other lines, and any order, so that files can be joined and sorted.
 */
export type ExportMark =
  | { readonly export: 'begin'; readonly redisVersion?: string | undefined }
  | { readonly export: 'end'; readonly lines: number };

/** Also matches the versions that only a later release knows. */
const VERSION = /^\d{1,2}\.\d{1,2}$/;

export const markText = (mark: ExportMark): string => JSON.stringify(mark);

export function markIn(fields: ReadonlyMap<string, unknown>): ExportMark | undefined {
  const place = fields.get('export');
  const lines = fields.get('lines');
  const redisVersion = fields.get('redisVersion');
  if (place === 'begin' && redisVersion === undefined) return { export: place };
  if (place === 'begin' && typeof redisVersion === 'string' && VERSION.test(redisVersion))
    return { export: place, redisVersion };
  const isCount = typeof lines === 'number' && Number.isSafeInteger(lines) && lines >= 0;
  return place === 'end' && isCount ? { export: place, lines } : undefined;
}

/** Compares what a file has with what its marks announce. */
export class ExportTally {
  readonly redisVersions = new Set<string>();
  #unended = 0;
  #announced = 0;
  #found = 0;

  addMark(mark: ExportMark): void {
    this.#unended += mark.export === 'begin' ? 1 : -1;
    if (mark.export === 'end') this.#announced += mark.lines;
    else if (mark.redisVersion !== undefined) this.redisVersions.add(mark.redisVersion);
  }

  addLine(): void {
    this.#found += 1;
  }

  /** What the file lacks, once all of it is read. */
  get lack(): string | undefined {
    const advice = 'if you have left lines out on purpose, also leave out those that begin with {"export"';
    if (this.#unended > 0) return `the export is cut short, since its last line is missing; ${advice}`;
    if (this.#found >= this.#announced) return undefined;
    return `the export has only ${this.#found} of its ${this.#announced} lines; ${advice}`;
  }
}
