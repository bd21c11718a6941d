/**
 * A ring buffer of pending items, such as unanswered commands, indexed by sequence number. Each new item gets the next
 * number, and most items are removed in roughly the order in which they were added.
 *
 *      │ free │ 41 │ taken │ 43 │ 44 │ free │
 *               oldest              next
 *
 * A `Map` is slow if it is filled and emptied in every event-loop turn. V8 allocates a new hash table whenever a `Map`
 * or `Set` grows or shrinks, and each discarded table points to its successor. Once one table is promoted to the old
 * generation, all of its successors and their contents stay in memory until the next full collection. The following
 * loop takes over ten times as long as it would with a new map in each turn:
 *
 *     const map = new Map([['x', 1]]);
 *     map.delete('x');
 *     gc(), gc(); // node --expose-gc
 *     for (let turn = 0; turn < 20_000; turn += 1) {
 *       for (let item = 0; item < 50; item += 1) map.set(turn * 50 + item, new Array(40).fill(item));
 *       for (let item = 0; item < 50; item += 1) map.delete(turn * 50 + item);
 *     }
 *
 * A CPU profile only shows time in the garbage collector. `node --trace-gc --trace-gc-nvp` shows the surviving garbage.
 */
const SLOTS_MIN = 64;

export class SequenceBuffer<Item> {
  /** The item with number `n` is in slot `n` modulo the length, which is a power of two. */
  #slots: (Item | undefined)[] = emptySlots(SLOTS_MIN);
  #oldest = 0;
  #next = 0;
  #size = 0;
  /** Long-lived items that were moved out of the ring. Their numbers are below `#oldest`. */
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

  /** Doubles the ring or, if it is mostly empty, moves the items of its older half to `#stragglers`. */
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
