/** Sends encoded commands on a connection of their own, and keeps of the replies only what became of them. */
import { connect } from 'node:net';

import { encodeCommand } from '../../../src/redis/resp/writer.ts';

export type Outcome = 'served' | 'refused' | 'disconnected' | 'silent';

export interface Exchange {
  readonly outcome: Outcome;
  /** The first error, if any. */
  readonly error: string | undefined;
}

const END = 'end-of-the-exchange';
const SILENCE_MS = 150_000;

/** The bytes of the previous chunk that are searched again, so that no error is cut in two. */
const OVERLAP_BYTES = 300;

const REFUSAL = /(?:^|\n)-(LIMIT .*|ERR the script takes too much time.*)\r/;
const ERROR = /(?:^|\n)-([A-Z]+ .*)\r/;

export function exchange(address: { host: string; port: number }, commands: Buffer): Promise<Exchange> {
  return new Promise((resolve) => {
    const socket = connect(address.port, address.host);
    let text = '';
    let refusal: string | undefined;
    let error: string | undefined;
    const end = (outcome: Outcome): void => {
      resolve({ outcome, error: refusal ?? error });
      socket.destroy();
    };
    socket.setTimeout(SILENCE_MS, () => end('silent'));
    socket.on('error', (thrown) => (error ??= thrown.message));
    socket.on('close', () => end('disconnected'));
    socket.on('data', (chunk) => {
      text = text.slice(-OVERLAP_BYTES) + chunk.toString('latin1');
      refusal ??= REFUSAL.exec(text)?.[1];
      error ??= ERROR.exec(text)?.[1];
      if (text.includes(END)) end(refusal === undefined ? 'served' : 'refused');
    });
    socket.write(commands);
    socket.write(encodeCommand(['PING', END]));
  });
}
