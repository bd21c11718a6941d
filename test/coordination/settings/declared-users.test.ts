/** A model of machines that are restarted with other files, die and take the lead, while clients change the users. */
import { expect } from 'chai';
import fc from 'fast-check';

import { storeId } from '../../../src/common/ids.ts';
import type { DeclaredUsers } from '../../../src/common/message/servers.ts';
import { digestOf } from '../../../src/coordination/settings/io/declarations.ts';
import {
  afterOverride,
  type Declared,
  loaded,
  settled,
} from '../../../src/coordination/settings/declared-users.ts';
import {
  type Declaration,
  type Declarations,
  usersStatusOf,
  withAbsentGone,
} from '../../../src/coordination/settings/declarers.ts';
import { newsOfUsers } from '../../../src/coordination/settings/users-news.ts';
import { changedUsers } from '../../../src/redis/users/change.ts';
import { HASHED, isOpen, linesOf, openUsers, type Users, usersFrom } from '../../../src/redis/users/users.ts';
import { directivesIn, type Directive } from '../../../src/server/config/directives.ts';
import { usersChangeOf } from '../../../src/server/config/users.ts';
import { decodeFromServer, encodeControl } from '../../../src/common/message/control-codec.ts';
import { ringText } from '../../../src/common/text/phrase.ts';

type File = DeclaredUsers | undefined;

/** A password is a letter, and its hash that letter 64 times. */
const hashed = (rules: string): string =>
  rules.replace(/>(\w)/g, (_, letter: string) => `#${letter.repeat(64)}`);
const password = (rules: string): File => ({
  kind: 'set',
  name: 'default',
  words: ['on', 'resetpass', ...hashed(rules).split(' ')],
});
const lines = (...users: readonly string[]): File => ({
  kind: 'replace',
  lines: linesOf(usersFrom(users.map((user) => `user ${hashed(user)}`))),
});
const ADMIN = 'default on >a ~* &* +@all';
const APP = 'app on >c ~app:* +get +set';

class Machines {
  state: Declared = { all: openUsers, declarers: undefined };
  readonly log: string[] = [];
  readonly running = new Map<number, Declaration>();
  /** As each machine has last read it. */
  readonly files = new Map<number, File>();
  readonly #listed: number;
  #starts = 0;

  constructor(...files: readonly File[]) {
    this.#listed = files.length;
    files.forEach((file, at) => this.boot(at, file));
    this.elect();
  }

