/** Names are held with one character per byte. A message for people needs them decoded, since it is encoded again. */
export const decoded = (bytes: string): string => Buffer.from(bytes, 'latin1').toString();
