/** A cached value that is recomputed only when its key, `mark`, changes. */
export class Memo<Mark, Value> {
  readonly #compute: (mark: Mark) => Value;
  #kept: { readonly mark: Mark; readonly value: Value } | undefined;

  constructor(compute: (mark: Mark) => Value) {
    this.#compute = compute;
  }

  at(mark: Mark): Value {
    if (this.#kept?.mark !== mark) this.#kept = { mark, value: this.#compute(mark) };
    return this.#kept.value;
  }
}
