/** Clients choose what is counted here, so it is bounded, and always fits into a report. */
import { expect } from 'chai';

import { decodeFromSlave, encodeControl } from '../../../../src/common/message/control-codec.ts';
import { NAMES_MAX } from '../../../../src/common/message/usage.ts';
import { Failure, OK } from '../../../../src/common/reply.ts';
import { commands } from '../../../../src/redis/commands/registry.ts';
import { unknownCommand } from '../../../../src/redis/commands/unknown.ts';
import { clientUsageOf } from '../../../../src/redis/frontend/info/client-usage.ts';
import { CommandStats, placeOf } from '../../../../src/redis/frontend/info/command-stats.ts';
import { USAGE } from '../../../support/fakes/usage.ts';

describe('what clients of a process do', () => {
  let stats: CommandStats;
  const usage = () =>
    clientUsageOf({
      commandCount: 0,
      stats,
      sessions: () => [],
      pause: { state: { leftMs: 0, isForAll: false } },
    });
  function refuse(name: string, failure?: Failure): void {
    const args = [Buffer.from(name)];
    stats.note(args, 0, failure ?? unknownCommand(args), undefined);
  }
  beforeEach(() => (stats = new CommandStats()));

  it('names unknown commands, but nothing that may be a value', () => {
    for (const name of ['FT.PROFILE', 'CF.ADD', 'cf.add', 'CF.add', 'p@ss word', 'x'.repeat(500)])
      refuse(name);
    refuse('nonesuch', new Failure('NOAUTH Authentication required.'));
    expect(usage().unknownCommands).to.deep.equal([
      { name: 'cf.add', count: 3 },
      { name: '(other)', count: 2 },
      { name: 'ft.profile', count: 1 },
    ]);
  });

  it('is a valid report after any number of names and codes', () => {
    for (let number = 0; number < 1_000; number += 1) {
      refuse(`name${number}`);
      refuse('eval', new Failure(`C${number}${'X'.repeat(200)} from a script`));
    }
    expect(stats.unknownCommands.size).to.equal(NAMES_MAX);
    expect(usage().errors[0]).to.deep.equal({ name: 'ERR', count: 1_000 });
    const report = { kind: 'usage', usage: { ...USAGE, ...usage() }, wallMs: 1.8e12 } as const;
    expect(decodeFromSlave(encodeControl(report))).to.deep.equal(report);
  });

  it('has no error that only a server or a tool got, while INFO has them all', () => {
    const note = (line: string, text: string, isToServer = false) =>
      stats[isToServer ? 'noteOfServer' : 'note'](
        line.split(' ').map((arg) => Buffer.from(arg)),
        0,
        new Failure(text),
        undefined,
      );
    note('SET a 1', 'TRYAGAIN later', true);
    note('nonesuch', 'ERR unknown command', true);
    note('GET a', 'MOVED 1 a:1');
    note('PIAZZA GATEWAY', 'ERR this is not the slave that was meant');
    note('PIAZZA SNAPSHOT OPEN', 'TRYAGAIN later');
    note('PIAZZA ONCE w 1 2 INCR a', 'CLUSTERDOWN now');
    expect(usage()).to.deep.include({ errors: [], unknownCommands: [] });
    expect(stats.info()[0]).to.deep.equal(['Stats', [['total_error_replies', 6]]]);
    note('SET a 1', 'TRYAGAIN later');
    note('PIAZZA ONCE w 1 2 INCR a', 'WRONGTYPE no');
    expect(usage().errors.map(({ name }) => name)).to.deep.equal(['TRYAGAIN', 'WRONGTYPE']);
  });

  it('has the calls of every built-in command in a valid report, and no made-up name', () => {
    for (const { name, subcommands = [] } of commands)
      for (const one of [name, ...subcommands.map((subcommand) => subcommand.name)])
        stats.note(
          one.split('|').map((arg) => Buffer.from(arg)),
          1,
          OK,
          undefined,
        );
    refuse('nonesuch');
    expect(usage().calls).to.deep.include({ name: 'client|list', count: 1 });
    expect(usage().calls.map(({ name }) => name)).not.to.include('nonesuch');
    const report = { kind: 'usage', usage: { ...USAGE, ...usage() }, wallMs: 1.8e12 } as const;
    expect(decodeFromSlave(encodeControl(report))).to.deep.equal(report);
  });

  it('has the latency of one read in 17, alone or in a group, and of no write', () => {
    const [get, set] = [[Buffer.from('get')], [Buffer.from('set')]];
    for (let count = 0; count < 34; count += 1) {
      stats.note(get, 2, OK, undefined);
      stats.note(set, 100, OK, undefined);
    }
    stats.sampleIfRead(placeOf(get), 51, 51);
    expect(usage().readDurations.sumMs).to.equal(2 * 2 + 3 * 1);
  });
});