  get declarations(): Declarations {
    return { present: [...this.running.values()], listed: this.#listed };
  }

  boot(at: number, declared: File): void {
    const [store, start] = [storeId(`${at}`.repeat(32)), `${(this.#starts += 1)}`];
    this.files.set(at, declared);
    this.running.set(at, { store, name: `m${at}`, start, declared, digest: declared && digestOf(declared) });
  }

  /** What each new leader does, and the leader whenever a server comes or goes. */
  elect(): this {
    const next = settled(this.state, this.declarations);
    if (next !== undefined) this.log.push(...newsOfUsers(this.state, next).map(({ text }) => ringText(text)));
    this.state = next ?? this.state;
    return this;
  }

  kill(at: number): this {
    this.running.delete(at);
    return this.elect();
  }

  restart(at: number, ...file: [] | [File]): this {
    this.kill(at).boot(at, file.length === 0 ? this.files.get(at) : file[0]);
    return this.elect();
  }

  /** Its file changes while it runs. */
  edit(at: number, declared: File, isAdopted = false): this {
    const before = this.running.get(at) ?? expect.fail('it does not run');
    this.files.set(at, declared);
    this.running.set(at, { ...before, declared, digest: declared && digestOf(declared), isAdopted });
    return this.elect();
  }

  setUser(line: string): this {
    const [name = '', ...words] = hashed(line).split(' ');
    const all = changedUsers(this.state.all, { kind: 'set', name, words }) as Users;
    this.state = { all, declarers: afterOverride({ ...this.state, all }) };
    return this;
  }

  /** Each user with its passwords. */
  get logins(): string {
    const all = [...this.state.all.values()].sort((a, b) => a.name.localeCompare(b.name));
    const letters = (hashes: readonly string[]): string =>
      hashes
        .map(([letter]) => letter)
        .sort()
        .join('');
    return all.map((user) => `${user.name}:${user.isOpen ? '*' : letters(user.passwords)}`).join(' ');
  }
}

const three = (file: File): Machines => new Machines(file, file, file);
const stepsOf = (machines: Machines, ...file: [] | [File]): readonly string[] =>
  [0, 1, 2].map((at) => machines.restart(at, ...file).logins);

describe('the users of the configurations', () => {
  it('hold again when the only machine is restarted', () => {
    expect(new Machines(password('>a')).setUser('default nopass').restart(0).logins).to.equal('default:a');
    const machine = new Machines(lines(ADMIN, APP)).setUser('more on >d').setUser('app +del').restart(0);
    expect(linesOf(machine.state.all)).to.deep.equal((lines(ADMIN, APP) as { lines: string[] }).lines);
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

  it('do not open it, or add a user, while a stricter machine is away', () => {
    const machines = new Machines(password('nopass'), password('nopass'), lines(ADMIN)).kill(2);
    expect(machines.restart(0, lines(APP)).restart(1, lines(APP)).logins).to.equal('default:a');
    expect(machines.restart(2, lines(APP)).logins).to.equal('app:c default:*');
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

  it('delete a user with the first machine, and add one with the last', () => {
    const machines = three(lines(ADMIN, APP));
    expect(stepsOf(machines, lines(ADMIN))).to.deep.equal(Array(3).fill('default:a'));
    expect(stepsOf(machines, lines(ADMIN, APP))).to.deep.equal(['default:a', 'default:a', 'app:c default:a']);
  });

  it('leave a change of run time until every machine has restarted, unless it opens the cluster', () => {
    const machines = three(password('>a')).setUser('default resetpass >b');
    expect(usersStatusOf(machines.state.declarers)?.isOverridden).to.equal(true);
    expect(stepsOf(machines)).to.deep.equal(['default:b', 'default:b', 'default:a']);
    expect(usersStatusOf(machines.state.declarers)).to.equal(undefined);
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

  it('count machines that a forced quorum has given up only until a file is changed', () => {
    const machines = new Machines(password('nopass'), password('>a'), password('>a')).kill(1).kill(2);
    const { all, declarers } = machines.state;
    machines.state = { all, declarers: declarers && withAbsentGone(declarers, machines.declarations) };
    expect(machines.restart(0).logins).to.equal('default:a');
    expect(machines.setUser('default resetpass').restart(0).logins).to.equal('default:a');
    expect(machines.edit(0, password('>b')).logins).to.equal('default:b');
  });

  it('delete no user that was added while a file was saved', () => {
    const machine = new Machines(lines(ADMIN))
      .setUser(APP)
      .setUser('own on >d')
      .edit(0, lines(ADMIN, APP), true);
    expect(machine.logins).to.equal('app:c default:a own:d');
    machine.edit(0, lines(ADMIN, APP, 'own on >d'), true);
    expect(usersStatusOf(machine.state.declarers)).to.equal(undefined);
  });

  it('only close the cluster while a server of an earlier version runs', () => {
    const declarations = { ...three(password('>a')).declarations, hasEarlier: true };
    const all = usersFrom([`user default on ${hashed('>b')}`]);
    expect(settled({ all, declarers: undefined }, declarations)).to.equal(undefined);
    expect(
      isOpen(settled({ all: openUsers, declarers: undefined }, declarations)?.all ?? openUsers),
    ).to.equal(false);
  });

  it('keep a change of run time while only some machines have saved it', () => {
    const file = lines('default on >b ~* &* +@all');
    const saved = three(lines(ADMIN)).setUser('default resetpass >b').edit(0, file, true);
    expect(saved.kill(0).restart(1).restart(0).logins).to.equal('default:b');
    const withApp = lines(ADMIN, APP);
    const added = three(lines(ADMIN)).kill(2).setUser(APP).edit(0, withApp, true).edit(1, withApp, true);
    expect(added.restart(2).logins).to.equal('app:c default:a');
    const alone = new Machines(password('>a'), undefined, undefined).kill(0).setUser('default resetpass >b');
    expect(alone.restart(0).logins).to.equal('default:b');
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

  describe('after a machine has saved a later password than the others', () => {
    function late(saved = '>b'): Machines {
      const machines = three(password('>a')).kill(2).setUser(`default resetpass ${saved}`);
      machines.edit(0, password(saved), true).edit(1, password(saved), true);
      return machines.setUser('default resetpass >c').restart(2).edit(2, password('>c'), true);
    }

    it("have only the others' password once all have restarted", () => {
      expect(stepsOf(late())).to.deep.equal(['default:c', 'default:b', 'default:b']);
      expect(stepsOf(late('>a'))).to.deep.equal(['default:c', 'default:a', 'default:a']);
    });

    it('have the later one when the others save it, too', () => {
      const machines = late().edit(0, password('>c'), true).edit(1, password('>c'), true);
      expect(stepsOf(machines)).to.deep.equal(Array(3).fill('default:c'));
    });

    it('have both while an operator rolls the later one out', () => {
      expect(late().restart(1).restart(0, password('>c')).logins).to.equal('default:bc');
    });

    it('have the later one if the others name none', () => {
      expect(stepsOf(late('nopass'))).to.deep.equal(Array(3).fill('default:c'));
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
    const declaredBy = ({ files }: Machines): readonly DeclaredUsers[] =>
      [...files.values()].flatMap((one) => one ?? []);

    function expectWithinFiles(machines: Machines): void {
      for (const declared of declaredBy(machines).filter(({ kind }) => kind === 'replace'))
        for (const { name, allowed } of machines.state.all.values()) {
          const wanted = usersIn(declared).get(name) ?? expect.fail(`${name} is not in every file`);
          expect(allowed.size).to.be.at.most(wanted.allowed.size);
        }
    }

    function play(machines: Machines, { kind, at, file: edited, line }: Step): void {
      const before = machines.state;
      if (kind === 'set') machines.setUser(line);
      else if (kind === 'kill') {
        if (machines.running.size === 3) expect(machines.kill(at).state, 'a failover').to.equal(before);
      } else {
        machines.restart(at, kind === 'edit' ? edited : machines.files.get(at));
        const wasClosed = !isOpen(before.all);
        const demanding = [...machines.files].filter(([, one]) => one !== undefined && !isOpen(usersIn(one)));
        if (demanding.some(([other]) => wasClosed || machines.running.has(other)))
          expect(isOpen(machines.state.all), 'open although a file has a password').to.equal(false);
      }
    }

    it('never change by a failover, never open, and end as the files say', () => {
      const check = (first: readonly File[], steps: readonly Step[], last: File): void => {
        const machines = new Machines(...first);
        let hasSet = false;
        for (const one of steps) {
          play(machines, { ...one, at: one.at % first.length });
          hasSet ||= one.kind === 'set';
          if (!hasSet) expectWithinFiles(machines);
        }
        first.forEach((_, at) => machines.restart(at, last));
        expect(usersStatusOf(machines.state.declarers)).to.equal(undefined);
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
    expect(decodeFromServer(encodeControl({ kind: 'declares', users }))).to.deep.include({ users });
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
    const machines = new Machines(declaredBy(SHORT)).edit(0, declaredBy(IDLE), true);
    const { all, declarers = expect.fail('nothing is declared') } = machines.state;
    expect(commandsIn(all)).to.equal('-@all +@read');
    expect(commandsIn(loaded(all, declarers).all)).to.equal('-@all +@read +get -flushall');
    expect(settled(machines.state, machines.declarations)).to.equal(undefined);
  });
});
