/**
 * Thrown by a view of borrowed data that lacks a key or a page. The command has had no effect, and can run again once
 * the data is there. Neither a command nor a script may catch it.
 */
export class Missing extends Error {
  override readonly name = 'Missing';
}
