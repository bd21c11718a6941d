import { expect } from 'chai';

import { usersStatusOf } from '../../../src/coordination/settings/declared-users.ts';
import type { Observations } from '../../../src/status/diagnosis/observations.ts';
import { usersFindings } from '../../../src/status/diagnosis/users.ts';
import { ADMIN, APP, lines, password, stepsOf, three, Machines } from './machines.ts';

const admin = (passwords: string) => lines(`default on ${passwords} ~* &* +@all`);

describe('the saved users, beside older files and saves,', () => {
  it('keep a save or an edit when its only file is replaced by the old one', () => {
    const old = lines(ADMIN, 'u on >d', 'v on >e');
    const file = lines(ADMIN, 'u on >f');
    for (const machines of [
      three(old).setUser('u resetpass >f').save(1, file),
      three(old).edit(1, lines(ADMIN, 'u on')).edit(1, file),
    ]) {
      stepsOf(machines.join(1, old));
      expect(stepsOf(machines)).to.deep.equal(Array(3).fill('default:a u:f'));
      for (const at of [0, 1, 2]) machines.join(at, lines('default on >b ~* &* +@all'));
      expect(machines.logins).to.equal('default:b');
    }
  });

  it('keep a save when all the old files gain another user', () => {
    const old = lines(ADMIN, 'u on >d', 'v on >e');
    const machines = three(old).setUser('u resetpass >f').save(0, lines(ADMIN, 'u on >f')).join(0, old);
    stepsOf(machines, lines(ADMIN, 'u on >d', 'v on >e', 'w on >c'));
    expect(stepsOf(machines).at(-1)).to.equal('default:a u:f w:c');
  });

  it('keep a save when a late edit makes the files agree', () => {
    const machines = three(password('>a')).kill(2).restart(0, password('>b')).restart(1, password('>b'));
    machines.setUser('default resetpass >c').save(0, password('>c')).join(0, password('>b'));
    expect(stepsOf(machines.restart(2, password('>b')))).to.deep.equal(Array(3).fill('default:c'));
  });

  it('are those of new machines, although a save is heard after the first has joined', () => {
    const machines = three(password('>a'));
    machines.step(2, { kind: 'written', users: password('>a'), savedAt: machines.version }).kill(2);
    machines.join(0, password('>b')).restart(2).join(1, password('>b'));
    expect(machines.join(2, password('>b')).logins).to.equal('default:b');
  });

  it('are those of new machines, although a save that changes nothing comes between them', () => {
    const machines = three(admin('>a')).join(0, admin('>b')).save(2, admin('>a'));
    expect(machines.join(1, admin('>b')).join(2, admin('>b')).logins).to.equal('default:b');
  });

  it('keep a repeated save against the files that joined before it, and say so', () => {
    const saved = lines(ADMIN, 'app on >e');
    const file = lines('default on >b ~* &* +@all', 'app on >c');
    const machines = three(lines(ADMIN, 'app on >c')).setUser('app resetpass >e').save(0, saved);
    machines.join(1, file).save(0, saved).join(2, file).join(0, file);
    expect(machines.logins).to.equal('app:e default:a');
    expect(usersStatusOf(machines.state)?.areFilesOutdated).to.equal(true);
  });

  it('keep an edit that was saved, when its machine is replaced', () => {
    const machines = three(password('>a')).edit(0, password('>b')).save(0, password('>a >b'));
    expect(machines.join(0, password('>a')).logins).to.equal('default:ab');
  });

  it('undo no command that has put a user back as it is saved', () => {
    const b = password('>b');
    const machines = three(password('>a')).setUser('default >b').join(0, b).join(1, b);
    expect(machines.setUser('default resetpass >a').join(2, b).logins).to.equal('default:a');
  });

  it('are in force with the last new machine, unless a command has changed a user of the files', () => {
    const b = password('>b');
    const after = (command: string) =>
      three(password('>a')).join(0, b).setUser(command).join(1, b).join(2, b).logins;
    expect([after('u on >c'), after('default resetpass >c')]).to.deep.equal(['default:b u:c', 'default:c']);
  });

  it('lose a replaced password, although another user is saved during its rotation', () => {
    const machines = three(admin('>a')).restart(0, admin('>b')).restart(1, admin('>b')).setUser('u on >c');
    machines.save(2, lines('default on >a >b ~* &* +@all', 'u on >c'));
    expect(machines.join(2, admin('>b')).logins).to.equal('default:b u:c');
  });

  it('stay closed when the machine that brought the first password is replaced', () => {
    const open = password('nopass');
    expect(stepsOf(three(open).join(0, password('>a')).join(0, open)).at(-1)).to.equal('default:a');
  });

  it('keep a save that is repeated, or that closes open files, when its only file is replaced', () => {
    const [a, b, open] = [password('>a'), password('>b'), password('nopass')];
    const saved = three(a).setUser('default resetpass >b').save(0, b).join(1, a).join(2, a);
    expect(stepsOf(saved.save(0, b).join(0, a)).at(-1)).to.equal('default:b');
    expect(stepsOf(new Machines(a, open, open).save(0, a).join(0, open)).at(-1)).to.equal('default:a');
  });

  it('lose a replaced password, although a save that changes nothing has it', () => {
    const saved = () =>
      three(admin('>a')).restart(0, admin('>b')).restart(1, admin('>b')).save(2, admin('>a >b'));
    expect([saved().join(2, admin('>b')).logins, saved().kill(2).logins]).to.deep.equal([
      'default:b',
      'default:b',
    ]);
  });

  it('lose the passwords that no file has, although a file is older than an edit', () => {
    const machines = three(password('>a')).join(0, password('>b')).edit(1, password('>a >b'));
    expect(machines.join(1, password('>b')).join(2, password('>b')).logins).to.equal('default:b');
    expect(three(password('>a')).restart(0, password('>b')).join(0, password('>a')).logins).to.equal(
      'default:a',
    );
  });

  it('lose no password to files that are older than its save', () => {
    const machines = three(password('>a')).setUser('default >b').save(0, password('>a >b'));
    expect(stepsOf(machines.join(0, password('>a')))).to.deep.equal(Array(3).fill('default:ab'));
  });

  it('are said to differ from files that all agree, until they are saved again', () => {
    const machines = three(password('>a')).setUser('default resetpass >b').save(0, password('>b'));
    expect(usersStatusOf(machines.state)).not.to.have.property('areFilesOutdated');
    const users = usersStatusOf(machines.join(0, password('>a')).state);
    expect(users).to.deep.equal({
      groups: [['m0', 'm1', 'm2']],
      isOverridden: false,
      areFilesOutdated: true,
    });
    expect(machines.log.at(-1)).to.match(/differ from the saved users.*send CONFIG REWRITE or ACL SAVE/);
    const findings = usersFindings({ status: { users, slaves: [] } } as unknown as Observations);
    expect(findings.map(({ text, advice }) => `${text}: ${advice}`)).to.deep.equal([machines.log.at(-1)]);
    machines.save(0, password('>b')).follow(1, password('>b')).follow(2, password('>b'));
    expect(usersStatusOf(machines.state)).to.equal(undefined);
  });

  it('follow an edit that happens to restore what the machine was writing at an earlier crash', () => {
    const machines = three(lines(ADMIN)).step(0, { kind: 'writing', users: lines(ADMIN) });
    machines.restart(0, lines(ADMIN, APP)).setUser('default >b');
    expect(machines.restart(0, lines(ADMIN)).logins).to.equal('default:ab');
  });

  it('give a restricted default no rights by a save into a file that has only a password', () => {
    const file = lines(`${ADMIN} -flushall`, APP);
    const machines = three(password('>a')).restart(0, file).restart(1, file);
    const mayDoAll = (): boolean => machines.state.all.get('default').mayDoAll;
    expect(mayDoAll()).to.equal(false);
    machines.save(2, password('>a'));
    expect(mayDoAll()).to.equal(false);
    expect(stepsOf(machines).at(-1)).to.equal('app:c default:a');
    expect(mayDoAll()).to.equal(false);
  });

  it('lose no user by a save into a file that has only a password', () => {
    const file = lines(ADMIN, APP);
    const machines = three(password('>a')).setUser(APP).save(0, file).follow(1, file).save(2, password('>a'));
    expect(stepsOf(machines.setUser('default -@all')).at(-1)).to.equal('app:c default:a');
    expect(machines.state.all.get('default').mayDoAll).to.equal(true);
    expect(machines.restart(0, lines(ADMIN)).logins).to.equal('default:a');
  });

  it('open again when the only edit is taken back', () => {
    const machines = three(password('nopass')).edit(0, password('>a'));
    expect(machines.edit(0, password('nopass')).logins).to.equal('default:*');
  });

  describe('after a rotation has ended', () => {
    it('take no save of both passwords from a replaced machine that returns', () => {
      const machines = three(password('>a')).edit(0, password('>b')).save(0, password('>a >b'));
      const comeBack = machines.snapshot(0);
      machines.edit(1, password('>b')).edit(2, password('>b')).join(0, password('>b'));
      expect(stepsOf(comeBack(password('>a >b')))).to.deep.equal(Array(3).fill('default:b'));
    });

    it('take no save of both passwords from a machine that died before it declared it', () => {
      const machines = three(password('>a')).edit(0, password('>b')).edit(1, password('>b'));
      machines.step(2, { kind: 'written', users: password('>a >b'), savedAt: machines.version }).kill(2);
      expect(stepsOf(machines.restart(2))).to.deep.equal(Array(3).fill('default:b'));
    });
  });
});

