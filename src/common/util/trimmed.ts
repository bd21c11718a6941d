/**
 * Removes the blanks around a text whose characters are bytes. `trim` would also remove byte 0xa0, which is the end of an à in
 * UTF-8.
 */
export const trimmed = (text: string): string => text.replace(/^[ \t\r\n]+|[ \t\r\n]+$/g, '');
