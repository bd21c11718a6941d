import { expect } from 'chai';

import { commands } from '../../../src/redis/commands/registry.ts';
import { UNTIMED, WORKS } from './works.ts';

describe('the benchmark of all commands', () => {
  it('times each command of the table, or says why not', () => {
    const timed = new Set(WORKS.flatMap((work) => work.timed.map(([name]) => name.toLowerCase())));
    const untimed = Object.values(UNTIMED).flatMap((names) => names.split(' '));
    expect([...timed, ...untimed]).to.have.members(commands.map(({ name }) => name));
  });
});
