/** The migration of the two-phase commit under faults. `test/system/upgrades` has directories that old servers wrote. */
import { expect } from 'chai';

import { keyElsewhere, TRANSACTIONS } from '../../../src/common/ids.ts';
import { OK } from '../../../src/common/reply.ts';
import { encoded } from '../../../src/common/wire/layout.ts';
import {
  DECISION,
  decisionKeyOf,
  LOCK,
  lockKeyOf,
  PREPARED,
} from '../../../src/redis/keyspace/locks/records.ts';
import { NEVER } from '../../../src/redis/keyspace/time.ts';
import { partitionWrite } from '../../../src/slave/request.ts';
import { Client, nobody } from '../../../src/slave/serving/links/client.ts';
import { strike } from '../faults.ts';
import { ask, Clients } from './clients.ts';
import { Ring } from './ring.ts';

const SEEDS = [1, 2, 3];
const FAULTS = ['crash', 'crash-two', 'crash-all', 'step-down', 'break-link', 'pause', 'cut-one-way'];
const EXPIRES_AT = 4_102_444_800_000;

/** Each attempt has a lock in each partition but its host. `part` is written by the lock, and `copy` by the decision. */
const ATTEMPTS = [0, 1, 2, 3].flatMap((host) =>
  [true, false].map((isDecided) => ({
    name: `gateway.${host}${Number(isDecided)}`,
    host,
    isDecided,
    others: [0, 1, 2, 3].filter((other) => other !== host),
  })),
);

const put = (key, value, expiresAt = NEVER) => ({ kind: 'put', key, value, isCollection: false, expiresAt });

function keyIn(ring: Ring, partition: number, prefix: string): string {
  for (let number = 0; ; number += 1)
    if (ring.partitionOf(`${prefix}:${number}`) === partition) return `${prefix}:${number}`;
}

function recordsOf(ring: Ring, partition: number) {
  const value = Buffer.from('new');
  const records = ATTEMPTS.flatMap(({ name, host, isDecided, others }) => {
    if (host !== partition) {
      const effects = [put(keyIn(ring, partition, `part:${name}`), value)];
      const prepared = encoded(PREPARED, { effects, planted: [], changes: [], messages: [] });
      return put(lockKeyOf(name), encoded(LOCK, { host, at: 0, ttlMs: 0, keys: [], prepared }));
    }
    const writes = others.map((other) => ({
      partition: other,
      effects: [put(keyIn(ring, other, `copy:${name}`), value, EXPIRES_AT)],
      changes: [],
    }));
    return isDecided
      ? put(decisionKeyOf(name), encoded(DECISION, { at: 0, others, replies: [], writes }))
      : [];
  });
  return [...records, ...['p', 'bgateway'].map((name) => put(keyElsewhere(TRANSACTIONS, name), value))];
}

/** No owner begins to migrate before all records are there. */
function plant(ring: Ring): void {
  for (const slave of ring.slaves) slave.lookAround = () => undefined;
  const replies = [];
  for (const partition of [0, 1, 2, 3]) {
    const [owner] = ring.membersOf(keyIn(ring, partition, 'any'));
    const write = (_, base) => (base.replay({ effects: recordsOf(ring, partition) }), OK);
    const command = {
      ...partitionWrite(owner.state, partition, write),
      run: { kind: 'write', step: 'settles', write },
    };
    owner.process.to(() =>
      owner.commands.data.write(new Client(nobody), command, (reply) => void replies.push(reply)),
    );
  }
  ring.passUntil('the records are committed', () => (replies.length < 4 ? ['no reply'] : []));
  expect(replies).to.deep.equal([OK, OK, OK, OK]);
  for (const slave of ring.slaves) delete slave.lookAround;
}

/** The keys of the old records that the owners have. */
const leftIn = (ring: Ring): readonly string[] =>
  [0, 1, 2, 3].flatMap((partition) => {
    const replica = ring.membersOf(keyIn(ring, partition, 'any'))[0]?.state.replicas[partition];
    if (replica?.role.kind !== 'owner') return [`partition ${partition} has no owner`];
    const { former, leftovers = [] } = replica.table.rounds ?? {};
    return [...(former?.hosts ?? []), ...leftovers].map(([key]) => key);
  });

/** Strikes a few milliseconds after a record has ended. */
function strikeMidway(ring: Ring): void {
  const { world, cluster } = ring;
  const before = leftIn(ring).length;
  for (let ms = 0; ms < 2_000 && leftIn(ring).length >= before; ms += 1) ring.pass(1);
  ring.pass(world.between(0, 20));
  const slave = world.between(1, 3);
  strike(cluster, { kind: world.pick(FAULTS), at: world.now, slave, other: slave + 1, ms: 300 });
  ring.pass(400);
}

function repliesTo(ring: Ring, commands) {
  const replies = [];
  new Clients(ring.world).start(
    ring.gateways[0],
    (function* () {
      for (const command of commands) replies.push(yield* ask(command));
    })(),
  );
  ring.passUntil('all replies come', () => (replies.length < commands.length ? ['no reply'] : []));
  return replies;
}

function expectEnded(ring: Ring, { name, isDecided, others }): void {
  const commands = others.flatMap((other) => [
    ['GET', keyIn(ring, other, `part:${name}`)],
    ['PEXPIRETIME', keyIn(ring, other, `copy:${name}`)],
  ]);
  const expected = others.flatMap(() => (isDecided ? ['new', EXPIRES_AT] : [null, -2]));
  expect(repliesTo(ring, commands), name).to.deep.equal(expected);
}

describe('the attempts of an earlier format', () => {
  for (const replication of ['successor', 'chain', 'two-phase', 'raft'])
    for (const seed of SEEDS)
      it(`end whole or absent under faults, and leave no record: ${replication}, seed ${seed}`, () => {
        const ring = new Ring(seed, replication, { hasGatewaysInSlaves: false });
        ring.open();
        plant(ring);
        expect(leftIn(ring)).to.have.length(36);
        for (let fault = 0; fault < 3; fault += 1) strikeMidway(ring);
        ring.passUntil('all old records are gone', () => leftIn(ring));
        ring.pass(2_000);
        ring.open();
        for (const attempt of ATTEMPTS) expectEnded(ring, attempt);
      });
});