describe('an edit, while the users in force differ from the saved ones,', () => {
  it('replaces a password that is not saved, when no running machine has it', () => {
    const machines = three(password('>a')).setUser('default resetpass >c');
    machines.follow(1, password('>c')).follow(2, password('>c')).setUser('default >e');
    expect([machines.edit(1, password('>d')).logins, machines.kill(2).logins]).to.deep.equal([
      'default:cde',
      'default:de',
    ]);
  });

  it('replaces a password that is not saved, also by one that another file has brought already', () => {
    const machines = three(undefined).setUser('default resetpass >c').follow(1, password('>c'));
    expect(machines.setUser('default >e').edit(0, password('>d')).logins).to.equal('default:cde');
    expect(machines.edit(1, password('>d')).logins).to.equal('default:de');
  });

  it('replaces the last saved password if another is in force, but undoes no later command', () => {
    const machines = three(password('>a')).setUser('default resetpass >b').save(0, password('>b'));
    machines.setUser('default resetpass >a').save(0, password('>a')).setUser('default >c');
    machines.edit(1, password('>b')).edit(2, password('>b'));
    expect([machines.logins, machines.kill(0).logins]).to.deep.equal(['default:ac', 'default:c']);
    expect(machines.setUser('default >a').restart(1).logins).to.equal('default:ac');
  });

  describe('of a user who is not saved', () => {
    const [old, file] = [lines(ADMIN, APP), lines(ADMIN, 'app on >d ~app:* +get +set +del')];
    const edited = () => three(password('>a')).setUser(APP).follow(1, old).follow(2, old).edit(1, file);

    it('rotates its password', () => {
      expect([edited().logins, edited().edit(2, file).logins]).to.deep.equal([
        'app:cd default:a',
        'app:d default:a',
      ]);
    });

    it('can be taken back', () => {
      const first = lines(ADMIN, APP);
      const machines = new Machines(lines(ADMIN), first, first).setUser(APP);
      const { line } = machines.state.all.get('app');
      machines.edit(1, lines(ADMIN, 'app on >d ~* +@all')).edit(1, first);
      expect(machines.state.all.get('app').line).to.equal(line);
    });

    it('gives no rights again that a command has revoked', () => {
      const [narrow, wide] = [lines(ADMIN, 'u on >c +get'), lines(ADMIN, 'u on >c +@all')];
      const machines = new Machines(lines(ADMIN), narrow, narrow).setUser('u on >c +get').edit(1, wide);
      expect(machines.setUser('u -@all +get').edit(2, wide).state.all.get('u').allowed.has('del')).to.equal(
        false,
      );
    });

    it('changes its password, although another file has the same edit with more rights', () => {
      const machines = new Machines(lines(ADMIN), old, file).setUser(APP);
      expect(machines.edit(1, file).logins).to.equal('app:d default:a');
    });

    it('counts only once', () => {
      const machines = edited().setUser('app resetpass >e -del').edit(2, file);
      expect(machines.state.all.get('app')?.allowed.has('del')).to.equal(false);
      const late = edited().setUser('app resetpass >e').join(1, password('>a')).edit(2, file);
      expect([machines.logins, late.logins]).to.deep.equal(Array(2).fill('app:e default:a'));
    });
  });
});

describe('the user default, while some files name no user,', () => {
  it('saves no password of default when one file gains a user', () => {
    const machines = three(undefined).setUser('default >b').restart(2, lines(APP));
    expect(stepsOf(machines.setUser('default resetpass >c'))).to.deep.equal(Array(3).fill('app:c default:c'));
  });

  it('opens by a restart only when all files say so', () => {
    const machines = three(undefined).restart(2, lines(APP)).setUser('default >b');
    expect(stepsOf(machines)).to.deep.equal(Array(3).fill('app:c default:b'));
    expect(stepsOf(machines, lines(APP)).at(-1)).to.equal('app:c default:*');
  });

  it('locks nobody out when one file gains a user while default is off', () => {
    const machines = three(undefined).setUser('own on >d +@all').setUser('default off >b');
    expect(stepsOf(machines.restart(2, lines(APP))).at(-1)).to.equal('app:c default:b own:d');
  });
});
