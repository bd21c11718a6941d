/** The largest commands of a form (`forms.ts`), or a share of their size. */
import { KEY_BYTES_MAX, VALUE_BYTES_MAX } from '../../../src/common/limits.ts';

const ARGS_MAX = 2 ** 21 - 16;

/** V8 hashes longer texts by their length alone, so that a `Map` compares them all. */
const UNHASHED_BYTES = 16_400;

export interface Shape {
  readonly name: string;
  /** Whether it has many arguments. */
  readonly isRepeating?: true;
  commandsAt(share: number): readonly (readonly Buffer[])[];
}

interface Filling {
  readonly times: number;
  /** What stands for `@`. */
  readonly textOf: (index: number) => string;
  readonly numberOf: (index: number) => number;
}

const padded = (index: number): string => `${index}`.padStart(7, '0');

const ONCE: Filling = { times: 1, textOf: () => '1', numberOf: () => 1 };

/** An argument, or arguments in brackets. */
const partsOf = (command: string): readonly string[] => command.match(/\[.*?\]|\S+/g) ?? [];

const repeatedIn = (part: string): readonly string[] =>
  part.startsWith('[') ? part.slice(1, -1).split(' ') : [];

/** Parses a word of a form once, and gives its text for each repetition. */
function templateOf(word: string, { times, textOf, numberOf }: Filling): (index: number) => string {
  if (word === 'N') return () => `${times}`;
  if (word === '#') return (index) => `${numberOf(index)}`;
  const place = word.search(/@(?!read|all|_)/);
  if (place < 0) return () => word;
  const [before, after] = [word.slice(0, place), word.slice(place + 1)];
  return (index) => before + textOf(index) + after;
}

function filled(command: string, filling: Filling): Buffer[] {
  const args: Buffer[] = [];
  for (const part of partsOf(command)) {
    const repeated = repeatedIn(part);
    const [words, times] = repeated.length === 0 ? [[part], 1] : [repeated, filling.times];
    const templates = words.map((word) => templateOf(word, filling));
    for (let index = 0; index < times; index += 1)
      for (const textAt of templates) args.push(Buffer.from(textAt(index)));
  }
  return args;
}

function repeating(commands: readonly string[]): readonly Shape[] {
  const width = Math.max(...commands.map((command) => partsOf(command).flatMap(repeatedIn).length));
  if (width === 0) return [];
  const shapeOf = (name: string, argsMax: number, filling: Omit<Filling, 'times'>): Shape => ({
    name,
    isRepeating: true,
    commandsAt: (share) =>
      commands.map((command) =>
        filled(command, { times: Math.floor((share * argsMax) / width), ...filling }),
      ),
  });
  const numberOf = (index: number): number => index + 1;
  const long = (index: number): string => padded(index).padStart(UNHASHED_BYTES, 'a');
  return [
    shapeOf('many words', ARGS_MAX, { textOf: padded, numberOf }),
    shapeOf('many equal words', ARGS_MAX, ONCE),
    shapeOf('long words that are alike', (2 * VALUE_BYTES_MAX) / UNHASHED_BYTES, { textOf: long, numberOf }),
  ];
}

/** One argument of the first command is as long as a value may be. A key is refused at that length, so it is also as long as a key. */
function lengthening([first = '', ...others]: readonly string[], named: number): readonly Shape[] {
  const rest = others.map((command) => filled(command, ONCE));
  const shapeOf = (place: number, letter: string, bytesAt: (share: number) => number): Shape => ({
    name: `word ${place} as ${bytesAt(1)} times "${letter}"`,
    commandsAt: (share) => [filled(first, ONCE).with(place, Buffer.alloc(bytesAt(share), letter)), ...rest],
  });
  return filled(first, ONCE).flatMap((_, place) =>
    place < named
      ? []
      : [
          shapeOf(place, '1', () => KEY_BYTES_MAX),
          ...['A', '1', '*'].map((letter) => shapeOf(place, letter, (share) => share * VALUE_BYTES_MAX)),
        ],
  );
}

/** Patterns and the texts that they are matched with. */
const matching = (commands: readonly string[]): Shape => ({
  name: 'texts as long as keys',
  commandsAt: (share) =>
    commands.map((command) => {
      const bytes = (share * KEY_BYTES_MAX) / (command.includes('*@') ? 8 : 1);
      return filled(command, { ...ONCE, textOf: () => 'a'.repeat(bytes) });
    }),
});

/** `named`: how many arguments name the row. */
export function shapesOf(form: string, named: number): readonly Shape[] {
  const commands = form.split(' ; ');
  return [...repeating(commands), ...lengthening(commands, named), matching(commands)];
}

/** The commands of a form, with each part once. */
export const smallestOf = (form: string): readonly (readonly Buffer[])[] =>
  form.split(' ; ').map((command) => filled(command, ONCE));
