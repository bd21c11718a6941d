/** The bytes that give a JSON text its structure. */
export const QUOTE = 0x22;
export const COMMA = 0x2c;
export const MINUS = 0x2d;
export const COLON = 0x3a;
export const BACKSLASH = 0x5c;
export const OPEN_ARRAY = 0x5b;
export const CLOSE_ARRAY = 0x5d;
export const OPEN_OBJECT = 0x7b;
export const CLOSE_OBJECT = 0x7d;
export const ZERO = 0x30;

/** The first letters of `true`, `false` and `null`. */
export const TRUE = 0x74;
export const FALSE = 0x66;
export const NULL = 0x6e;

/** Stands for a byte beyond the end of the text. */
export const END = -1;

export const isDigit = (byte: number): boolean => byte >= ZERO && byte <= ZERO + 9;

export const isOpening = (byte: number): boolean => byte === OPEN_ARRAY || byte === OPEN_OBJECT;

export const isClosing = (byte: number): boolean => byte === CLOSE_ARRAY || byte === CLOSE_OBJECT;
