/** Tries the doors of `doors-table.ts` with every identity, and finds the ports that the table lacks. */
import { text } from 'node:stream/consumers';
import type { ConnectionOptions } from 'node:tls';

import { expect } from 'chai';

import { decodeStatus } from '../../../src/common/message/admin.ts';
import {
  answersOnlyProbe,
  type Caller,
  KEY,
  outcomeOf,
  outcomeOfLink,
  outcomeOfPage,
  repliesTo,
  responseTo,
  VALUE,
} from '../../support/doors/knocks.ts';
import { listeningAt, Network } from '../../support/doors/network.ts';
import { Machines, noMachinesReason, type Typed } from '../../support/processes/machines.ts';
import { until } from '../../support/processes/program.ts';
import { valkey9 } from '../../support/processes/real-redis.ts';
import {
  ADDRESSES,
  Credentials,
  hasUsersFile,
  type MachineName,
  MACHINES,
  usersAt,
} from './doors-servers.ts';
import {
  type Access,
  type Door,
  type GuardName,
  GUARDS,
  IDENTITIES,
  type Identity,
  ROUTES,
  type ShapeName,
  SHAPES,
  SUBCOMMANDS,
  VALKEY_PROTECTED,
} from './doors-table.ts';
import { FOR_PROTOCOL } from '../../../src/common/wire/greeting.ts';

const GET = `GET ${KEY}`;
const SOME_ROUTES = ['/healthz', '/status', '/console'];

const BODIES: Readonly<Record<string, unknown>> = {
  '/servers': {},
  '/visitor': {},
  '/logout': {},
  '/commands': [['GET', KEY]],
  '/console': { commands: [GET] },
};

/** The others have no arguments, and so change nothing. */
const ARGUMENTS: Readonly<Record<string, string>> = {
  trace: ` ${GET}`,
  in: ` 0 ${GET}`,
  once: ` 0000000000000001 1 1 DEL ${KEY}s`,
};

/** Both in the words of the table. */
type Row = readonly [wanted: string, found: string];

interface Place {
  readonly access: Access;
  readonly machine: MachineName;
  readonly port: Door['port'];
  readonly isFar?: boolean;
}

/** For each access, the shapes that are started with it. */
type Plan = readonly (readonly [Access, readonly ShapeName[]])[];

export function describeDoors(plan: Plan): void {
  const whyNot = noMachinesReason();
  (whyNot === undefined ? describe : describe.skip)(`the doors${whyNot ? ` (${whyNot})` : ''}`, () =>
    tryAll(plan),
  );
}

