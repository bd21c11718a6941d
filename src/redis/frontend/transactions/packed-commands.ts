/**
 * A compact encoding of a transaction's commands. Each `Buffer` has about 100 bytes of overhead, and a transaction may
 * have millions of arguments. So a command is packed when it is queued, sent to the owner in packed form, and
 * unpacked only while it runs.
 *
 *     command   u16 database │ u32 count │ arg …
 *     arg       u32 length │ bytes
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { DATABASES_MAX } from '../../../common/ids.ts';
import { Failure } from '../../../common/reply.ts';
import { putBytes, roomFor } from '../../../common/util/short-copy.ts';
import { joined } from '../../../common/util/slices.ts';
import { checkCommand } from '../../commands/check.ts';
import { PART_BYTES_MAX } from '../../../common/limits.ts';
import type { Part } from '../../commands/part.ts';
import type { CommandSpec } from '../../commands/registry.ts';

const HEAD_BYTES = 2 + 4;
const LENGTH_BYTES = 4;

/** The size range of the buffers that commands are packed into. Buffers start small, as most transactions are small. */
const ROOM_BYTES_MIN = 256;
const ROOM_BYTES_MAX = 1 << 20;

interface ByteRange {
  readonly bytes: Buffer;
  readonly from: number;
  readonly to: number;
}

export class PackedCommand implements Part, ByteRange {
  readonly spec: CommandSpec;
  readonly bytes: Buffer;
  readonly from: number;
  readonly to: number;

  constructor(spec: CommandSpec, { bytes, from, to }: ByteRange) {
    this.spec = spec;
    this.bytes = bytes;
    this.from = from;
    this.to = to;
  }

  get database(): number {
    return this.bytes.readUInt16BE(this.from);
  }

  /** The arguments, which are sliced from the buffer again at every access. */
  get args(): readonly Buffer[] {
    return argsAt(this);
  }
}

export const packedBytesOf = (args: readonly Buffer[]): number =>
  args.reduce((sum, { length }) => sum + LENGTH_BYTES + length, HEAD_BYTES);

export class CommandPacker {
  #room = EMPTY;
  #at = 0;

  /** Packs a command. The result does not keep the original argument buffers alive. */
  pack(command: Part): PackedCommand {
    if (command instanceof PackedCommand) return command;
    const { spec, args, database = 0 } = command;
    this.#reserve(packedBytesOf(args));
    const bytes = this.#room;
    const from = this.#at;
    let to = bytes.writeUInt32BE(args.length, bytes.writeUInt16BE(database, from));
    for (const arg of args) {
      noteWork();
      to = putBytes(bytes, bytes.writeUInt32BE(arg.length, to), arg);
    }
    this.#at = to;
    return new PackedCommand(spec, { bytes, from, to });
  }

