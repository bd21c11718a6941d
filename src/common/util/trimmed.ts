/**
 * Trims ASCII whitespace from a latin1 string that holds raw bytes. `trim` would also remove the byte 0xa0, which
 * occurs inside UTF-8 characters such as à.
 */
export const trimmed = (text: string): string => text.replace(/^[ \t\r\n]+|[ \t\r\n]+$/g, '');
