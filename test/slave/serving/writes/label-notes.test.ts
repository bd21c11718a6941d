/** Queries by labels at a slave, which follow every write through the label notes. */
import { expect } from 'chai';

import { LABELS } from '../../../../src/common/ids.ts';
import { instant, stamp } from '../../../../src/common/time.ts';
import { LabelIndex } from '../../../../src/redis/datatypes/time-series/labels/label-index.ts';
import { SlaveCommands } from '../../../../src/slave/serving/dispatch/slave-commands.ts';
import { committedOf } from '../../../../src/slave/serving/scans/scan.ts';
import { DispatcherClient } from '../../../support/fakes/dispatcher-client.ts';
import { dispatcherOptionsOf } from '../../../support/fakes/dispatcher-options.ts';
import { HandClock } from '../../../support/fakes/hand-clock.ts';
import {
  cluster,
  configuration,
  K1,
  SETTINGS,
  type SlaveBench,
  type Take,
  WALL_AT_START,
} from '../../../support/fakes/slave-bench.ts';
import { settleAt } from '../commands/settling.ts';

function slaveWith(partitions: number) {
  const [bench] = cluster(configuration(3, 'a'), { settings: { ...SETTINGS, partitions } }, 'a') as [
    SlaveBench,
  ];
  const turns: (() => void)[] = [];
  const host = {
    state: bench.state,
    feed: (input: Parameters<SlaveBench['feed']>[0]) => void bench.feed(input),
    feedSoon: (take: Take) => turns.push(bench.feeding(take)),
    now: () => instant(bench.now),
    wall: () => stamp(WALL_AT_START + bench.now),
    isAwake: () => true,
    atTurnEnd: (then: () => void) => turns.push(then),
  };
  const slave = new SlaveCommands(host, { ...dispatcherOptionsOf(new HandClock()), allowFlush: true });
  const client = new DispatcherClient(slave.dispatcher);
  return {
    /** Sends the commands as a pipeline, and returns the last reply. */
    say(...lines: readonly string[]): string | undefined {
      const heard = [...client.say(...lines)];
      for (let more: readonly string[] = ['']; more.length > 0; heard.push(...more)) {
        settleAt(slave, bench, turns);
        more = client.heard();
      }
      return heard.at(-1);
    },
    bench,
    notes: () =>
      bench.state.replicas.flatMap((one) =>
        one ? [...committedOf(bench.state, one).entriesIn(LABELS, 0)] : [],
      ),
  };
}

const PAGED = `TS.MADD ${Array.from({ length: 600 }, (_, at) => `a ${at + 2} 1`).join(' ')}`;

describe('the label notes', () => {
  for (const [form, filling] of [
    ['in one record', 'PING'],
    ['on pages', PAGED],
  ] as const)
    for (const [line, found, count] of [
      ['TS.ALTER a LABELS x 2', '*0', 1],
      ['TS.ALTER a LABELS', '*0', 0],
      ['RENAME a b', '*1 $1 b', 1],
      ['COPY a b', '*2 $1 a $1 b', 2],
      ['MOVE a 1', '*0', 1],
      ['SWAPDB 0 1', '*0', 1],
      ['SET a 1', '*0', 0],
      ['PEXPIREAT a 1', '*0', 0],
      ['FLUSHDB', '*0', 0],
    ] as const)
      it(`follow ${line} of a series ${form}`, () => {
        const { say, notes } = slaveWith(1);
        say('TS.ADD a 1 1 LABELS x 1', filling);
        expect(say('TS.QUERYINDEX x=1')).to.equal('*1 $1 a');
        say(line);
        expect([say('TS.QUERYINDEX x=1'), notes().length]).to.deep.equal([found, count]);
      });

  it('are not needed for the series of the same transaction or pipeline', () => {
    const { say } = slaveWith(1);
    expect(say('MULTI', 'TS.CREATE a LABELS x 1', 'TS.QUERYINDEX x=1', 'EXEC')).to.equal('*2 +OK *1 $1 a');
    expect(say('TS.CREATE b LABELS x 1', 'TS.ALTER a LABELS x 2', 'TS.QUERYINDEX x=1')).to.equal('*1 $1 b');
  });

  it('are read from the store by the first query alone', () => {
    const { say, bench } = slaveWith(1);
    for (let at = 0; at < 100; at += 1) say(`TS.CREATE s${at} LABELS all 1 x ${at}`);
    expect(say('TS.QUERYINDEX x=1')).to.equal('*1 $2 s1');
    bench.state.host.tables.checkedRange = () => expect.fail('a range is read');
    say('TS.ALTER s2 LABELS all 1 x 1', 'DEL s1');
    expect(say('TS.QUERYINDEX all=1 x=(1,3)')).to.equal('*2 $2 s2 $2 s3');
  });

  it('are all read if their index is too large', () => {
    const { say, bench } = slaveWith(1);
    bench.replica.table.labels = new LabelIndex(1);
    say('TS.CREATE a LABELS x 1', 'TS.CREATE b LABELS x 2');
    expect(say('TS.QUERYINDEX x=1')).to.equal('*1 $1 a');
  });

  it('show nothing behind a flush that is not committed', () => {
    const { say } = slaveWith(1);
    say('TS.CREATE a LABELS x 1');
    expect(say('MULTI', 'FLUSHALL', 'TS.QUERYINDEX x=1', 'EXEC')).to.equal('*2 +OK *0');
    say('TS.CREATE b LABELS x 1');
    expect(say('TS.QUERYINDEX x=1')).to.equal('*1 $1 b');
  });

  it('serve filters, selected labels and groups', () => {
    const { say } = slaveWith(1);
    say('TS.ADD a 1 1 LABELS x 1 y 1', 'TS.ADD b 1 2 LABELS x 2 y 1', 'TS.ADD c 2 4 LABELS x 2');
    expect(say('TS.QUERYINDEX x=(1,2) y!= x!=1')).to.equal('*1 $1 b');
    expect(say('TS.QUERYINDEX y=')).to.equal('-ERR TSDB: please provide at least one matcher');
    expect(say('TS.MGET SELECTED_LABELS y FILTER x=2 y=')).to.equal('*1 *3 $1 c *1 *2 $1 y $-1 *2 :2 +4');
    expect(say('TS.MREVRANGE - + FILTER x=(1,2) GROUPBY y REDUCE sum')).to.equal(
      '*1 *3 $3 y=1 *0 *1 *2 :1 +3',
    );
  });

  it('give no client a part of the answer in a ring', () => {
    const { say } = slaveWith(2);
    say(`TS.CREATE ${K1} LABELS x 1`);
    expect(say('TS.MGET FILTER x=1')).to.include('send it to the gateway');
  });
});
