/** Clients on the host that write into the guest. What they remember outlives the guest's power. */
import { Redis } from 'ioredis';

import { Load } from '../load.ts';
import { GUEST_ADDRESS } from './guest.ts';

/** More writes would leave the emulated processor no time for anything else. */
export const EVERY_MS = 500;

/** By the host's clock. A machine without power closes no connection. */
export const COMMAND_MS_MAX = 180_000;

interface Target {
  /** New connections take turns among them. */
  readonly ports: readonly number[];
  readonly password: string;
}

/** The library sends no command twice: a write whose connection is lost fails, and counts as not acknowledged. */
export function loadOn({ ports, password }: Target): Load {
  let turn = 0;
  const options = {
    host: GUEST_ADDRESS,
    password,
    commandTimeout: COMMAND_MS_MAX,
    retryStrategy: () => null,
    enableReadyCheck: false,
  };
  const client = () =>
    new Redis({ ...options, port: ports[(turn += 1) % ports.length] }).on('error', () => undefined);
  return new Load(client, EVERY_MS);
}
