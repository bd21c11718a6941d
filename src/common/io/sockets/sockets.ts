/** Chooses the socket implementation: epoll where it works, and Node's own sockets everywhere else. */
import type { Socket } from 'node:net';

import { Epoll } from './epoll.ts';
import { epollSockets } from './epoll-sockets.ts';
import { netSockets } from './net-sockets.ts';
import type { ClientSocket, Sockets } from './socket.ts';
import { openSystem, READABLE } from './system.ts';

/** How many event-loop turns the self-test (`isReported`) waits for its epoll event. */
const TURNS_MAX = 10;

/** The epoll sockets of this process. They are opened once, and never closed. */
let opening: Promise<void> | undefined;
let fast: Sockets | undefined;
let epoll: Epoll | undefined;

/** `auto` chooses the fastest sockets that work on this machine. */
export async function socketsOf(choice: 'auto' | 'net'): Promise<Sockets> {
  if (choice === 'net') return netSockets;
  opening ??= openFast();
  await opening;
  return fast ?? netSockets;
}

async function openFast(): Promise<void> {
  const system = openSystem();
  if (system === undefined) return;
  const opened = new Epoll(system);
  if (!(await isReported(opened))) return;
  epoll = opened;
  fast = epollSockets(opened);
}

export const hasEpollSockets = (): boolean => fast !== undefined;

/** Moves a connection that Node has just opened to the epoll sockets, if this process has already set those up. */
export const takeOver = (socket: Socket): ClientSocket => (fast ?? netSockets).takeOver(socket);

/** Calls `then` after all input of this event-loop turn has been read. */
export function atInputEnd(then: () => void): void {
  if (epoll === undefined) setImmediate(then);
  else epoll.atInputEnd(then);
}

/** Calls `then` after all input of this event-loop turn has been read and handled. */
export function beforeOutput(then: () => void): void {
  if (epoll === undefined) setImmediate(then);
  else epoll.beforeOutput(then);
}

/** A self-test: whether the event loop wakes us when a watched file is ready. */
async function isReported(epoll: Epoll): Promise<boolean> {
  const heard: number[] = [];
  const file = epoll.system.readableFile();
  epoll.add(file, { onReady: (isReadyFor) => heard.push(isReadyFor) }, READABLE);
  for (let turns = 0; turns < TURNS_MAX && heard.length === 0; turns += 1) await new Promise(setImmediate);
  epoll.close(file);
  return heard[0] === READABLE;
}
