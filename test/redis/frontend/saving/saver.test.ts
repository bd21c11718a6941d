/** When a machine writes a dump, and what it says about that. */
import { expect } from 'chai';

import { Failure, OK, type Reply, Simple } from '../../../../src/common/reply.ts';
import { instant, stamp } from '../../../../src/common/time.ts';
import { type Beginning, Saver, type Targets } from '../../../../src/redis/frontend/saving/saver.ts';
import { pointsIn } from '../../../../src/redis/frontend/saving/schedule.ts';
import { HandClock } from '../../../support/fakes/hand-clock.ts';

interface Write {
  readonly targets: Targets;
  readonly end: (failure?: string) => void;
  isCancelled: boolean;
}

class Bench {
  readonly clock = new HandClock();
  readonly writes: Write[] = [];
  readonly saver: Saver;
  changes = 0;
  isPaused = false;
  isFilling = false;

  constructor(
    save: string,
    { machines = 1, isAppendOnly = false, files = 'current' as Beginning['files'] } = {},
  ) {
    this.clock.wall = () => stamp(this.clock.time);
    this.saver = new Saver(
      { points: pointsIn(save), isAppendOnly, hasName: true },
      {
        clock: this.clock,
        machines,
        changes: () => this.changes,
        isFilling: () => this.isFilling,
        write: (targets, _, end) => {
          const write = { targets, end, isCancelled: false };
          this.writes.push(write);
          return () => void (write.isCancelled = true);
        },
        pauseWrites: () => {
          this.isPaused = true;
          return () => void (this.isPaused = false);
        },
      },
    );
    this.saver.begin({ savedAt: undefined, changes: 0, files });
  }

  /** Returns how many dumps were begun so far. */
  pass(seconds: number): number {
    const { clock } = this;
    const end = clock.time + seconds * 1_000;
    while ((clock.timers.sort((a, b) => a.at - b.at)[0]?.at ?? Infinity) <= end) clock.ring();
    clock.time = instant(end);
    return this.writes.length;
  }

  end(failure?: string): void {
    this.writes.at(-1)?.end(failure);
  }

  get info(): Record<string, string | number> {
    return Object.fromEntries(this.saver.info);
  }
}

const textOf = (reply: Reply): string =>
  reply instanceof Failure || reply instanceof Simple ? reply.text : '?';

