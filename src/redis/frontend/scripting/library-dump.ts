/**
 * The payload of FUNCTION DUMP and FUNCTION RESTORE, in the format of Redis 7.0:
 *
 *     u8 245 │ the text of a library, as a string of a dump      for each library
 *     u16 version of the format │ CRC-64 of all before it        the lowest byte first
 */
import { Failure } from '../../../common/reply.ts';
import { DumpInput, type Reading } from '../../rdb/dump-input.ts';
import { Crc64 } from '../../rdb/crc64.ts';
import { DumpError } from '../../rdb/dump-error.ts';
import { contentOf, isIntact } from '../../dumps/payload.ts';
import { readString } from '../../rdb/strings.ts';
import { LIBRARIES_BYTES_MAX } from './libraries.ts';

const LIBRARY = 245;

/** The format version of Redis 7.0. Later formats encode a library in the same way. */
const VERSION = 10;

/** A length of 32 bits follows. */
const LONG = 0x80;

export function dumpOf(texts: readonly string[]): Buffer {
  const parts = texts.map((text) => {
    const head = Buffer.from([LIBRARY, LONG, 0, 0, 0, 0]);
    head.writeUInt32BE(text.length, 2);
    return Buffer.concat([head, Buffer.from(text, 'latin1')]);
  });
  const body = Buffer.concat([...parts, Buffer.from([VERSION, 0])]);
  return Buffer.concat([body, new Crc64().update(body).bytes]);
}

const broken = new Failure('ERR DUMP payload version or checksum are wrong');
const noFunction = new Failure('ERR given type is not a function');
const noText = new Failure('ERR Failed loading library payload');

/** The texts of the libraries, or the error that Redis gives. */
export function textsIn(dump: Buffer): readonly string[] | Failure {
  if (!isIntact(dump)) return broken;
  const input = new DumpInput();
  input.push(contentOf(dump));
  const texts: string[] = [];
  while (!input.isEmpty) {
    if (taken(input.byte()) !== LIBRARY) return noFunction;
    const text = textFrom(input);
    if (!Buffer.isBuffer(text)) return noText;
    texts.push(text.toString('latin1'));
  }
  return texts;
}

/** Runs a reader to its end. All bytes are there, so a pause means truncated input, and gives undefined. */
function taken<T>(reading: Reading<T>): T | undefined {
  const { done, value } = reading.next();
  return done === true ? value : undefined;
}

function textFrom(input: DumpInput): Buffer | number | undefined {
  try {
    return taken(readString(input, LIBRARIES_BYTES_MAX));
  } catch (error) {
    if (error instanceof DumpError) return undefined;
    throw error;
  }
}
