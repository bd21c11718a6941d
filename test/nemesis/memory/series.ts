/** A series is one kind of input at growing sizes. The seed chooses the series of each family, and their sizes. */
import { below, type Prng } from '../../../src/common/util/prng.ts';
import { encodeCommand } from '../../../src/redis/resp/writer.ts';

export interface Input {
  readonly title: string;
  /** Encoded commands. */
  readonly bytes: Buffer;
  /** A preparation is sent by one client, and anything else by all clients at once. */
  readonly isPreparation?: true;
}

export interface Series {
  readonly family: string;
  readonly name: string;
  /** `share` grows to a little over 1, which is past the limits of a large server. */
  inputsAt(share: number): Iterable<Input>;
  /** Set if the value is stored, which takes long. Then 1 is past the limits of 1 GiB, and is scaled to the machine. */
  readonly isStored?: true;
  /** Most memory is taken just below a limit on the number of values, which doubling can jump over. */
  readonly sizesADoubling?: number;
}

export type Command = string | readonly (string | Buffer)[];

const encoded = (command: Command): Buffer =>
  encodeCommand(typeof command === 'string' ? command.split(' ') : command);

const TITLE_LENGTH = 120;

/** A command may have millions of arguments, so only the first are turned into text. */
function titleOf(command: Command): string {
  if (typeof command === 'string') return command.slice(0, TITLE_LENGTH);
  const args = command.slice(0, TITLE_LENGTH).map((arg) => arg.slice(0, 80));
  return titleOf(args.join(' '));
}

export const inputOf = (...commands: readonly Command[]): Input => ({
  title: commands.map(titleOf).join(' ; '),
  bytes: Buffer.concat(commands.map(encoded)),
});

export const preparationOf = (...commands: readonly Command[]): Input => ({
  ...inputOf(...commands),
  isPreparation: true,
});

export const times = <Item>(count: number, itemAt: (index: number) => Item): Item[] =>
  Array.from({ length: Math.ceil(count) }, (_, index) => itemAt(index));

export const shuffled = <Item>(items: readonly Item[], random: Prng): Item[] =>
  items
    .map((item) => ({ item, place: below(random, 2 ** 30) }))
    .sort((one, other) => one.place - other.place)
    .map(({ item }) => item);

/** Growing shares, of which the last is up to a quarter above `last`. */
export function sharesOf(random: Prng, last: number, sizesADoubling = 1): readonly number[] {
  const factor = last * (1 + random.next() / 4);
  const count = sizesADoubling === 1 ? 5 : 3 * sizesADoubling;
  return times(count, (at) => factor / 2 ** ((count - 1 - at) / sizesADoubling));
}
