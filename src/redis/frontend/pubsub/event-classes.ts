/** The classes of keyspace events, which `notify-keyspace-events` selects by letter, as in Redis. */

/** Each class's letter and events. The first match wins; an event without a match is of the generic class `g`. */
const classes: readonly (readonly [letter: string, events: RegExp])[] = [
  ['n', /^new$/],
  ['m', /^keymiss$/],
  ['x', /^expired$/],
  ['e', /^evicted$/],
  ['$', /^(set|setrange|setbit|incrby|incrbyfloat|append|pfadd)$/],
  ['l', /^([lr](push|pop)|l(set|insert|rem|trim)|sortstore)$/],
  ['s', /^s/],
  ['h', /^h/],
  ['z', /^(z|geo)/],
  ['t', /^x/],
  ['d', /^json\./],
];

const classOf = (event: string): string => classes.find(([, events]) => events.test(event))?.[0] ?? 'g';

/** `wanted` is the normalised setting, in which `A` stands for all classes except `n` and `m`. */
export function isWanted(wanted: string, event: string): boolean {
  const letter = classOf(event);
  return wanted.includes(letter) || (wanted.includes('A') && letter !== 'n' && letter !== 'm');
}
