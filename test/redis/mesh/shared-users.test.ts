import { expect } from 'chai';

import { SharedUsers } from '../../../src/redis/mesh/shared-users.ts';

describe('the users in the mesh', () => {
  function pair() {
    const [timers, sent, learned]: [(() => void)[], string[], string[]] = [[], [], []];
    const one = (other: () => SharedUsers): SharedUsers =>
      new SharedUsers(
        (item) => {
          sent.push(item.kind);
          other().heard(item);
        },
        (_, then) => {
          timers.push(then);
          return () => undefined;
        },
      );
    const near: SharedUsers = one(() => far);
    const far: SharedUsers = one(() => near);
    far.onLearned = (lines) => learned.push(...lines);
    for (const server of [near, far]) server.told(1, ['default', 'app']);
    near.told(2, ['default', 'other']);
    return { far, sent, learned, pass: () => timers.splice(0).forEach((then) => then()) };
  }

  it('reach a server that does not hear the leader', () => {
    const { learned, pass } = pair();
    pass();
    expect(learned).to.deep.equal(['default', 'other']);
  });

  it('reach one again that a replaced leader has told older ones', () => {
    const { far, learned, pass } = pair();
    pass();
    far.told(1, ['default', 'app']);
    pass();
    pass();
    expect(learned.slice(2)).to.deep.equal(['default', 'other']);
  });

  it('are not sent to one that does', () => {
    const { far, sent, pass } = pair();
    far.told(2, ['default', 'other']);
    pass();
    expect(sent).to.deep.equal(['users-version', 'users-version']);
  });
});
