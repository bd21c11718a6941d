/**
 * Assertions about our own code.
 *
 * A failed assertion throws a `Bug`, which normally ends the process. Do not assert on outside input: state machines
 * report a peer's protocol violation as an effect, and a client gets an error reply (`fault.ts`).
 */

/**
 * A mistake in our own code. It ends the process, except during a command's evaluation, where only the command fails.
 */
export class Bug extends Error {
  override readonly name = 'Bug';
}

/**
 * Asserts `condition`. Write the claim as a sentence that makes sense in an error message. If it contains values, pass
 * a function, so that the sentence is only built when it is needed.
 */
export function invariant(condition: unknown, claim: string | (() => string)): asserts condition {
  if (!condition) throw new Bug(typeof claim === 'string' ? claim : claim());
}

/** For the `default` of a switch: if a kind is added later and not handled here, this no longer compiles. */
export function unreachable(value: never): never {
  throw new Bug(`unreachable: ${JSON.stringify(value)}`);
}