function tryAll(plan: Plan): void {
  const valkey = valkey9().program;
  const networks = new Map<MachineName, Network>();
  let machines: Machines;
  let credentials: Credentials;
  let secrets: readonly ConnectionOptions[];

  before(async () => {
    credentials = new Credentials();
    secrets = credentials.secrets;
    machines = await Machines.open(ADDRESSES);
  });

  after(async () => {
    await machines.close();
    credentials.remove();
  });

  function networkOf(machine: MachineName): Network {
    const network = networks.get(machine) ?? new Network(machines, machine);
    networks.set(machine, network);
    return network;
  }

  function callerOf(identity: Identity, { access, machine, port, isFar = false }: Place): Caller {
    const { tls, login } = credentials.of(identity, access);
    const from = networkOf(isFar ? 'far' : machine);
    if (typeof port !== 'number')
      return { from, to: { path: credentials.socketOf(machine, access) }, tls: undefined, login };
    // Where Valkey has two ports, its first has no TLS.
    const isPlain = machine === 'valkey' && access === 'users' && port === 6379;
    const host = isFar ? ADDRESSES[machine] : '127.0.0.1';
    return { from, to: { host, port }, tls: isPlain ? undefined : tls, login };
  }

  async function rowAt(place: Place, name: string, guard: GuardName): Promise<Row> {
    const { access, machine, isFar } = place;
    const [near, far = near] = GUARDS[guard][access];
    const wanted = isFar !== true ? near : machine === 'valkey' && access === 'none' ? VALKEY_PROTECTED : far;
    const found = await Promise.all(
      IDENTITIES.map((identity) => knock(callerOf(identity, place), name, guard)),
    );
    const title = `${name} of ${machine} at ${place.port}, from ${isFar === true ? 'far' : 'near'}: `;
    return [title + wanted, title + found.join(' ')];
  }

  for (const [access, planned] of plan)
    describe(`with access by ${access}`, () => {
      const shapes = planned.filter((shape) => shape !== 'valkey' || valkey);
      const doorsOf = (shape: ShapeName): readonly Door[] =>
        SHAPES[shape].doors.filter((door: Door) => (door.with ?? access) === access);
      const everyMachine = shapes.flatMap((shape) => MACHINES[shape]);
      const mainOf = (machine: MachineName): Place => ({
        access,
        machine,
        port: machine === 'ring' ? 7000 : 6379,
      });
      const waysTo = (place: Place): readonly Place[] =>
        place.port === 'unix' ? [place] : [place, { ...place, isFar: true }];
      let started: readonly Typed[] = [];

      async function prepare(shape: ShapeName): Promise<void> {
        const [machine] = MACHINES[shape];
        const users = hasUsersFile(access) ? [] : usersAt(machine).map((rules) => `ACL SETUSER ${rules}`);
        const admin = callerOf('right', mainOf(machine));
        const isDone = async (): Promise<boolean> =>
          (await repliesTo(admin, [...users, `SET ${KEY} ${VALUE}`])).every((reply) => reply === '+OK\r\n') &&
          (shape === 'valkey' || isComplete(await repliesTo(admin, ['PIAZZA STATUS']), shape));
        await until(`${shape} ready`, isDone, { now: () => started.map(({ said }) => said).join('\n') });
      }

      before(async () => {
        started = everyMachine.flatMap((machine) =>
          credentials.linesOf(machine, access, valkey ?? '').map((line) => machines.type(machine, line)),
        );
        await Promise.all(started.map((program) => program.says(/^ready |Ready to accept/m)));
        await Promise.all(shapes.map(prepare));
      });

      after(async () => {
        for (const machine of everyMachine) networks.delete(machine);
        await Promise.all(everyMachine.map((machine) => machines.kill(machine)));
        await Promise.all(started.map(({ ended }) => ended));
      });

      /** The doors with the ports that they really have. Fails if the machine listens anywhere else. */
      async function doorsAt(shape: ShapeName, machine: MachineName): Promise<readonly Door[]> {
        const { tcp, udp, unix } = await listeningAt(machines, machine);
        const doors = doorsOf(shape);
        const chosen = tcp.filter((found) => !doors.some(({ port }) => port === found));
        const real = doors.map((door) =>
          door.port === 'chosen' ? { ...door, port: chosen.pop() ?? 0 } : door,
        );
        const path = credentials.socketOf(machine, access);
        expect([...tcp, ...unix]).to.have.members(real.map(({ port }) => (port === 'unix' ? path : port)));
        expect(udp).to.have.length(SHAPES[shape].udpSockets);
        if (udp.length > 0)
          expect(await answersOnlyProbe(networkOf('far'), ADDRESSES[machine], udp)).to.equal(true);
        return real;
      }

      async function tryDoors(shape: ShapeName, machine: MachineName): Promise<void> {
        const doors = await doorsAt(shape, machine);
        const rows = doors.flatMap(({ name, port, guard }) =>
          guard === 'http' ? [] : waysTo({ access, machine, port }).map((place) => rowAt(place, name, guard)),
        );
        expectRows(await Promise.all(rows));
        for (const { port } of doors.filter(({ guard }) => guard === 'peers')) {
          const caller = callerOf('nobody', { access, machine, port, isFar: true });
          const outcomes = await Promise.all(secrets.map((tls) => outcomeOfLink({ ...caller, tls })));
          expect(outcomes, 'with the secret, and with another').to.deep.equal(['in', 'closed']);
        }
      }

      for (const shape of planned)
        (shapes.includes(shape) ? it : it.skip)(
          `${shape}: listens only at the doors of the table, and guards them${shapes.includes(shape) ? '' : ' (Valkey 9 is not installed)'}`,
          async () => {
            for (const machine of MACHINES[shape]) await tryDoors(shape, machine);
          },
        );

      async function standby(): Promise<MachineName> {
        const metrics = await responseTo(callerOf('right', { access, machine: 'a', port: 6459 }), '/metrics');
        return metrics !== undefined && /^piazza_leader 0$/m.test(await text(metrics)) ? 'a' : 'b';
      }

      for (const shape of shapes.filter((one) => one !== 'valkey'))
        it(`${shape}: guards each HTTP route${shape === 'three' ? ' at a standby' : ''}`, async () => {
          const machine = shape === 'three' ? await standby() : MACHINES[shape][0];
          const port = doorsOf(shape).find(({ guard }) => guard === 'http')?.port ?? 0;
          // Only protected mode tells the two ways apart, so otherwise a few routes are enough for the near one.
          const rows = waysTo({ access, machine, port }).flatMap((place) =>
            [...ROUTES]
              .filter(([path]) => place.isFar === true || access === 'none' || SOME_ROUTES.includes(path))
              .map(([path, guard]) => rowAt(place, path, guard)),
          );
          expectRows(await Promise.all(rows));
        });

      if (shapes.includes('ring'))
        it("ring: tells anybody the master at the gateway's port", async () => {
          expectRows(
            await Promise.all(waysTo(mainOf('ring')).map((place) => rowAt(place, 'SENTINEL', 'anybody'))),
          );
        });

      if (access !== 'users') return;

      const places = [mainOf('one'), mainOf('b'), mainOf('ring'), { ...mainOf('ring'), port: 7001 }];

      for (const place of places.filter(({ machine }) => everyMachine.includes(machine)))
        it(`guards each subcommand of PIAZZA at ${place.machine}:${place.port}, and none raises the rights`, async () => {
          const lines = [...SUBCOMMANDS.keys()].flatMap((name) => [
            `PIAZZA ${name}${ARGUMENTS[name] ?? ''}`,
            GET,
          ]);
          const callers = (['nobody', 'guest', 'monitor', 'right'] as const).map((identity) =>
            callerOf(identity, { ...place, isFar: true }),
          );
          const replies = await Promise.all(callers.map((caller) => repliesTo(caller, lines)));
          const outcomesAt = (at: number): string => replies.map((all) => outcomeOf(all[at] ?? '')).join(' ');
          expectRows(
            [...SUBCOMMANDS].map(([name, [gateway, slave = gateway]], at): Row => [
              `${name}: ${place.port === 7001 ? slave : gateway}, then NOAUTH NOPERM NOPERM in`,
              `${name}: ${outcomesAt(2 * at)}, then ${outcomesAt(2 * at + 1)}`,
            ]),
          );
        });

      if (shapes.includes('ring'))
        it("takes no visitor of a ring's dashboard for a server", async () => {
          const caller = callerOf('monitor', { access, machine: 'ring', port: 7080, isFar: true });
          const commands = [
            `PIAZZA READER ${FOR_PROTOCOL}`,
            `PIAZZA IN 0 PIAZZA READER ${FOR_PROTOCOL}`,
            'ACL WHOAMI',
          ];
          const response = await responseTo(caller, '/console', {
            commands,
            server: `${ADDRESSES.ring}:7001`,
          });
          expect(response && (await text(response))).to.match(/only servers.*NOPERM[^}]*acl\|whoami/);
        });
    });
}

function expectRows(rows: readonly Row[]): void {
  const wrong = rows.filter(([wanted, found]) => wanted !== found);
  expect(rows).to.have.length.above(0);
  expect(wrong.map(([, found]) => found)).to.deep.equal(wrong.map(([wanted]) => wanted));
}

async function knock(caller: Caller, name: string, guard: GuardName): Promise<string> {
  if (ROUTES.has(name)) return outcomeOfPage(caller, name, BODIES[name]);
  if (guard === 'peers') return outcomeOfLink(caller);
  const isSentinel = guard === 'sentinel' || guard === 'anybody';
  const [reply = ''] = await repliesTo(caller, [
    isSentinel ? 'SENTINEL GET-MASTER-ADDR-BY-NAME mymaster' : GET,
  ]);
  return outcomeOf(reply);
}

function isComplete([reply = '']: readonly string[], shape: ShapeName): boolean {
  const status = decodeStatus(reply.slice(reply.indexOf('{')));
  return (
    status?.state === 'healthy' && status.slaves.length === (shape === 'ring' ? 2 : MACHINES[shape].length)
  );
}