describe('the saver', () => {
  it('follows a save line when both its time and its changes are reached', () => {
    const bench = new Bench('60 2 900 1');
    bench.changes = 1;
    expect(bench.pass(100)).to.equal(0);
    bench.changes = 2;
    expect(bench.pass(1)).to.equal(1);
    bench.changes = 3;
    bench.end();
    expect(bench.info).to.include({ rdb_changes_since_last_save: 1, rdb_last_save_time: 101, rdb_saves: 1 });
    expect([bench.pass(899), bench.pass(2)]).to.deep.equal([1, 2]);
  });

  it('leaves nine tenths of the time free, for all machines together', () => {
    const bench = new Bench('1 1', { machines: 3 });
    bench.changes = 1;
    bench.pass(11);
    bench.changes = 2;
    bench.end();
    expect([bench.pass(289), bench.pass(2)]).to.deep.equal([1, 2]);
  });

  it('says that a dump has failed, moves nothing, and tries again later', () => {
    const bench = new Bench('1 1');
    bench.changes = 1;
    bench.pass(1);
    bench.end('full');
    expect(bench.info).to.include({
      rdb_last_bgsave_status: 'err',
      rdb_changes_since_last_save: 1,
      rdb_last_save_time: 0,
    });
    expect([bench.pass(4), bench.pass(2)]).to.deep.equal([1, 2]);
  });

  it("replaces somebody else's dump at once, and after a restart does not wait for changes", () => {
    expect(new Bench('60 10000', { files: 'foreign' }).pass(0)).to.equal(1);
    const restarted = new Bench('60 10000', { files: 'behind' });
    expect([restarted.pass(59), restarted.pass(1)]).to.deep.equal([0, 1]);
    expect(new Bench('', { files: 'foreign' }).pass(9_999)).to.equal(0);
  });

  it('answers SAVE with a dump that begins after it', () => {
    const bench = new Bench('1 1');
    const replies: Reply[] = [];
    bench.changes = 1;
    bench.pass(2);
    bench.saver.save((reply) => replies.push(reply));
    expect(bench.writes.map(({ isCancelled }) => isCancelled)).to.deep.equal([true]);
    bench.end();
    expect([replies, bench.saver.lastSave]).to.deep.equal([[], 0]);
    bench.saver.save((reply) => replies.push(reply));
    bench.end();
    expect(replies).to.deep.equal([OK]);
    bench.end('full');
    expect(replies.map(textOf)).to.deep.equal(['OK', 'ERR no dump: full']);
  });

  it('lets BGSAVE change LASTSAVE even within a second, refuses a second one, and cancels it', () => {
    const bench = new Bench('');
    const { saver } = bench;
    expect([saver.saveInBackground(), saver.saveInBackground()].map(textOf)).to.deep.equal([
      'Background saving started',
      'ERR Background save already in progress',
    ]);
    expect([bench.info['rdb_bgsave_in_progress'], bench.pass(0.9), bench.pass(0.1)]).to.deep.equal([1, 0, 1]);
    bench.end();
    expect(saver.lastSave).to.equal(1);
    saver.saveInBackground();
    expect([saver.cancel(), saver.cancel()].map(textOf).join()).to.match(/cancelled,ERR .* not in progress/);
    expect(bench.pass(5)).to.equal(1);
  });

  it('keeps append-only files fresh without save lines, and then writes no other', () => {
    const bench = new Bench('', { isAppendOnly: true });
    bench.changes = 1;
    bench.pass(60);
    expect(bench.writes.map(({ targets }) => targets)).to.deep.equal([{ dump: false, appendOnly: true }]);
    bench.end();
    expect(bench.info).to.include({ aof_rewrites: 1, rdb_saves: 0, rdb_changes_since_last_save: 1 });
  });

  it('writes append-only files that are turned on during a load only when that is over', () => {
    const bench = new Bench('');
    bench.isFilling = true;
    bench.saver.setAppendOnly(true);
    expect([bench.pass(10), bench.info.aof_rewrite_scheduled]).to.deep.equal([0, 1]);
    bench.isFilling = false;
    expect([bench.pass(1), bench.info.aof_rewrite_scheduled]).to.deep.equal([1, 0]);
    bench.end();
    bench.saver.setAppendOnly(true);
    expect(bench.pass(10)).to.equal(1);
  });

  it('brings only the append-only files up to date at SHUTDOWN NOSAVE, and stops whatever comes of that', () => {
    const bench = new Bench('60 1', { isAppendOnly: true });
    const outcomes: boolean[] = [];
    bench.changes = 1;
    bench.saver.saveInBackground();
    bench.saver.beforeShutdown('nosave', (isDone) => outcomes.push(isDone));
    expect([outcomes, bench.saver.needsLast]).to.deep.equal([[true], true]);
    bench.saver.stop();
    bench.saver.saveAtStop(() => undefined);
    expect(bench.writes.map(({ targets }) => targets)).to.deep.equal([{ dump: false, appendOnly: true }]);
  });

  it('follows a signal that stands for SHUTDOWN SAVE or NOSAVE, whatever the save points are', () => {
    const [without, scheduled] = [new Bench(''), new Bench('60 1')];
    scheduled.changes = 1;
    without.saver.stop('save');
    scheduled.saver.stop('nosave');
    expect([without.saver.needsLast, scheduled.saver.needsLast]).to.deep.equal([true, false]);
    expect(without.saver.lastTargets).to.deep.equal({ dump: true, appendOnly: false });
  });

  it('writes a last dump at one of several machines although it has counted no change, also after SHUTDOWN SAVE', () => {
    expect(new Bench('60 1', { machines: 3 }).saver.needsLast).to.equal(true);
    const bench = new Bench('', { machines: 3 });
    expect(bench.saver.needsLast).to.equal(false);
    bench.saver.beforeShutdown('save', () => undefined);
    bench.end();
    bench.saver.stop();
    expect([bench.saver.needsLast, bench.saver.lastTargets.dump]).to.deep.equal([true, true]);
  });

  it('holds writes back for the last dump, repeats that for those under way, and goes on after a failure', () => {
    const bench = new Bench('60 1');
    const outcomes: boolean[] = [];
    bench.changes = 1;
    bench.saver.beforeShutdown(undefined, (isDone) => outcomes.push(isDone));
    bench.changes = 2;
    bench.end();
    expect([bench.isPaused, bench.writes.length, outcomes]).to.deep.equal([true, 2, []]);
    bench.end('full');
    expect([bench.isPaused, outcomes, bench.saver.needsLast]).to.deep.equal([false, [false], true]);
    bench.saver.beforeShutdown('nosave', (isDone) => outcomes.push(isDone));
    expect([outcomes, bench.saver.needsLast]).to.deep.equal([[false, true], false]);
  });
});
