/** Commit groups at the gateway (`common/commit-group.ts`), with clients and slaves in simulated time. */
import { expect } from 'chai';

import { HeldWrites } from '../../../src/gateway/commands/held-writes.ts';
import { World } from '../../simulation/world.ts';

interface Habit {
  /** How long its slave takes for a write, and how long the client then waits before the next. */
  readonly takesMs: number;
  readonly thinksMs: () => number;
  /** After so many writes it stays connected, and is silent. */
  readonly writes?: number;
}

const WARMING_MS = 500;

function scene() {
  const world = new World(1);
  const clock = {
    now: () => world.now,
    after(ms: number, then: () => void) {
      let isCancelled = false;
      world.in(ms, () => isCancelled || then());
      return () => (isCancelled = true);
    },
  };
  /** What the machine has got after the warming, and how long each was held. */
  const fed = [];
  const held = new HeldWrites({ feed: (input) => onFed(input) }, { clock });
  function onFed(input): void {
    if (world.now > WARMING_MS) fed.push({ ...input, at: world.now, heldMs: world.now - input.cameAt });
    input.then?.();
  }
  const send = (client: number, write: boolean, then?: () => void): void =>
    held.feed({ kind: 'commands', client, commands: [{ kind: 'single', write }], cameAt: world.now, then });
  function start(client: number, { takesMs, thinksMs, writes = Infinity }: Habit): void {
    const onReply = (): void => {
      held.answered(client);
      if (writes > 1) start(client, { takesMs, thinksMs, writes: writes - 1 });
    };
    world.in(thinksMs(), () => send(client, true, () => world.in(takesMs, onReply)));
  }
  const crowd = (first: number, count: number, habit: Habit): void => {
    for (let client = first; client < first + count; client += 1) start(client, habit);
  };
  const prompt: Habit = { takesMs: 2, thinksMs: () => world.random.next() };
  return { world, held, fed, send, crowd, prompt };
}

/** Runs until client 0 has had so many replies. */
function untilAnswered(world: World, held: HeldWrites, count: number): void {
  let left = count;
  const answered = held.answered.bind(held);
  held.answered = (client) => {
    answered(client);
    left -= Number(client === 0);
  };
  world.runUntil(2_000, () => left === 0);
}

const longestHold = (fed): number => fed.reduce((longest, { heldMs }) => Math.max(longest, heldMs), 0);

describe('writes at the gateway', () => {
  it('leave together if their clients write again at once', () => {
    const { world, fed, crowd, prompt } = scene();
    crowd(0, 50, prompt);
    world.runUntil(1_000);
    expect(fed.length / new Set(fed.map(({ at }) => at)).size).to.be.at.least(45);
    expect(fed.length, 'as many as with the longest pause each').to.be.at.least((50 * 500) / 3.4);
  });

  it('are not held for a few such clients', () => {
    const { world, fed, crowd, prompt } = scene();
    crowd(0, 7, prompt);
    world.runUntil(1_000);
    expect(longestHold(fed)).to.equal(0);
  });

  it('are not held for independent clients', () => {
    const { world, fed, crowd } = scene();
    crowd(0, 200, { takesMs: 2, thinksMs: () => -20 * Math.log(1 - world.random.next()) });
    world.runUntil(2_000);
    expect(fed.length).to.be.above(10_000);
    expect(longestHold(fed)).to.equal(0);
  });

  it('are not held for clients that write a few times in a row', () => {
    const { world, fed, crowd, prompt } = scene();
    for (let at = 0; at < 1_000; at += 1) world.at(at, () => crowd(5 * at, 5, { ...prompt, writes: 6 }));
    world.runUntil(1_000);
    expect(longestHold(fed)).to.equal(0);
  });

  it('do not wait for the clients of a slow slave', () => {
    const { world, fed, crowd, prompt } = scene();
    crowd(0, 30, prompt);
    crowd(30, 30, { ...prompt, takesMs: 25 });
    world.runUntil(1_500);
    const ofQuick = fed.filter(({ client }) => client < 30);
    expect(ofQuick.length).to.be.at.least((30 * 1_000) / 3.4);
    expect(longestHold(ofQuick)).to.be.below(3);
  });

  it('of a few quick clients do not take on the pace of many slow ones', () => {
    const { world, fed, crowd } = scene();
    crowd(10, 60, { takesMs: 25, thinksMs: () => world.random.next() });
    world.at(400, () => crowd(0, 5, { takesMs: 1, thinksMs: () => 0.2 }));
    world.runUntil(1_500);
    const ofQuick = fed.filter(({ client }) => client < 5);
    expect(ofQuick.length).to.be.at.least((0.85 * 5 * 1_000) / 1.2);
    expect(longestHold(ofQuick)).to.be.below(2);
  });

  it('are not held for clients that write at a steady pace of their own', () => {
    const { world, fed, crowd } = scene();
    for (let client = 0; client < 50; client += 1)
      world.at(client / 3, () => crowd(client, 1, { takesMs: 5, thinksMs: () => 11 }));
    crowd(50, 1, { takesMs: 5, thinksMs: () => 0.2 });
    world.runUntil(1_500);
    expect(longestHold(fed)).to.equal(0);
  });

  it('wait once, and briefly, for members that have fallen silent', () => {
    const { world, fed, crowd, prompt } = scene();
    crowd(0, 25, prompt);
    crowd(25, 25, { ...prompt, writes: 250 });
    world.runUntil(1_500);
    expect(longestHold(fed)).to.be.within(3, 2 * prompt.takesMs + 1);
    expect(longestHold(fed.filter(({ at }) => at > 1_000))).to.be.below(1.5);
  });

  it('stay before what a refusal of an earlier one brings', () => {
    const { world, held, fed, send, crowd, prompt } = scene();
    crowd(1, 20, prompt);
    crowd(0, 1, { ...prompt, writes: 200 });
    untilAnswered(world, held, 200);
    fed.length = 0;
    send(0, true, () => send(0, false));
    send(0, true);
    held.release();
    const writes = fed.filter(({ client }) => client === 0).map(({ commands }) => commands[0].write);
    expect(writes).to.deep.equal([true, true, false]);
  });

  it("stay before their client's later read, and before its end", () => {
    for (const later of [{ kind: 'commands', commands: [{ write: false }] }, { kind: 'client-closed' }]) {
      const { world, held, fed, send, crowd, prompt } = scene();
      crowd(1, 20, prompt);
      crowd(0, 1, { ...prompt, writes: 200 });
      untilAnswered(world, held, 200);
      fed.length = 0;
      send(0, true);
      expect(fed).to.deep.equal([]);
      held.feed({ ...later, client: 0, isLater: true });
      expect(fed.filter(({ client }) => client === 0).map(({ isLater }) => isLater)).to.deep.equal([
        undefined,
        true,
      ]);
    }
  });
});
