/**
 * A stream through failovers: entries are added and read while the owner, one of three machines, is killed again and again.
 *
 *   npm run demo -- streams [--entries 20000] [--readers 50] [--consumers 10] [--kills 10]
 *
 * Each reader (XREAD BLOCK) must get each entry once and in order, and each entry must reach one consumer of a group with NOACK. No
 * command may fail, and none is sent twice. So clients leave a machine before it is killed: a reply on a broken connection is lost.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { isDeepStrictEqual, parseArgs } from 'node:util';

import type { Answer } from '../judge/history.ts';
import { entriesIn, type Entry, textOf } from '../judge/stream-client.ts';
import { RespClient } from '../nemesis/resp-client.ts';
import {
  type PiazzaServer,
  piazzaServers,
  removeAll,
  untilHealthy,
} from '../support/processes/piazza-servers.ts';
import { until } from '../support/processes/program.ts';
import { crash, masterOf } from './failovers.ts';
import { tell } from './tell.ts';

const { values } = parseArgs({
  options: {
    entries: { type: 'string', default: '20000' },
    readers: { type: 'string', default: '50' },
    consumers: { type: 'string', default: '10' },
    kills: { type: 'string', default: '10' },
  },
});

const [ENTRIES, KILLS] = [Number(values.entries), Number(values.kills)];
const PRODUCERS = 10;
const PATIENCE_MS = 30_000;
const BLOCKING = ['COUNT', '100', 'BLOCK', '1000', 'STREAMS', 'stream'];

/** Every tenth entry is so long that a reply with it is kept only until it has arrived (E10). */
const LONG_EVERY = 10;
const LONG_BYTES = 2_048;

const machines = piazzaServers(3);
/** How many commands are in flight at each machine. */
const inFlight = new Map<PiazzaServer, number>();
let victim: PiazzaServer | undefined;

/** The value of each acknowledged entry, by id. */
const added = new Map<string, string>();
let sent = 0;
/** Producers wait here, so that each kill has its share of the entries. */
let sentMax = 0;

type Ask = (command: readonly string[]) => Promise<Answer>;

/** Clients with different numbers use different machines. */
function client(number: number): Ask {
  let at: { readonly machine: PiazzaServer; readonly connection: RespClient } | undefined;
  return async (command) => {
    const others = machines.filter((machine) => machine !== victim);
    const machine = others[number % others.length] as PiazzaServer; // Two are left at least.
    if (at?.machine !== machine) {
      at?.connection.end();
      at = { machine, connection: new RespClient([machine]) };
    }
    inFlight.set(machine, (inFlight.get(machine) ?? 0) + 1);
    const heard = await at.connection.ask(command, PATIENCE_MS);
    inFlight.set(machine, (inFlight.get(machine) ?? 0) - 1);
    if (heard.kind !== 'answer') throw new Error(`${command[0]} at ${machine.host}: ${heard.why}`);
    return heard.answer;
  };
}

async function produce(ask: Ask): Promise<void> {
  while (sent < ENTRIES) {
    if (sent >= sentMax) {
      await pause(5);
      continue;
    }
    sent += 1;
    const value = `${sent}`.padEnd(sent % LONG_EVERY === 0 ? LONG_BYTES : 0, '.');
    added.set(textOf(await ask(['XADD', 'stream', '*', 'v', value])), value);
  }
}

/** Until it finds nothing although all was added. `commandBehind` is given the last id that it got. */
async function read(ask: Ask, commandBehind: (id: string) => readonly string[]): Promise<readonly Entry[]> {
  const got: Entry[] = [];
  for (;;) {
    const isAllAdded = added.size === ENTRIES;
    const command = commandBehind(got.at(-1)?.id ?? '0-0');
    const entries = entriesIn(command, await ask(command));
    if (isAllAdded && entries.length === 0) return got;
    got.push(...entries);
  }
}

async function killOwners(): Promise<void> {
  const share = ENTRIES / KILLS;
  for (let kills = 0; kills < KILLS; kills += 1) {
    const owner = await masterOf(machines);
    victim = owner;
    await until('its clients have left', () => !inFlight.get(owner));
    sentMax = (kills + 1) * share;
    while (sent < (kills + 0.5) * share) await pause(1);
    tell(`the owner ${owner.host} is killed; ${added.size} entries are added`);
    await crash(owner, machines);
  }
  sentMax = ENTRIES;
}

const byId = (one: Entry, other: Entry): number => one.id.localeCompare(other.id, 'en', { numeric: true });

const clients = <T>(count: number, work: (ask: Ask, number: number) => Promise<T>): Promise<T[]> =>
  Promise.all(Array.from({ length: count }, (_, number) => work(client(number), number)));

/** Returns whether all is as it should be. */
async function run(): Promise<boolean> {
  await client(0)(['XGROUP', 'CREATE', 'stream', 'group', '0', 'MKSTREAM']);
  const [readers, consumers] = await Promise.all([
    clients(Number(values.readers), (ask) => read(ask, (id) => ['XREAD', ...BLOCKING, id])),
    clients(Number(values.consumers), (ask, number) =>
      read(ask, () => ['XREADGROUP', 'GROUP', 'group', `consumer${number}`, 'NOACK', ...BLOCKING, '>']),
    ),
    clients(PRODUCERS, produce),
    killOwners(),
  ]);
  const all = [...added].map(([id, value]) => ({ id, value })).sort(byId);
  const exact = readers.filter((got) => isDeepStrictEqual(got, all)).length;
  const delivered = consumers.flat().sort(byId);
  const isShared = isDeepStrictEqual(delivered, all);
  tell(
    `${KILLS} kills, no error; ${exact} of ${readers.length} readers got each of ${all.length} entries once, in order`,
  );
  tell(
    `the group got ${delivered.length} entries: ${isShared ? 'each' : 'NOT each'} reached exactly one consumer`,
  );
  return exact === readers.length && isShared;
}

try {
  await Promise.all(machines.map((machine) => machine.start()));
  await untilHealthy(machines);
  if (!(await run())) process.exitCode = 1;
} catch (error) {
  for (const { program } of machines) tell(program.tail);
  console.error(error);
  process.exitCode = 1;
} finally {
  await removeAll(machines);
}
// Connections are open, and after an error clients may still wait.
process.exit();
