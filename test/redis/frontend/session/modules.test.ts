import { expect } from 'chai';

import { commands } from '../../../../src/redis/commands/registry.ts';
import { wireOf } from '../../commands/fake-session.ts';

const argsIn = (wire: string): readonly string[] => wire.split(' ').filter((arg) => !/^[*$]\d/.test(arg));

describe('the commands of a module that is built in', () => {
  it('are listed by the name of the module, in any case', () => {
    const names = commands.map(({ name }) => name).filter((name) => name.startsWith('json.'));
    for (const module of ['ReJSON', 'rejson'])
      expect(argsIn(wireOf(`COMMAND LIST FILTERBY MODULE ${module}`))).to.have.members([
        ...names,
        'json.debug|memory',
        'json.debug|help',
      ]);
    expect(wireOf('COMMAND LIST FILTERBY MODULE json')).to.equal('*0');
  });

  it('are described as those of a module', () => {
    expect(wireOf('COMMAND INFO JSON.SET')).to.match(
      /^\*1 \*10 \$8 json.set :-4 \*3 \+write \+denyoom \+module :1 :1 :1 \*2 \+@write \+@json /,
    );
    expect(wireOf('COMMAND DOCS json.get')).to.match(/ \$5 group \$6 module \$6 module \$6 ReJSON$/);
  });

  it('have no path among their keys', () => {
    const keysOf = (line: string): readonly string[] => argsIn(wireOf(`COMMAND GETKEYS ${line}`));
    expect(keysOf('JSON.MGET a b .x')).to.deep.equal(['a', 'b']);
    expect(keysOf('JSON.MSET a . 1 b . 2')).to.deep.equal(['a', 'b']);
    expect(keysOf('JSON.DEBUG MEMORY a .x')).to.deep.equal(['a']);
    expect(wireOf('COMMAND INFO json.mget')).to.include(' :1 :-2 :1 ');
  });
});
