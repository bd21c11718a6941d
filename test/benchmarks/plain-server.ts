/**
 * As little as a server in Node can do for GET and SET: find the arguments, ask a Map, answer. How near Piazza comes to it says what
 * Piazza's own work costs, apart from what Node does. It believes whatever it is sent.
 */
import { createServer } from 'node:net';

import { HOST } from '../support/processes/cluster-processes.ts';

const store = new Map<string, string>();

/** The arguments of one command that stands whole at this place, and where it ends. */
function commandAt(
  text: string,
  from: number,
): { readonly args: readonly string[]; readonly end: number } | undefined {
  let end = text.indexOf('\r\n', from);
  const count = Number(text.slice(from + 1, end));
  const args: string[] = [];
  for (let index = 0; index < count; index += 1) {
    const lineEnd = text.indexOf('\r\n', end + 2);
    if (end === -1 || lineEnd === -1) return undefined;
    const start = lineEnd + 2;
    end = start + Number(text.slice(end + 3, lineEnd));
    if (text.length < end + 2) return undefined;
    args.push(text.slice(start, end));
  }
  return end === -1 ? undefined : { args, end: end + 2 };
}

function replyTo([name = '', key = '', value = '']: readonly string[]): string {
  if (name.toUpperCase() === 'SET') {
    store.set(key, value);
    return '+OK\r\n';
  }
  const found = store.get(key);
  return found === undefined ? '$-1\r\n' : `$${found.length}\r\n${found}\r\n`;
}

const server = createServer({ noDelay: true }, (socket) => {
  let text = '';
  socket.on('error', () => undefined);
  socket.on('data', (chunk) => {
    text += chunk.toString('latin1');
    let replies = '';
    let at = 0;
    for (let next = commandAt(text, at); at < text.length && next !== undefined; next = commandAt(text, at)) {
      replies += replyTo(next.args);
      at = next.end;
    }
    text = text.slice(at);
    if (replies !== '') socket.write(replies, 'latin1');
  });
});

server.listen(Number(process.argv[2]), HOST);
