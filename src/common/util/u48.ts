/** Big-endian 48-bit integers. Node's variable-length functions take several times as long. */
const HIGH = 0x1_0000_0000;

export const readU48 = (buffer: Buffer, at: number): number =>
  buffer.readUInt16BE(at) * HIGH + buffer.readUInt32BE(at + 2);

export function writeU48(buffer: Buffer, at: number, value: number): void {
  buffer.writeUInt16BE(Math.floor(value / HIGH), at);
  buffer.writeUInt32BE(value % HIGH, at + 2);
}
