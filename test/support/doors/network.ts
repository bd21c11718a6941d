/** The network of one of the `Machines`: its sockets are opened there, and handed to this process. */
import type { ChildProcess } from 'node:child_process';
import type { Socket as UdpSocket } from 'node:dgram';
import { once } from 'node:events';
import type { NetConnectOpts, Socket } from 'node:net';

import type { Machines } from '../processes/machines.ts';

/** It reads nothing, so that the first words of a server are not lost. */
const OPENER = `
process.on("message", ({ to }) => {
  const socket = to ? new net.Socket().pause().connect(to) : dgram.createSocket("udp4").bind(0);
  socket.once(to ? "connect" : "listening", () => process.send("", socket, () => to || socket.close()));
  socket.on("error", ({ message }) => process.send(message));
})`;

export interface Listening {
  readonly tcp: readonly number[];
  readonly udp: readonly number[];
  readonly unix: readonly string[];
}

const TCP_LISTEN = '0A';
const UNIX_LISTEN = '00010000';

export class Network {
  readonly #opener: ChildProcess;
  /** One is opened at a time, so that none is idle on its way here while the server's patience runs out. */
  #last: Promise<unknown> = Promise.resolve();

  constructor(machines: Machines, machine: string) {
    this.#opener = machines.fork(machine, `${process.execPath} -e '${OPENER}'`);
  }

  connect(to: NetConnectOpts): Promise<Socket> {
    return this.#open(to);
  }

  openUdp(): Promise<UdpSocket> {
    return this.#open(undefined);
  }

  #open<Kind>(to: NetConnectOpts | undefined): Promise<Kind> {
    const opened = this.#last.then(async () => {
      this.#opener.send({ to });
      const [error, socket] = (await once(this.#opener, 'message')) as [string, Kind];
      if (error !== '') throw new Error(error);
      return socket;
    });
    this.#last = Promise.allSettled([opened]);
    return opened;
  }
}

/** Where any process of the machine listens, as the kernel has it. */
export async function listeningAt(machines: Machines, machine: string): Promise<Listening> {
  const rowsOf = async (files: string): Promise<readonly (readonly string[])[]> => {
    const { out } = await machines.run(machine, `tail -qn +2 ${files}`);
    return out.split('\n').flatMap((line) => (line === '' ? [] : [line.trim().split(/\s+/)]));
  };
  const portOf = ([, local = '']: readonly string[]): number => parseInt(local.split(':')[1] ?? '', 16);
  const tcp = (await rowsOf('/proc/net/tcp*')).filter((row) => row[3] === TCP_LISTEN);
  return {
    tcp: tcp.map(portOf),
    udp: (await rowsOf('/proc/net/udp*')).map(portOf),
    unix: (await rowsOf('/proc/net/unix')).flatMap((row) => (row[3] === UNIX_LISTEN ? [row[7] ?? ''] : [])),
  };
}
