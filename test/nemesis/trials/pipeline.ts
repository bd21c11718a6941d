/** Many commands at once on a connection of their own, and what became of each. As in `../resp-client.ts`, nothing is sent twice. */
import { connect } from 'node:net';

import type { Address } from '../../../src/common/address.ts';
import { decodeReply, ReplyScanner } from '../../../src/redis/resp/scanner.ts';
import { replyOf } from '../../judge/answer.ts';
import type { Answer } from '../../judge/history.ts';
import { commandBytes } from '../../support/clients/wire.ts';
import { pause } from '../../support/processes/program.ts';
import type { Heard } from '../history.ts';
import { heardOf } from '../resp-client.ts';

export type Command = readonly string[];

/** Well above `--request-timeout`, after which a server answers with an error. */
const SILENCE_MS = 10_000;

/** Longer than a failover followed by the rebuilding of a small replica. */
const INSIST_MS = 30_000;

const AGAIN_MS = 100;

export function askAll({ host, port }: Address, commands: readonly Command[]): Promise<readonly Heard[]> {
  if (commands.length === 0) return Promise.resolve([]);
  const heard: Heard[] = [];
  const scanner = new ReplyScanner();
  let rest: Heard = { kind: 'refused', why: 'no connection' };
  const socket = connect({ host, port, timeout: SILENCE_MS }, () => {
    rest = { kind: 'unknown', why: 'the connection broke' };
    socket.write(Buffer.concat(commands.map((command) => commandBytes(...command))));
  });
  socket.on('data', (chunk: Buffer) => {
    scanner.push(chunk);
    for (let scanned = scanner.next(); scanned !== undefined; scanned = scanner.next()) {
      if (scanned.kind === 'broken') throw new Error(`an answer that is none: ${scanned.why}`);
      heard.push(heardOf(replyOf(scanned.kind === 'reply' ? decodeReply(scanned.raw) : undefined)));
    }
    if (heard.length === commands.length) socket.resetAndDestroy();
  });
  socket.once('timeout', () => {
    rest = { kind: 'unknown', why: 'no answer in time' };
    socket.destroy();
  });
  socket.on('error', () => undefined); // The close that follows tells.
  return new Promise((resolve) =>
    socket.once('close', () => resolve(commands.map((_, at) => heard[at] ?? rest))),
  );
}

export async function ask(address: Address, ...command: Command): Promise<Heard> {
  const [heard] = await askAll(address, [command]);
  return heard as Heard; // There is one for each command.
}

/** Asks again until all have a reply, so it is only for what may be done twice. */
export async function insist(address: Address, commands: readonly Command[]): Promise<readonly Answer[]> {
  const deadline = performance.now() + INSIST_MS;
  for (;;) {
    const heard = await askAll(address, commands);
    const replies = heard.flatMap((one) => (one.kind === 'answer' ? [one.answer] : []));
    if (replies.length === commands.length) return replies;
    const at = heard.findIndex(({ kind }) => kind !== 'answer');
    const what = `${commands[at]?.slice(0, 2).join(' ')} at ${address.host}`;
    if (performance.now() > deadline)
      throw new Error(`no answer to ${what} within ${INSIST_MS} ms: ${JSON.stringify(heard[at])}`);
    await pause(AGAIN_MS);
  }
}
