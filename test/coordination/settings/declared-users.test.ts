import { expect } from 'chai';
import fc from 'fast-check';

import { decodeFromServer, encodeControl } from '../../../src/common/message/control-codec.ts';
import type { DeclaredLines, DeclaredUsers } from '../../../src/common/message/servers.ts';
import { loaded, usersStatusOf } from '../../../src/coordination/settings/declared-users.ts';
import { migratedUsers } from '../../../src/coordination/metadata-log-migration.ts';
import { digestOf } from '../../../src/coordination/settings/io/declarations.ts';
import { withoutAbsent } from '../../../src/coordination/settings/machine-files.ts';
import { changedUsers } from '../../../src/redis/acl/change.ts';
import { HASHED, isOpen, linesOf, openUsers, type Users } from '../../../src/redis/acl/users.ts';
import { directivesIn, type Directive } from '../../../src/server/config/directives.ts';
import { usersChangeOf } from '../../../src/server/config/users.ts';
import { ADMIN, APP, type File, hashed, lines, Machines, password, stepsOf, three } from './machines.ts';

describe('the users of the configurations', () => {
  it('hold again when the only machine is restarted', () => {
    expect(new Machines(password('>a')).setUser('default nopass').restart(0).logins).to.equal('default:a');
    const machine = new Machines(lines(ADMIN, APP)).setUser('more on >d').setUser('app +del').restart(0);
    expect(linesOf(machine.state.all)).to.deep.equal(lines(ADMIN, APP).lines);
  });

  it('leave the users of ACL SETUSER beside a password, but not those of deleted lines', () => {
    expect(new Machines(password('>a')).setUser('own on >d').restart(0).logins).to.equal('default:a own:d');
    const machine = new Machines(lines('default off', APP)).setUser('own on >d').restart(0, password('>b'));
    expect(machine.logins).to.equal('default:b own:d');
    expect(machine.state.all.get('default')).to.include({ isOn: true, mayDoAll: true });
    expect(machine.setUser('default -debug').restart(0).state.all.get('default')?.mayDoAll).to.equal(false);
  });

  it('keep a password whose line is gone, lock nobody out, and say so', () => {
    const machine = new Machines(lines(ADMIN, APP)).restart(0, undefined);
    expect(machine.logins).to.equal('default:a');
    expect(machine.log.at(-1)).to.match(/these users stay as they are: default\./);
    expect(new Machines(lines('default off', APP)).restart(0, undefined).logins).to.equal('app:c default:');
  });

  it('close the cluster if any machine has a password, and name those that differ', () => {
    for (const other of [undefined, password('nopass')]) {
      const machines = new Machines(other, password('>a'), password('>a'));
      expect([machines.logins, ...stepsOf(machines)]).to.deep.equal(Array(4).fill('default:a'));
      expect(machines.log.at(-1)).to.contain('differ in users or passwords (m0 | m1, m2)');
    }
  });

  it('do not open it while a machine with a password is away', () => {
    const machines = new Machines(password('nopass'), password('nopass'), lines(ADMIN)).kill(2);
    expect(machines.restart(0, lines(APP)).restart(1, lines(APP)).logins).to.equal('app:c default:a');
    expect(machines.restart(2, lines(APP)).logins).to.equal('app:c default:*');
    expect(stepsOf(three(password('>a')), password('nopass'))).to.deep.equal([
      'default:a',
      'default:a',
      'default:*',
    ]);
  });

  it('take both passwords during a rolling change, and the old one never again', () => {
    expect(stepsOf(three(password('>a')), password('>b'))).to.deep.equal([
      'default:ab',
      'default:ab',
      'default:b',
    ]);
    const machines = three(password('>a')).kill(2).restart(0, password('>b')).restart(1, password('>b'));
    expect([machines.logins, machines.restart(2).logins]).to.deep.equal(['default:b', 'default:b']);
  });

  it('delete a user and add one with the first machine', () => {
    const machines = three(lines(ADMIN, APP));
    expect(stepsOf(machines, lines(ADMIN))).to.deep.equal(Array(3).fill('default:a'));
    expect(stepsOf(machines, lines(ADMIN, APP))).to.deep.equal(Array(3).fill('app:c default:a'));
  });

  it('leave a change of run time until every machine has restarted, unless it opens the cluster', () => {
    const machines = three(password('>a')).setUser('default resetpass >b');
    expect(usersStatusOf(machines.state)?.isOverridden).to.equal(true);
    expect(stepsOf(machines)).to.deep.equal(['default:b', 'default:b', 'default:a']);
    expect(usersStatusOf(machines.state)).to.equal(undefined);
    expect(machines.setUser('default nopass').restart(1).logins).to.equal('default:a');
  });

  it('keep a change of run time while it is written into one file after the other', () => {
    const machines = three(lines(ADMIN)).setUser(APP).setUser('default resetpass >b');
    const file = lines('default on >b ~* &* +@all', APP);
    expect(stepsOf(machines, file)).to.deep.equal(Array(3).fill('app:c default:b'));
  });

  it('give the user default its rights back when one machine has tried a users file', () => {
    const machines = three(password('>a')).restart(0, lines('default off', APP)).restart(0, password('>a'));
    expect(machines.state.all.get('default')).to.include({ isOn: true, mayDoAll: true });
  });

  it('keep a change of run time while one machine is edited, has no lines or is away', () => {
    const changed = (): Machines => three(password('>a')).setUser('default resetpass >b');
    const logins = [
      changed().restart(2, undefined),
      changed().edit(2, password('>a >c')).edit(2, password('>a')),
      changed().restart(0).kill(2).restart(1),
    ].map((machines) => machines.logins);
    expect(logins).to.deep.equal(Array(3).fill('default:b'));
  });

  it('do not bring back a password that an absent machine has revoked', () => {
    const machines = three(password('>a >b')).edit(0, password('>b'));
    expect([machines.logins, machines.kill(0).restart(1).logins]).to.deep.equal(['default:b', 'default:b']);
  });

  it('change nothing by a forced quorum, and then forget the machines that it has given up', () => {
    const machines = three(password('>a')).setUser('default resetpass >b').restart(0).kill(1).kill(2);
    const { all, configured = expect.fail('nothing is declared') } = machines.state;
    machines.state = { all, configured: withoutAbsent(configured, machines.declarations) };
    expect([machines.elect().logins, machines.restart(0).logins]).to.deep.equal(['default:b', 'default:a']);
    expect(machines.edit(0, password('>c')).logins).to.equal('default:c');
  });

  it('delete no user that was added while a file was saved', () => {
    const machine = new Machines(lines(ADMIN)).setUser(APP).setUser('own on >d').save(0, lines(ADMIN, APP));
    expect(machine.logins).to.equal('app:c default:a own:d');
    machine.save(0, lines(ADMIN, APP, 'own on >d'));
    expect(usersStatusOf(machine.state)).to.equal(undefined);
  });

  it('keep for good what one machine has saved', () => {
    const saved = three(lines(ADMIN))
      .setUser('default resetpass >b')
      .save(0, lines('default on >b ~* &* +@all'));
    expect(stepsOf(saved)).to.deep.equal(Array(3).fill('default:b'));
    const alone = new Machines(password('>a'), undefined, undefined).kill(0).setUser('default resetpass >b');
    expect(alone.restart(0).logins).to.equal('default:b');
  });

  it('keep the restrictions of a command when the same user is edited', () => {
    const machines = three(lines(ADMIN, APP))
      .setUser('app off -set')
      .restart(0, lines(ADMIN, `${APP} +del`));
    const { isOn, allowed } = machines.state.all.get('app') ?? expect.fail('the user is gone');
    expect([isOn, allowed.has('get'), allowed.has('set')]).to.deep.equal([false, true, false]);
  });

  it('agree whether a file has a password as requirepass or in a line', () => {
    expect(usersStatusOf(three(password('>a')).follow(2, lines(ADMIN)).state)).to.equal(undefined);
  });

  it('count the same edit in several files once', () => {
    const machines = three(password('>a')).kill(2).restart(0, password('>b')).restart(1, password('>b'));
    machines.setUser('default resetpass >c').save(0, password('>c')).follow(1, password('>c'));
    expect(machines.restart(2, password('>b')).logins).to.equal('default:c');
  });

  it('take nothing from a machine that is put back to a snapshot, but its later edits', () => {
    for (const file of [password('>a'), password('>a >c')]) {
      const machines = three(password('>a'));
      const putBack = machines.snapshot(2);
      stepsOf(machines, password('>b'));
      expect(putBack(file).logins).to.equal('default:b');
      expect(machines.restart(2, password('>d')).logins).to.equal('default:bd');
    }
  });

  it('take no outdated declaration for an edit or a restart', () => {
    const machines = three(password('>a'));
    const first = machines.declarations;
    stepsOf(machines, password('>b'));
    machines.setUser('default resetpass >c');
    expect([machines.elect(first).logins, machines.elect().logins]).to.deep.equal(['default:c', 'default:c']);
  });

  it('keep a save that is heard after the other machines have followed it', () => {
    const machines = three(password('>a')).restart(0, password('>b')).setUser('default resetpass >c');
    const save = { kind: 'written', users: password('>c'), savedAt: machines.version } as const;
    machines
      .follow(1, password('>c'))
      .follow(2, password('>c'))
      .join(2, password('>a'))
      .step(0, save)
      .elect();
    expect(stepsOf(machines)).to.deep.equal(Array(3).fill('default:c'));
  });

  it('take nothing for an edit that a machine was writing when it crashed', () => {
    const crashed = (): Machines =>
      three(password('>a'))
        .setUser('default resetpass >b')
        .step(2, { kind: 'writing', users: password('>b') })
        .setUser('default resetpass >c');
    expect(crashed().restart(2, password('>b')).logins).to.equal('default:c');
    expect(crashed().restart(2, password('>b >d')).logins).to.equal('default:cd');
    expect(crashed().restart(2, password('>a >d')).logins).to.equal('default:cd');
  });

  it('end a rotation when the last machine with the old password stops', () => {
    const machines = three(password('>a')).edit(0, password('>b')).edit(1, password('>b'));
    expect([machines.logins, machines.kill(2).logins]).to.deep.equal(['default:ab', 'default:b']);
    expect(machines.restart(2).logins).to.equal('default:b');
  });

  it("keep only a user's newest password if an edit replaces all, and brings one that does not count", () => {
    // The emptied machines lack `e`, so a file that gains it only catches up with a password that has ended since.
    const machines = three(password('>a')).restart(1, password('>e'));
    for (const at of [2, 0, 1]) machines.join(at, password('>b'));
    machines.setUser('default resetpass >f').restart(2, password('>c')).save(1, password('>f >c'));
    machines.restart(2, password('>d')).save(0, password('>f >c >d'));
    expect(machines.kill(0).kill(1).restart(2, password('>e')).logins).to.equal('default:cdf');
    expect(machines.join(1, password('>b')).logins).to.equal('default:d');
  });

  it('take no old save from a machine that returns after it was replaced', () => {
    for (const old of [password('>a'), password('nopass')]) {
      const machines = three(old).save(0, old);
      const comeBack = machines.snapshot(0);
      for (const at of [0, 1, 2]) machines.join(at, password('>b'));
      expect(comeBack(old).logins).to.equal('default:b');
    }
  });

  describe('while other files name no user', () => {
    it('take nothing from the only file, if it is of a snapshot', () => {
      const machines = three(password('>a'));
      const putBack = machines.snapshot(2);
      stepsOf(machines, undefined);
      stepsOf(machines.setUser('default resetpass >b'));
      expect(putBack(password('>a')).logins).to.equal('default:b');
    });

    it('take nothing from the only file, if it has followed a rewrite, nor open when it is edited', () => {
      const machines = three(undefined).setUser('default >a').follow(2, password('>a'));
      expect(stepsOf(machines.setUser('default resetpass >b'))).to.deep.equal(Array(3).fill('default:b'));
      expect(machines.restart(2, lines(ADMIN, APP)).logins).to.equal('app:c default:b');
    });

    it('take nothing from the only file that is left', () => {
      const machines = three(password('>b')).join(2, password('>a'));
      expect(machines.restart(0, undefined).restart(1, undefined).logins).to.equal('default:b');
    });

    it('keep the password of a command when one file gains a user', () => {
      const machines = three(undefined).setUser('default >b');
      stepsOf(machines);
      expect(stepsOf(machines.restart(2, lines(APP)))).to.deep.equal(Array(3).fill('app:c default:b'));
    });

    it('follow the edits of the only file', () => {
      const machines = three(undefined).restart(2, password('>a'));
      expect([machines.logins, machines.edit(2, password('>b')).logins]).to.deep.equal([
        'default:a',
        'default:b',
      ]);
    });
  });

  describe('when a machine joins', () => {
    function two(file: File): Machines {
      const machines = new Machines(file, file);
      machines.listed = 3;
      return machines;
    }

    it('bring no revoked password back, also after it has followed a rewrite', () => {
      const machines = two(password('>a')).setUser('default resetpass >b');
      machines.save(0, password('>b')).follow(1, password('>b')).setUser('default resetpass >c');
      expect(machines.join(2, password('>a')).logins).to.equal('default:c');
      expect(stepsOf(machines.follow(2, password('>c')))).to.deep.equal([
        'default:c',
        'default:b',
        'default:b',
      ]);
      expect(machines.log.at(-1)).to.contain('(m0, m1 | m2)');
    });

    it('stay as they are, whatever its file says', () => {
      for (const file of [undefined, password('nopass'), password('>b'), lines(APP)])
        expect(stepsOf(two(lines(ADMIN, APP)).join(2, file))).to.deep.equal(Array(3).fill('app:c default:a'));
      expect(stepsOf(two(undefined).setUser('default >b').join(2, password('>a')))).to.deep.equal(
        Array(3).fill('default:b'),
      );
    });

    it('take its password only if the cluster has never had one', () => {
      for (const file of [undefined, password('nopass')])
        expect(two(file).join(2, password('>a')).logins).to.equal('default:a');
      const opened = two(password('>a')).setUser('default nopass').save(0, password('nopass'));
      expect(opened.join(2, password('>a')).logins).to.equal('default:*');
    });

    it('are those of the new machines once all have been replaced', () => {
      const machines = three(password('>a'));
      const logins = [0, 1, 2].map((at) => machines.join(at, password('>b')).logins);
      expect(logins).to.deep.equal(['default:a', 'default:a', 'default:b']);
    });
  });

  describe('in a metadata log of 0.4, or of an unfinished upgrade from it', () => {
    /** The stored form after a command has changed the users. `retired`: the files' passwords that do not count. */
    const declarersOf = ({ state: { configured } }: Machines, retired: readonly string[]) => ({
      servers: configured.machines.map(({ store, name, start, digest, predatesCommand }) => ({
        store,
        name,
        start,
        digest,
        isOverridden: predatesCommand,
      })),
      configurations: configured.files,
      named: configured.named,
      retired: retired.map((one) => `default ${hashed(one).slice(1)}`),
      overridden: configured.files.map(({ digest }) => digest),
    });
    const changed = (): Machines =>
      three(password('>a'))
        .setUser('default resetpass >b')
        .save(0, password('>b'))
        .setUser('default resetpass >c');

    it('are migrated with their passwords', () => {
      const machines = changed();
      const migrated = migratedUsers({ version: machines.version, declarers: declarersOf(machines, ['>a']) });
      expect(migrated).not.to.have.property('declarers');
      machines.state = { ...machines.state, configured: migrated.configured };
      expect([machines.elect().logins, ...stepsOf(machines)].join()).to.equal(
        'default:c,default:c,default:c,default:b',
      );
    });

    it('keep the later form, unless a leader of 0.4 has changed the earlier one', () => {
      const machines = changed();
      const { configured } = machines.state;
      const after = (declarers) =>
        migratedUsers({ version: machines.version, configured, declarers }).configured;
      expect(after(declarersOf(machines, ['>a']))).to.equal(configured);
      expect(after(declarersOf(three(password('>d')), []))?.saved).to.deep.equal(password('>d'));
    });
  });

  it('keep both passwords of a rolling change while the changed machine is down, or has heard nobody yet', () => {
    const machines = three(password('>a')).restart(0, password('>b'));
    expect(machines.kill(0).restart(1).logins).to.equal('default:ab');
    expect(three(password('>a')).kill(1).kill(2).restart(0, password('>b')).logins).to.equal('default:ab');
  });

  it('withdraw a password with its line, although a change of run time lives', () => {
    const typo = three(password('>a')).setUser('default resetpass >b').edit(0, password('>c'));
    expect([typo.logins, typo.edit(0, password('>a')).logins]).to.deep.equal(['default:bc', 'default:b']);
    const machines = three(lines(ADMIN, APP)).setUser('default -debug');
    expect(machines.restart(0, lines(ADMIN, 'app on')).logins).to.equal('app: default:a');
  });

  describe('after a machine has followed a rewrite late, and so has a later password than the others', () => {
    function late(saved = '>b'): Machines {
      const machines = three(password('>a')).kill(2).setUser(`default resetpass ${saved}`);
      machines.save(0, password(saved)).follow(1, password(saved));
      return machines.setUser('default resetpass >c').restart(2).follow(2, password('>c'));
    }

    it('have only the saved password once all have restarted', () => {
      expect(stepsOf(late())).to.deep.equal(['default:c', 'default:b', 'default:b']);
      expect(stepsOf(late('>a'))).to.deep.equal(['default:c', 'default:a', 'default:a']);
    });

    it('have the later one after another rewrite', () => {
      expect(stepsOf(late().save(2, password('>c')))).to.deep.equal(Array(3).fill('default:c'));
    });

    it('have both while an operator rolls the later one out', () => {
      expect(late().restart(1).restart(0, password('>c')).logins).to.equal('default:bc');
    });
  });

  describe('through restarts and failovers in any order', () => {
    const FILES = [
      undefined,
      ...['nopass', '>a', '>b', '>a >b'].map(password),
      lines(ADMIN),
      lines(ADMIN, APP),
      lines('default on >b ~* &* +@all', 'app on >d ~* +get'),
      lines(APP),
    ];
    const file = fc.constantFrom(...FILES);
    const step = fc.record({
      kind: fc.constantFrom('restart', 'edit', 'edit', 'kill', 'set'),
      at: fc.nat(2),
      file,
      line: fc.constantFrom('default nopass', 'default resetpass >e', 'app on >e +del', 'own on >e'),
    });
    type Step = typeof step extends fc.Arbitrary<infer One> ? One : never;

    const usersIn = (declared: DeclaredUsers): Users => changedUsers(openUsers, declared) as Users;

    function play(machines: Machines, { kind, at, file: edited, line }: Step): void {
      const before = machines.state;
      if (kind === 'set') machines.setUser(line);
      else if (kind === 'kill') {
        if (machines.running.size < 3) return;
        const { state } = machines.kill(at);
        if (before.configured?.replaced.length === 0) expect(state, 'a failover').to.equal(before);
      } else {
        machines.restart(at, kind === 'edit' ? edited : machines.files.get(at));
        const isDemanded = [...machines.files.values()].some(
          (one) => one !== undefined && !isOpen(usersIn(one)),
        );
        if (isDemanded)
          expect(isOpen(machines.state.all), 'open although a file has a password').to.equal(false);
      }
    }

    it('never change by a failover outside a rotation, never open, and end as the files say', () => {
      const check = (first: readonly File[], steps: readonly Step[], last: File): void => {
        const machines = new Machines(...first);
        for (const one of steps) {
          play(machines, { ...one, at: one.at % first.length });
        }
        first.forEach((_, at) => machines.restart(at, last));
        expect(usersStatusOf(machines.state)).to.equal(undefined);
        if (last?.kind === 'replace') expect(linesOf(machines.state.all)).to.deep.equal(last.lines);
        if (last?.kind === 'set')
          expect(machines.state.all.get('default')?.line).to.equal(usersIn(last).get('default')?.line);
      };
      const first = fc.oneof(fc.tuple(file), fc.tuple(file, file, file), fc.tuple(file, file, file));
      const runs = { seed: 1, numRuns: 200 };
      fc.assert(fc.property(first, fc.array(step, { maxLength: 14 }), file, check), runs);
    });
  });
});

