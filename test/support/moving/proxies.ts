/** Proxies before a server of a test, which change what a move gets to see. On one machine, short messages come in one piece. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

import { HOST } from '../processes/cluster-processes.ts';

export interface Proxy {
  readonly url: string;
  stop(): void;
}

/** Blanks sections of INFO, as hosted services leave them out. They are named as in their headings. */
export function startHidingProxy(port: number, sections: readonly string[]): Promise<Proxy> {
  const pattern = new RegExp(`(?<=# (?:${sections.join('|')})\r\n)(?:[^\r\n]+\r\n)+`, 'g');
  const blanked = (fields: string): string => fields.replaceAll(/[^\r\n]/g, ' ');
  return startProxy(port, String, (replies) => replies.replaceAll(pattern, blanked));
}

/** Passes on no reply any more once such a command has gone through. */
export async function startCuttingProxy(
  port: number,
  command: RegExp,
): Promise<Proxy & { isCut(): boolean }> {
  let isCut = false;
  const note = (commands: string): void => void (isCut ||= command.test(commands));
  return { ...(await startProxy(port, note, (replies) => (isCut ? '' : replies))), isCut: () => isCut };
}

async function startProxy(
  port: number,
  onCommands: (commands: string) => void,
  changed: (replies: string) => string,
): Promise<Proxy> {
  const sockets = new Set<Socket>();
  const proxy = createServer((client) => {
    const server = connect(port, HOST);
    const close = (): void => {
      client.destroy();
      server.destroy();
    };
    for (const socket of [client, server])
      sockets.add(socket.setNoDelay().on('error', close).on('close', close));
    client.on('data', (bytes) => onCommands(bytes.toString('latin1'))).pipe(server);
    server.on('data', (bytes) => client.write(changed(bytes.toString('latin1')), 'latin1'));
  });
  await once(proxy.listen(0, HOST), 'listening');
  return {
    url: `redis://${HOST}:${(proxy.address() as AddressInfo).port}`, // It listens at a port.
    stop: () => {
      proxy.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
