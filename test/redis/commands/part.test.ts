/** Commands in several databases: as if each had a server of its own. */
import { expect } from 'chai';
import fc from 'fast-check';

import { databaseOf, nameOf } from '../../../src/common/ids.ts';
import { below, prng } from '../../../src/common/util/prng.ts';
import { Model, textOf } from '../datatypes/model.ts';
import { randomCommands } from '../datatypes/random-commands.ts';

const DATABASES = [0, 1, 255];

/** What one model holds of a database, by name. */
const held = ({ entries }: Model, database: number): readonly string[] =>
  [...entries]
    .filter(([name]) => databaseOf(name) === database)
    .map(([name, { value, expiresAt }]) => `${nameOf(name)}=${value.toString('latin1')} ${expiresAt}`)
    .sort();

describe('commands in several databases', () => {
  it('never see what is in another one, whatever they are', () => {
    fc.assert(
      fc.property(fc.integer({ min: 1, max: 1e9 }), (seed) => {
        const random = prng(seed);
        const commands = randomCommands(random, false);
        const together = new Model();
        const alone = DATABASES.map(() => new Model());
        for (let count = 0; count < 150; count += 1) {
          const place = below(random, DATABASES.length);
          const args = commands.next();
          const line = args.map((arg) => arg.toString('latin1')).join(' ');
          const reply = together.answer(args, DATABASES[place]);
          expect(textOf(reply), line).to.equal(textOf(alone[place]?.answer(args)));
        }
        for (const [place, database] of DATABASES.entries())
          expect(held(together, database)).to.deep.equal(held(alone[place] ?? new Model(), 0));
      }),
    );
  });
});
