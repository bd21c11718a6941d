/** A shared empty buffer, also used as the default for missing values. */
export const EMPTY: Buffer = Buffer.alloc(0);
