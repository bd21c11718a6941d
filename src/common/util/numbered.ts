/**
 * Items that wait under numbers, such as commands without an answer. Each new item gets the next number, and most leave
 * in about the order in which they came.
 *
 *      │ free │ 41 │ taken │ 43 │ 44 │ free │
 *               oldest              next
 *
 * A `Map` would do the same, but not if it is filled and emptied in every turn. V8 makes a new table whenever a `Map` or a
 * `Set` grows or shrinks, and each discarded table refers to the next one. Once a table counts as old, everything behind it
 * stays in memory until the next full collection, with all that was in it. This takes more than ten times as long as with
 * a new map in each turn:
 *
 *     const map = new Map([['x', 1]]);
 *     map.delete('x');
 *     gc(), gc(); // node --expose-gc
 *     for (let turn = 0; turn < 20_000; turn += 1) {
 *       for (let item = 0; item < 50; item += 1) map.set(turn * 50 + item, new Array(40).fill(item));
 *       for (let item = 0; item < 50; item += 1) map.delete(turn * 50 + item);
 *     }
 *
 * A profile only says "garbage collector". `node --trace-gc --trace-gc-nvp` shows it: bytes survive that nothing holds.
 */
const SLOTS_MIN = 64;

export class Numbered<Item> {
  /** The item with number `n` is in slot `n` modulo the length, which is a power of two. */
  #slots: (Item | undefined)[] = emptySlots(SLOTS_MIN);
  #oldest = 0;
  #next = 0;
  #size = 0;
  /** Items from before `#oldest` that wait much longer than others. */
  readonly #stragglers = new Map<number, Item>();

  /** How many items are waiting. */
  get size(): number {
    return this.#size;
  }

  /** The number of the next item. */
  get next(): number {
    return this.#next;
  }

  /** Returns the item's number. */
  add(item: Item): number {
    const number = this.skip();
    this.#slots[this.#slotOf(number)] = item;
    this.#size += 1;
    return number;
  }

  /** Returns a number that no item will have. */
  skip(): number {
    if (this.#size === 0) this.#oldest = this.#next;
    if (this.#next - this.#oldest === this.#slots.length) this.#makeRoom();
    this.#next += 1;
    return this.#next - 1;
  }

  get(number: number): Item | undefined {
    if (number < this.#oldest) return this.#stragglers.get(number);
    return number < this.#next ? this.#slots[this.#slotOf(number)] : undefined;
  }

  /** Removes the item, and returns it. */
  take(number: number): Item | undefined {
    const item = this.get(number);
    if (item === undefined) return undefined;
    this.#size -= 1;
    if (number < this.#oldest) {
      this.#stragglers.delete(number);
      return item;
    }
    this.#slots[this.#slotOf(number)] = undefined;
    while (this.#oldest < this.#next && this.#slots[this.#slotOf(this.#oldest)] === undefined)
      this.#oldest += 1;
    return item;
  }

  *[Symbol.iterator](): Iterator<Item> {
    yield* this.#stragglers.values();
    for (let number = this.#oldest; number < this.#next; number += 1) {
      const item = this.get(number);
      if (item !== undefined) yield item;
    }
  }

  #slotOf(number: number): number {
    return number % this.#slots.length;
  }

  /** Doubles the slots, or takes the few items out of the older half of them. */
  #makeRoom(): void {
    const { length } = this.#slots;
    if (this.#size > length / 4) return this.#grow(2 * length);
    const middle = this.#next - length / 2;
    for (let number = this.#oldest; number < middle; number += 1) {
      const item = this.get(number);
      this.#slots[this.#slotOf(number)] = undefined;
      if (item !== undefined) this.#stragglers.set(number, item);
    }
    this.#oldest = middle;
  }

  #grow(length: number): void {
    const slots = emptySlots<Item>(length);
    for (let number = this.#oldest; number < this.#next; number += 1)
      slots[number % length] = this.get(number);
    this.#slots = slots;
  }
}

const emptySlots = <Item>(length: number): (Item | undefined)[] => Array.from({ length }, () => undefined);
