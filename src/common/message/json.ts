/** Decodes JSON that another program sent. */
import { REFUSED, type Shape } from '../wire/shape.ts';

/**
 * The decoder keeps all fields, including those that the shape does not know. It returns undefined for invalid text.
 */
export const decoderOf =
  <T>(shape: Shape<T>) =>
  (json: string): T | undefined => {
    let value: unknown;
    try {
      // Null is treated like a field that was left out, as our types expect.
      value = JSON.parse(json, (_, each: unknown) => each ?? undefined);
    } catch {
      return undefined;
    }
    return shape(value) === REFUSED ? undefined : (value as T); // The shape has just accepted it.
  };
