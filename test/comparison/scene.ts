/** What one seed works on: a few keys of one type, the shape of what they hold, and random arguments for commands about them. */
import { Dice, times } from './dice.ts';
import { keyShapeOf, type Scoring, scoringOf, type Shape, sizeOf, textShapeOf } from './shapes.ts';

export type Command = readonly string[];

/** With `string`, the elements are the keys themselves. */
export const TYPES = ['zset', 'list', 'hash', 'set', 'string', 'stream'] as const;
export type Type = (typeof TYPES)[number];

/** What is not left to the seed. */
export interface SceneOptions {
  readonly type?: Type | undefined;
  readonly size?: number | undefined;
  readonly sizeMax?: number | undefined;
  readonly isAtRing?: boolean;
}

/** Of a collection. Several of them together stay below 16 MiB, so that COPY and DUMP are quick. */
const BYTES_MAX = 4 << 20;

/** Of the few that are larger than a reply that comes in one piece. They are read, but not copied or combined. */
const BULKY_BYTES_MAX = 80 << 20;

/** Of the elements that one command names, unless it fills a collection. */
const SOME_BYTES_MAX = 256 << 10;

export class Scene {
  readonly seed: number;
  /** Its keys lie in several partitions, so it keeps to the limits of transactions over partitions. */
  readonly isAtRing: boolean;
  readonly dice: Dice;
  readonly type: Type;
  readonly members: Shape;
  readonly values: Shape;
  readonly scoring: Scoring;
  /** About so many elements has the first key. Commands name twice as many, so half of them miss. */
  readonly size: number;
  readonly elementBytes: number;
  readonly keys: readonly [string, string, string];
  /** It holds a set: of the wrong type for most commands, and an input for those that combine sorted sets. */
  readonly stranger: string;
  readonly #keyShape: Shape;

  constructor(seed: number, options: SceneOptions = {}) {
    const dice = new Dice(seed);
    this.seed = seed;
    this.isAtRing = options.isAtRing ?? false;
    this.dice = dice;
    this.type = options.type ?? dice.pick([...TYPES, 'zset']);
    ({
      members: this.members,
      values: this.values,
      size: this.size,
      elementBytes: this.elementBytes,
    } = contentsOf(dice, this.type, options));
    this.scoring = scoringOf(dice);
    const keys = keyShapeOf(dice);
    this.#keyShape = keys;
    this.keys = [keys.text(0), keys.text(1), keys.text(2)];
    this.stranger = keys.text(3);
  }

  get bytes(): number {
    return this.size * this.elementBytes;
  }

  get isBulky(): boolean {
    return this.bytes > BYTES_MAX;
  }

  get title(): string {
    const more: Partial<Record<Type, string>> = {
      hash: `; values: ${this.values.name}`,
      string: `; values: ${this.values.name}`,
      stream: `; values: ${this.values.name}`,
      zset: `; scores: ${this.scoring.name}`,
    };
    const keys = this.type === 'string' ? '' : `; keys: ${this.#keyShape.name}`;
    return `${this.type} of ${this.size}: ${this.members.name}${more[this.type] ?? ''}${keys}`;
  }

  /** Mostly the first, which is the large one. */
  key(): string {
    if (this.dice.oneIn(200)) return this.stranger;
    return this.dice.oneIn(2) ? this.keys[0] : this.dice.pick(this.keys);
  }

  /** One to three; the same may come twice. */
  someKeys(): Command {
    return times(1 + this.dice.below(3), () => this.dice.pick(this.keys));
  }

  /** The first of them come more often, so that commands meet. */
  number(): number {
    return this.dice.below(this.dice.oneIn(4) ? Math.min(4, 2 * this.size) : 2 * this.size);
  }

  member(): string {
    return this.members.text(this.number());
  }

  value(): string {
    return this.values.text(this.number());
  }

  score(): string {
    return this.scoring.score(this.number());
  }

  /** How many elements a small command names, reads or removes. */
  few(): number {
    const most = Math.min(this.dice.oneIn(10) ? 600 : 4, this.size, SOME_BYTES_MAX / this.elementBytes);
    return this.dice.upTo(Math.floor(most));
  }

  some(args: () => string | Command): Command {
    return times(this.few(), args).flat();
  }

  /** Members with numbers that follow each other, up to as many as there are. */
  run(): Command {
    const first = this.dice.below(this.size);
    const count = this.dice.oneIn(2) ? this.size : this.dice.upTo(this.size);
    return times(count, (index) => this.members.text(first + index));
  }

  /** Up to all elements, and more. */
  many(): string {
    return `${this.dice.pick([this.dice.upTo(this.size), this.dice.below(this.size), this.size - 1, 3 * this.size])}`;
  }

  /** From either end, and sometimes beyond. */
  index(): number {
    const index = this.dice.oneIn(3) ? this.dice.below(3) : this.dice.below(this.size + 2);
    return this.dice.oneIn(3) ? -1 - index : index;
  }

  shortRange(): Command {
    const first = this.index();
    const last = first + this.few() - 1;
    return [`${first}`, `${first < 0 ? Math.min(-1, last) : last}`];
  }

  range(): Command {
    return this.dice.oneIn(3) ? ['0', '-1'] : [`${this.index()}`, `${this.index()}`];
  }
}

type Contents = Pick<Scene, 'members' | 'values' | 'size' | 'elementBytes'>;

/** For any size that is wished there are shapes that fit. */
const bytesMaxOf = (given = 0): number => Math.max(BYTES_MAX, given * 20);

/** They are drawn until the size fits with the shapes: many elements are short, and long ones are few. */
function contentsOf(dice: Dice, type: Type, { size: given, sizeMax = Infinity }: SceneOptions): Contents {
  const isBulky = sizeMax === Infinity && type !== 'string' && dice.oneIn(30) && given === undefined;
  const [bytesMin, bytesMax] = isBulky ? [BYTES_MAX, BULKY_BYTES_MAX] : [0, bytesMaxOf(given)];
  for (;;) {
    const contents = anyContentsOf(dice, type, given);
    const bytes = contents.size * contents.elementBytes;
    if (bytes > bytesMin && bytes <= bytesMax && contents.size <= (given ?? sizeMax)) return contents;
  }
}

function anyContentsOf(dice: Dice, type: Type, given: number | undefined): Contents {
  const members = type === 'string' ? keyShapeOf(dice) : textShapeOf(dice);
  const values = textShapeOf(dice);
  const bytesAmong = (count: number): number =>
    members.bytes(count) + (['hash', 'string', 'stream'].includes(type) ? values.bytes(count) : 0);
  const size = given ?? sizeOf(dice, bytesAmong(10));
  return { members, values, size, elementBytes: bytesAmong(2 * size) };
}
