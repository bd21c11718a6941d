import { expect } from 'chai';

import { usersOfFile } from '../../../src/coordination/settings/merged-users.ts';
import { OwnFile } from '../../../src/coordination/settings/own-file.ts';
import { type File, password } from './machines.ts';

/** A server that has started with each of these files in turn. */
function startedWith(first: File, ...later: readonly File[]): OwnFile {
  let own = new OwnFile(first, {}, 1);
  for (const [at, file] of later.entries()) own = new OwnFile(file, own.notes, at + 2);
  return own;
}

const refusedBy = ({ superseded }: OwnFile): string => superseded.map((login) => login.at(-1)).join('');

describe('the passwords that a server refuses', () => {
  const [a, b, c] = [password('>a'), password('>b'), password('>c')] as const;

  it('are those that edits of its file have replaced, also after further starts', () => {
    expect(refusedBy(startedWith(a, b, b, c))).to.equal('ab');
    const running = startedWith(a);
    running.step({ kind: 'edited', users: b });
    expect(refusedBy(running)).to.equal('a');
  });

  it('are none that the file has again, and none if it has no password', () => {
    expect(refusedBy(startedWith(a, b, a))).to.equal('b');
    for (const file of [undefined, password('nopass')])
      expect(refusedBy(startedWith(a, b, file))).to.equal('');
    const saved = startedWith(a, b);
    saved.step({ kind: 'written', users: password('>a >b') });
    expect(refusedBy(saved)).to.equal('');
  });

  it('end with their rotation, so that a command can set them again', () => {
    const own = startedWith(a, b);
    expect([own.learn(usersOfFile(password('>a >b'))), refusedBy(own)]).to.deep.equal([false, 'a']);
    expect([own.learn(usersOfFile(b)), refusedBy(own)]).to.deep.equal([true, '']);
  });
});
