/**
 * A program: a DNS server on port 53 for tests. It reads its zone for each question from the JSON file of its argument:
 * `{ "addresses": { "name": "10.0.0.1" }, "delayMs": 2000 }`. A delay of -1 makes it silent.
 */
import { createSocket } from 'node:dgram';
import { readFileSync } from 'node:fs';

const HEAD_BYTES = 12;
const TYPE_A = 1;
const [FOUND, NO_SUCH_NAME] = [0x85_80, 0x85_83];

/** A pointer to the question's name, type A, class IN, no time to live, and four bytes. */
const RECORD_HEAD = [0xc0, HEAD_BYTES, 0, TYPE_A, 0, 1, 0, 0, 0, 0, 0, 4];

const socket = createSocket('udp4');

socket.on('message', (question, { address, port }) => {
  const { addresses, delayMs = 0 } = JSON.parse(readFileSync(process.argv[2], 'utf8'));
  const labels: string[] = [];
  let at = HEAD_BYTES;
  for (; question[at] > 0; at += 1 + question[at])
    labels.push(question.toString('latin1', at + 1, at + 1 + question[at]));
  const found: string | undefined = addresses[labels.join('.')];
  const hasRecord = found !== undefined && question.readUInt16BE(at + 1) === TYPE_A;
  const record = hasRecord ? [...RECORD_HEAD, ...found.split('.').map(Number)] : [];
  const reply = Buffer.concat([question.subarray(0, at + 5), Buffer.from(record)]);
  reply.writeUInt16BE(found === undefined ? NO_SUCH_NAME : FOUND, 2);
  reply.fill(0, 6, HEAD_BYTES).writeUInt16BE(Number(hasRecord), 6);
  if (delayMs >= 0) setTimeout(() => socket.send(reply, port, address), delayMs);
});

socket.bind(53, () => console.log('listening'));