describe('a configuration with rules that change nothing', () => {
  const IDLE = 'user app on nopass ~* +@read +get -flushall (+@all +set)';
  const SHORT = 'user app on nopass ~* +@read (+@all)';
  const declaredBy = (line: string): DeclaredUsers =>
    usersChangeOf(undefined, directivesIn('redis.conf', [line]) as Directive[], HASHED) as DeclaredUsers;
  const commandsIn = (users: Users): string | undefined => users.get('app')?.commands.join(' ');

  it('has the digest that it had in 0.2, and other servers hear those rules', () => {
    const users = declaredBy(IDLE);
    expect(digestOf(users)).to.equal('baa7af22aaab9b2db45c35d37f7145909a7c4af551f15ff1dfd8c4df1bb0efa6');
    expect(
      decodeFromServer(encodeControl({ kind: 'declares', users, serial: 0, revisions: [] })),
    ).to.deep.include({ users });
  });

  it('keeps the users of run time through an upgrade, until all machines have restarted', () => {
    const machines = three(declaredBy(SHORT)).setUser('own on >d');
    expect(stepsOf(machines, declaredBy(IDLE))).to.deep.equal([
      'app:* default:* own:d',
      'app:* default:* own:d',
      'app:* default:*',
    ]);
    expect(commandsIn(machines.state.all)).to.equal('-@all +@read +get -flushall');
  });

  it('gives ACL LOAD such rules if they are all that is new', () => {
    const file = declaredBy(IDLE) as DeclaredLines;
    const machines = new Machines(declaredBy(SHORT)).setUser('own on >d').follow(0, file);
    const { all, configured = expect.fail('nothing is declared') } = machines.state;
    expect(commandsIn(all)).to.equal('-@all +@read');
    expect(commandsIn(loaded({ all, configured }, file, 9).all)).to.equal('-@all +@read +get -flushall');
  });
});