  #reserve(length: number): void {
    if (this.#room.length - this.#at >= length) return;
    const usual = Math.min(ROOM_BYTES_MAX, Math.max(ROOM_BYTES_MIN, 2 * this.#room.length));
    this.#room = roomFor(Math.max(usual, length));
    this.#at = 0;
  }
}

/** The packed commands, split into pieces small enough to send as arguments. Already packed commands are not copied. */
export function piecesOf(commands: readonly Part[]): readonly Buffer[] {
  const packer = new CommandPacker();
  const pieces: Buffer[] = [];
  const run = { bytes: EMPTY, from: 0, to: 0 };
  const endRun = (): void => {
    for (let at = run.from; at < run.to; at += PART_BYTES_MAX)
      pieces.push(run.bytes.subarray(at, Math.min(run.to, at + PART_BYTES_MAX)));
  };
  for (const command of commands) {
    noteWork();
    const { bytes, from, to } = packer.pack(command);
    if (bytes !== run.bytes || from !== run.to) {
      endRun();
      run.bytes = bytes;
      run.from = from;
    }
    run.to = to;
  }
  endRun();
  return pieces;
}

/** A client's command that has not been validated or packed. */
export interface Unpacked {
  readonly database: number;
  readonly args: readonly (Buffer | string)[];
}

/**
 * Like `piecesOf`, but copies into as few pieces as possible. For commands that are scattered in memory, or unchecked.
 */
export function packedPieces(commands: readonly (PackedCommand | Unpacked)[]): readonly Buffer[] {
  const bytes = Buffer.alloc(commands.reduce((sum, command) => sum + lengthOf(command), 0));
  let at = 0;
  for (const command of commands)
    at =
      command instanceof PackedCommand
        ? at + command.bytes.copy(bytes, at, command.from, command.to)
        : putUnpacked(bytes, at, command);
  return Array.from({ length: Math.ceil(bytes.length / PART_BYTES_MAX) }, (_, index) =>
    bytes.subarray(index * PART_BYTES_MAX, (index + 1) * PART_BYTES_MAX),
  );
}

const lengthOf = (command: PackedCommand | Unpacked): number =>
  command instanceof PackedCommand
    ? command.to - command.from
    : command.args.reduce((sum: number, arg) => sum + LENGTH_BYTES + Buffer.byteLength(arg), HEAD_BYTES);

function putUnpacked(bytes: Buffer, from: number, { database, args }: Unpacked): number {
  let at = bytes.writeUInt32BE(args.length, bytes.writeUInt16BE(database, from));
  for (const arg of args) {
    at = bytes.writeUInt32BE(Buffer.byteLength(arg), at);
    at = typeof arg === 'string' ? at + bytes.write(arg, at) : putBytes(bytes, at, arg);
  }
  return at;
}

/** Decodes and checks the commands in packed pieces. Undefined if any is invalid. */
export function commandsIn(pieces: readonly Buffer[]): readonly Part[] | undefined {
  const bytes = pieces.length > 1 ? joined(pieces) : (pieces[0] ?? EMPTY);
  const commands: Part[] = [];
  for (let from = 0; from < bytes.length;) {
    const to = endOf(bytes, from);
    if (to > bytes.length || bytes.readUInt16BE(from) >= DATABASES_MAX) return undefined;
    const place = { bytes, from, to };
    const checked = checkCommand(argsAt(place));
    if (checked instanceof Failure) return undefined;
    commands.push(new PackedCommand(checked.spec, place));
    from = to;
  }
  return commands;
}

/** A decoded command that has not been checked yet. */
export type Unchecked = Required<Pick<Part, 'args' | 'database'>>;

/** Like `commandsIn`, for callers that check each command themselves. Undefined if the last command is truncated. */
export function uncheckedIn(pieces: readonly Buffer[]): readonly Unchecked[] | undefined {
  const bytes = pieces.length > 1 ? joined(pieces) : (pieces[0] ?? EMPTY);
  const commands: Unchecked[] = [];
  for (let from = 0; from < bytes.length;) {
    const to = endOf(bytes, from);
    if (to > bytes.length) return undefined;
    commands.push({ args: argsAt({ bytes, from, to }), database: bytes.readUInt16BE(from) });
    from = to;
  }
  return commands;
}

/** The end of the command that begins at `from`. A result beyond the buffer means that it is truncated. */
function endOf(bytes: Buffer, from: number): number {
  let at = from + HEAD_BYTES;
  if (at > bytes.length) return at;
  for (let left = bytes.readUInt32BE(from + 2); left > 0; left -= 1) {
    if (at + LENGTH_BYTES > bytes.length) return Infinity;
    at += LENGTH_BYTES + bytes.readUInt32BE(at);
  }
  return at;
}

function argsAt({ bytes, from, to }: ByteRange): readonly Buffer[] {
  const args: Buffer[] = [];
  for (let at = from + HEAD_BYTES; at < to;) {
    noteWork();
    const start = at + LENGTH_BYTES;
    at = start + bytes.readUInt32BE(at);
    args.push(bytes.subarray(start, at));
  }
  return args;
}
