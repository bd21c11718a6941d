/** The buffer without bytes, for what is missing and for what is empty. */
export const EMPTY: Buffer = Buffer.alloc(0);
