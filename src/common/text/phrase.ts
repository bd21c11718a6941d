/**
 * A message for operators in which server names stay separate fields. It can thus be worded either for a sharded
 * cluster (a "ring"), or for a cluster that poses as one standalone Redis.
 *
 *     phrase`${named(slave)} is well again`   ──►   [{ text: '10.0.0.1-6379', isName: true }, { text: ' is well again' }]
 *
 * The display names of hosts are filled in later, by `status/text/wording.ts`.
 */
export interface PhrasePart {
  /** The wording for a ring. */
  readonly text: string;
  /** Whether the whole text names a slave or a coordination server. */
  readonly isName?: boolean;
  /** The wording for a cluster that acts as one Redis, if it differs. */
  readonly oneRedis?: string;
}

/** A list of parts, or a plain string if the wording never varies. */
export type Phrase = string | readonly PhrasePart[];

export function partsOf(said: Phrase): readonly PhrasePart[] {
  if (typeof said !== 'string') return said;
  return said === '' ? [] : [{ text: said }];
}

export const phrase = (texts: TemplateStringsArray, ...fields: readonly (Phrase | number)[]): Phrase =>
  texts.flatMap((text, index) => {
    const field = fields[index] ?? '';
    return [...partsOf(text), ...partsOf(typeof field === 'number' ? String(field) : field)];
  });

/** Marks a text as a server's name. `name` is a slave's id, `slave ID`, or `coordination server ADDRESS`. */
export const named = (name: string): Phrase => [{ text: name, isName: true }];

export const namedSlave = (id: string): Phrase => named(`slave ${id}`);

export const variants = (ring: string, oneRedis: string): Phrase => [{ text: ring, oneRedis }];

export const partitionsPhrase = (count: number): Phrase =>
  count === 1 ? variants('1 partition', 'the data') : `${count} partitions`;

export const joined = (items: readonly Phrase[], separator = ', '): Phrase =>
  items.flatMap((item, index) => [...partsOf(index === 0 ? '' : separator), ...partsOf(item)]);

/** Renders the wording for a ring, which logs and JSON use. */
export const ringText = (said: Phrase): string =>
  partsOf(said)
    .map(({ text }) => text)
    .join('');
