/** How much a slave keeps of replies that have taken something away, in all of its partitions together. */
import { expect } from 'chai';

import { invariant } from '../../../../src/common/invariant.ts';
import { Failure, type Reply } from '../../../../src/common/reply.ts';
import { stamp } from '../../../../src/common/time.ts';
import type { WriterId } from '../../../../src/slave/log/dedup-lines.ts';
import { DedupTable, costToKeep, type Once, onceOfClient } from '../../../../src/slave/log/dedup-table.ts';
import { ReplyCacheAdmission } from '../../../../src/slave/serving/writes/reply-cache-admission.ts';
import {
  cluster,
  configuration,
  K1,
  type SlaveBench,
  WALL_AT_START,
} from '../../../support/fakes/slave-bench.ts';

const GATEWAY = { writer: 'gateway1' as WriterId, start: 1, after: 0 }; // Eight characters.
const VALUE = Buffer.alloc(60_000);
const REMOVAL = [{ kind: 'delete', key: K1 }] as const;

/** A partition that keeps as much for a gateway as it may. */
function fullDedupEntries(): DedupTable {
  const dedupTable = new DedupTable();
  const once = (number: number): Once => ({ ...GATEWAY, number });
  for (
    let number = 1;
    dedupTable.canKeep(once(number), costToKeep(once(number), VALUE.length));
    number += 1
  ) {
    expect(dedupTable.kept.replyCaches, 'each answer is kept').to.be.at.least((number - 1) * VALUE.length);
    dedupTable.note(once(number), VALUE, stamp(WALL_AT_START), true);
  }
  dedupTable.takeUnlogged();
  return dedupTable;
}

describe('a long reply that has taken something away', () => {
  const LARGEST = Buffer.alloc(16 << 20);
  const values = (count: number): Reply => Array<Buffer>(count).fill(LARGEST);

  /** What becomes of these, one after the other in one step. */
  function verdictsOn(replies: readonly Reply[]): readonly unknown[] {
    const [bench] = cluster(configuration(3, 'a'), {}, 'a') as [SlaveBench];
    const kept = new ReplyCacheAdmission(bench.state);
    const request = bench.request(`GETDEL ${K1}`, { once: { ...GATEWAY, number: 1 } });
    return replies
      .map((reply) => kept.admit(new DedupTable(), request, reply, REMOVAL))
      .map((verdict) => (verdict instanceof Failure ? verdict.text.split(' ')[0] : verdict));
  }

  it('is kept up to 256 MiB, and its write is refused for good beyond that', () => {
    expect(verdictsOn([values(17), values(33), values(16)])).to.deep.equal(['LIMIT', 'LIMIT', true]);
  });

  it('waits for room, but no short one waits for it', () => {
    expect(verdictsOn([values(16), values(3), LARGEST, VALUE])).to.deep.equal([true, 'TRYAGAIN', true, true]);
  });
});

describe('replies that are kept in several partitions', () => {
  it('have 48 MiB together: then gateways wait, and clients that number their writes do not', () => {
    const [bench] = cluster(configuration(3, 'a'), {}, 'a') as [SlaveBench];
    const { replicas } = bench.state;
    const own = replicas.find((replica) => replica?.role.kind === 'owner');
    invariant(own?.role.kind === 'owner', 'it owns a partition');
    const { role } = own;
    const refusalTo = (more: Parameters<SlaveBench['request']>[1]): string | undefined => {
      const request = bench.request(`GETDEL ${K1}`, more);
      const verdict = new ReplyCacheAdmission(bench.state).admit(role.dedupTable, request, VALUE, REMOVAL);
      return verdict instanceof Failure ? verdict.text : undefined;
    };
    const once = { ...GATEWAY, number: 1 };
    for (let others = 1; others <= 3; others += 1) {
      expect(refusalTo({ once }), `with ${others - 1} others`).to.equal(undefined);
      replicas.push({ ...own, role: { ...role, dedupTable: fullDedupEntries() } });
    }
    expect(refusalTo({ once })).to.match(/^TRYAGAIN/);
    const mine = { once: onceOfClient({ writer: 'client-1', number: 1 }), until: stamp(0) };
    expect(refusalTo({ own: mine })).to.equal(undefined);
    bench.wait(130_000);
    bench.run(`GET ${K1}`);
    expect(refusalTo({ once }), 'nobody asks for the others any more').to.equal(undefined);
  });
});
