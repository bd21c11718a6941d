import { expect } from 'chai';

import { programOf } from '../../../../src/redis/lua/compiler/program.ts';
import { globals } from '../../../../src/redis/lua/globals.ts';
import { invoke } from '../../../../src/redis/lua/operators.ts';
import { runOf } from '../../../../src/redis/lua/task.ts';
import { first } from '../../../../src/redis/lua/values.ts';
import { taskOf } from '../scene.ts';

const CHUNK = { name: 'test', source: '@test' };

/** What the text returns, and how often the place where it names `ARGV` has been compiled by then. */
function compiled(text: string) {
  let times = 0;
  const program = programOf(text, CHUNK, {
    shared: globals.shared,
    ofRun: (name) => {
      if (name === 'ARGV') times += 1;
      return globals.ofRun(name);
    },
  });
  const run = runOf(taskOf(), CHUNK);
  const value = first(invoke(run, program.main(run)));
  return { value, times };
}

describe('the code of a function', () => {
  it('is made once, and once as instructions, however many functions of a coroutine are around it', () => {
    const innermost = 'if false then return ARGV end return 0';
    const text = `${'local function f() '.repeat(190)}${innermost}${' end return f() + 1'.repeat(189)} end`;
    expect(compiled(`${text} return coroutine.wrap(f)()`)).to.deep.equal({ value: 189, times: 2 });
  });

  it('is not made again for string.dump', () => {
    const text = 'return type(string.dump(function() return ARGV end))';
    expect(compiled(text)).to.deep.equal({ value: 'string', times: 1 });
  });
});
