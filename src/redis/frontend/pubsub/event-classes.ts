/** The classes of keyspace events, which `notify-keyspace-events` selects by letter, as in Redis. */
import type { EventClass } from '../../datatypes/data-type.ts';
import { DATA_TYPES } from '../../datatypes/table.ts';

/** The first match wins; an event without a match is of the generic class `g`. */
const classes: readonly EventClass[] = [
  { letter: 'n', names: /^new$/ },
  { letter: 'm', names: /^keymiss$/ },
  { letter: 'o', names: /^overwritten$/ },
  { letter: 'c', names: /^type_changed$/ },
  { letter: 'x', names: /^expired$/ },
  { letter: 'e', names: /^evicted$/ },
  ...DATA_TYPES.map(({ events }) => events),
];

const classOf = (event: string): string => classes.find(({ names }) => names.test(event))?.letter ?? 'g';

/** `wanted` is the normalised setting, in which `A` stands for all classes except `n`, `m`, `o` and `c`. */
export function isWanted(wanted: string, event: string): boolean {
  const letter = classOf(event);
  return wanted.includes(letter) || (wanted.includes('A') && !'nmoc'.includes(letter));
}
