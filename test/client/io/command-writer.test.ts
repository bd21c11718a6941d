import { expect } from 'chai';
import fc from 'fast-check';

import { CommandWriter } from '../../../src/client/io/command-writer.ts';
import { encodeCommand } from '../../../src/redis/resp/writer.ts';

const endOfTurn = () => new Promise((resolve) => process.nextTick(resolve));

function begun() {
  const sent: Buffer[] = [];
  return { sent, writer: new CommandWriter({ send: (bytes) => sent.push(bytes), flush: () => undefined }) };
}

describe('the writer of commands', () => {
  it('sends the short commands of a turn together', async () => {
    const { sent, writer } = begun();
    for (const key of ['a', 'b', 'c']) writer.write(['GET', key]);
    await endOfTurn();
    expect(sent).to.have.length(1);
  });

  it('sends commands of any size and alphabet in their order, and leaves sent bytes alone', async () => {
    const text = fc
      .tuple(fc.constantFrom('a', 'é', '€', '😀', '\ud83d'), fc.constantFrom(0, 1, 30, 2_000, 5_450, 17_000))
      .map(([letter, count]) => letter.repeat(count));
    const command = fc.array(
      fc.oneof(
        text,
        text.map((one) => Buffer.from(one)),
      ),
      { minLength: 1, maxLength: 3 },
    );
    await fc.assert(
      fc.asyncProperty(fc.array(fc.array(command), { maxLength: 4 }), async (turns) => {
        const { sent, writer } = begun();
        for (const commands of turns) {
          for (const args of commands) writer.write(args);
          await endOfTurn();
        }
        expect(Buffer.concat(sent).equals(Buffer.concat(turns.flat().map(encodeCommand)))).to.equal(true);
      }),
    );
  });
});
