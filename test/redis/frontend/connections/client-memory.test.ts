import { expect } from 'chai';

import { ClientMemory } from '../../../../src/redis/frontend/connections/client-memory.ts';

const MIB = 1 << 20;

interface One {
  readonly name: string;
  readonly user: string | undefined;
  readonly open: { readonly isForMany: boolean };
  inputBytes: number;
  unreadBytes: number;
}

const client = (name: string, bytes: Partial<One>): One => ({
  name,
  user: 'somebody',
  open: { isForMany: false },
  inputBytes: 0,
  unreadBytes: 0,
  ...bytes,
});

/** A client memory of at most 100 MiB of commands and as many of replies. */
function clientMemoryOf(...clients: readonly One[]) {
  const cuts: string[] = [];
  const clientMemory = new ClientMemory(
    { processGatheredBytesMax: 100 * MIB, processUnreadBytesMax: 100 * MIB },
    clients,
    (one, why) => {
      cuts.push(`${one.name}: ${why}`);
      one.inputBytes = 0;
      one.unreadBytes = 0;
    },
  );
  return { clientMemory, cuts, names: () => cuts.map((line) => line.split(':')[0]) };
}

describe('client memory', () => {
  it('let a single client leave unread whatever fits', () => {
    const { clientMemory, cuts } = clientMemoryOf(client('a', { unreadBytes: 100 * MIB }), client('b', {}));
    clientMemory.answered(100 * MIB);
    expect(cuts).to.deep.equal([]);
  });

  it('cut off who has read least when replies become too many, and say why', () => {
    const all = [
      client('small', { unreadBytes: 20 * MIB }),
      client('large', { unreadBytes: 60 * MIB }),
      client('middle', { unreadBytes: 30 * MIB }),
    ];
    const { clientMemory, cuts } = clientMemoryOf(...all);
    clientMemory.answered(10 * MIB);
    expect(cuts).to.deep.equal([
      'large: it has not read 60.0 MiB of answers, and all clients together may leave 100.0 MiB unread',
    ]);
  });

  it('cut off as many as necessary', () => {
    const all = Array.from({ length: 10 }, (_, index) => client(`${index}`, { unreadBytes: 30 * MIB }));
    const { clientMemory, names } = clientMemoryOf(...all);
    clientMemory.answered(10 * MIB);
    expect(names()).to.have.length(7);
  });

  it('look at replies only now and then', () => {
    const { clientMemory, cuts } = clientMemoryOf(client('a', { unreadBytes: 101 * MIB }));
    for (let count = 0; count < 6; count += 1) clientMemory.answered(MIB);
    expect(cuts).to.have.length(0);
    clientMemory.answered(MIB);
    expect(cuts).to.have.length(1);
  });

  it('cut off strangers first, but none that has only been told to log in', () => {
    const all = [
      client('user', { unreadBytes: 90 * MIB }),
      client('stranger', { unreadBytes: 11 * MIB, user: undefined }),
      client('new', { unreadBytes: 100, user: undefined }),
    ];
    const { clientMemory, names } = clientMemoryOf(...all);
    clientMemory.answered(10 * MIB);
    expect(names()).to.deep.equal(['stranger']);
    const [user] = all;
    if (user !== undefined) user.unreadBytes = 101 * MIB;
    clientMemory.answered(10 * MIB);
    expect(names()).to.deep.equal(['stranger', 'user']);
  });

  it('cut off nobody for the large replies that one batch has brought to a link', () => {
    const all = [
      client('link', { unreadBytes: 130 * MIB, open: { isForMany: true } }),
      client('user', { unreadBytes: 11 * MIB }),
    ];
    const { clientMemory, names } = clientMemoryOf(...all);
    clientMemory.answered(130 * MIB);
    expect(names()).to.deep.equal([]);
  });

  it('spare only one link', () => {
    const all = [120, 130, 110].map((size) =>
      client(`${size}`, { unreadBytes: size * MIB, open: { isForMany: true } }),
    );
    const { clientMemory, names } = clientMemoryOf(...all);
    clientMemory.answered(130 * MIB);
    expect(names()).to.deep.equal(['120', '110']);
  });

  it('cut off a further link last', () => {
    const all = [
      client('fullest', { unreadBytes: 95 * MIB, open: { isForMany: true } }),
      client('link', { unreadBytes: 90 * MIB, open: { isForMany: true } }),
      client('user', { unreadBytes: 11 * MIB }),
    ];
    const { clientMemory, names } = clientMemoryOf(...all);
    clientMemory.answered(10 * MIB);
    expect(names()).to.deep.equal(['user']);
  });

  it('cut off who has most unfinished commands, and have no room for waiting ones long before', () => {
    const all = [client('a', { inputBytes: 60 * MIB }), client('b', { inputBytes: 41 * MIB })];
    const { clientMemory, cuts } = clientMemoryOf(...all);
    clientMemory.gathered(49 * MIB);
    expect(clientMemory.isRoomy).to.equal(true);
    clientMemory.gathered(MIB);
    expect(clientMemory.isRoomy).to.equal(false);
    clientMemory.gathered(51 * MIB);
    expect(cuts).to.deep.equal([
      'a: 60.0 MiB of unfinished commands are waiting, and those of all clients together may have 100.0 MiB',
    ]);
  });
});
