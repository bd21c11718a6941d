/** Writes without one of their rules: when they count as done, how copies stay alike, what a client is told of them. */
import type { Bug } from '../bug.ts';
import { RESENDING } from '../worlds.ts';

const COPY = 'src/slave/replication/follower.ts';
const HISTORY = 'src/slave/replication/history.ts';
const OWNER = 'src/slave/replication/owner.ts';
const LANE = 'src/gateway/lane.ts';

export const writes: readonly Bug[] = [
  {
    name: 'answered-with-the-first-entry',
    rule: 'W1',
    leavesOut:
      'A turn fills several entries, and all of its writes are answered when the first one is committed.',
    test: 'test/slave/serving/requests/requests.test.ts',
    edits: [
      {
        file: 'src/slave/serving/writes/write-batch.ts',
        find: 'drafted + (isNeeded ? 1 : 0)',
        replace: '(drafted > 0 ? 1 : isNeeded ? 1 : 0)',
      },
    ],
  },
  {
    name: 'answered-before-copies',
    rule: 'successor',
    leavesOut: 'The owner waits for its own disk only: what it said OK to dies with it.',
    edits: [
      {
        file: OWNER,
        find: '  for (const { acked } of host.protocol.sinksOf(replica, host)) if (acked < least) least = acked;\n',
        replace: '',
      },
    ],
  },
  {
    name: 'answered-before-own-disk',
    rule: 'successor',
    leavesOut:
      'The owner waits for its copies only: they crash, it restarts without the write, and leads alone.',
    edits: [
      { file: OWNER, find: '  let least = replica.durable;', replace: '  let least = replica.log.end.seq;' },
    ],
  },
  {
    name: 'copy-acks-before-its-disk',
    rule: 'successor',
    leavesOut: 'A copy acknowledges what it has in memory.',
    edits: [
      {
        file: COPY,
        find: '  if (taken.length === 0) return;\n  whenDurable(host, () => {\n',
        replace:
          '  if (taken.length === 0) return;\n  const atOnce = (then: () => void): void => then();\n  atOnce(() => {\n',
      },
    ],
  },
  {
    name: 'append-of-any-epoch',
    rule: 'N2',
    leavesOut: 'A copy takes appends of whatever epoch, and acknowledges them: an old owner goes on writing.',
    edits: [
      {
        file: COPY,
        find: "  if (replica.role.kind !== 'learner') return isOfSource(replica, from, item, host);\n",
        replace: "  if (replica.role.kind !== 'learner') return true;\n",
      },
      { file: COPY, find: '  if (!isInSync(replica)) return false;\n', replace: '' },
      {
        file: COPY,
        find: '  if (replica.fence !== epoch || isFenced(replica) || !isInSync(replica)) return;\n',
        replace: '',
      },
    ],
  },
  {
    name: 'ack-of-any-epoch',
    rule: 'N2',
    leavesOut: 'An acknowledgement counts whatever its epoch: what was cut off since counts as held.',
    edits: [
      {
        file: OWNER,
        find: '  if (item.epoch !== replica.configuration.epoch || !isSending(replica)) return;\n  const progress = replica.peers.get(from);',
        replace: '  if (!isSending(replica)) return;\n  const progress = replica.peers.get(from);',
      },
      {
        file: COPY,
        find: '  if (replica.fence !== epoch || isFenced(replica) || !isInSync(replica)) return;\n',
        replace: '',
      },
    ],
  },
  {
    name: 'catch-up-answered-twice',
    rule: 'W3',
    leavesOut:
      'A catch-up that comes late or twice is heeded again: it cuts off what was acknowledged since.',
    edits: [
      {
        file: COPY,
        find: "role.kind !== 'follower' || role.catchUpRound !== item.round || !isOfSource(",
        replace: "role.kind !== 'follower' || !isOfSource(",
      },
    ],
  },
  {
    name: 'tail-not-cut',
    rule: 'F6',
    leavesOut: 'A copy that returns keeps the tail that never became history.',
    guardedBy:
      'F4: the best log of all members is history, so no member has a tail beyond it; and who is left out is wiped.',
    test: 'test/slave/replication/follower.test.ts',
    edits: [{ file: COPY, find: '  cutAfter(replica, item.end.seq, host);\n', replace: '' }],
  },
  {
    name: 'applied-on-arrival',
    rule: 'F6',
    leavesOut:
      'A copy applies entries when they arrive: what never becomes history is in its table, and is read there.',
    edits: [
      {
        file: COPY,
        find: '    advance(replica, Math.min(item.committed, replica.durable), host);\n  }',
        replace: '    advance(replica, item.entry.seq, host);\n  }',
      },
    ],
  },
  {
    name: 'applied-ahead-of-own-disk',
    rule: 'F6',
    leavesOut:
      'A copy applies what is committed before its own log is durable: its table gets ahead of its log.',
    edits: [
      {
        file: COPY,
        find: '    advance(replica, Math.min(item.committed, replica.durable), host);\n  }',
        replace: '    advance(replica, item.committed, host);\n  }',
      },
      {
        file: COPY,
        find: '  if (isForUs(replica, from, item, host) && isInSync(replica))\n    advance(replica, Math.min(item.committed, replica.durable), host);',
        replace:
          '  if (isForUs(replica, from, item, host) && isInSync(replica)) advance(replica, item.committed, host);',
      },
    ],
  },
  {
    name: 'nothing-to-do-answered-at-once',
    rule: 'W1',
    leavesOut: 'A command that changes nothing is answered at once, though what it saw is only prepared.',
    worlds: RESENDING,
    test: 'test/slave/serving/requests/requests.test.ts',
    edits: [
      {
        file: 'src/slave/serving/requests/requests.ts',
        find: '  const waiting = waitingOf(request, batch.seqOf(pendingEntry), reply, isLogged);\n',
        replace:
          '  if (!isLogged) {\n    state.host.out.answer(request.ticket, reply);\n    return undefined;\n  }\n  const waiting = waitingOf(request, batch.seqOf(pendingEntry), reply, isLogged);\n',
      },
    ],
  },
  {
    name: 'lateness-called-definite',
    rule: 'W2',
    leavesOut: 'A write whose time is over is refused for certain, though it is in the log.',
    worlds: { ...RESENDING, kinds: ['slow-link', 'slow-disk', 'cut'] },
    edits: [
      {
        file: HISTORY,
        find: 'host.out.answer(first.ticket, first.isLogged ? unconfirmed(replica, first.seq, slow) : CLUSTERDOWN);',
        replace: 'host.out.answer(first.ticket, CLUSTERDOWN);',
      },
    ],
  },
  {
    name: 'cut-called-definite',
    rule: 'W2',
    leavesOut: 'A write that is cut off here is refused for certain, though others may hold it.',
    worlds: RESENDING,
    edits: [
      {
        file: HISTORY,
        find: 'host.out.answer(first.ticket, first.isLogged ? CHANGED_HANDS : TRYAGAIN);',
        replace: 'host.out.answer(first.ticket, TRYAGAIN);',
      },
      {
        file: 'src/slave/replication/hard-state.ts',
        find: 'host.out.answer(first.ticket, first.isLogged ? CHANGED_HANDS : TRYAGAIN);',
        replace: 'host.out.answer(first.ticket, TRYAGAIN);',
      },
    ],
  },
  {
    name: 'streams-on-over-a-new-link',
    rule: 'W3',
    leavesOut:
      'Behind a broken link the owner goes on where it was: what was lost with the old one is never asked for.',
    test: 'test/slave/replication/owner.test.ts',
    edits: [
      {
        file: OWNER,
        find: '  if (catchingUp !== undefined || isSink(replica, progress, host)) probe(replica, progress, host);',
        replace: `  if (progress.state === 'probing') probe(replica, progress, host);`,
      },
      {
        file: OWNER,
        find: "  if (progress.state === 'streaming' && seekingOf(",
        replace: "  if (progress.state === 'probing' && seekingOf(",
      },
      {
        file: OWNER,
        find: '  (progress.acked < replica.log.end.seq && isSink(replica, progress, host));',
        replace: '  false;',
      },
    ],
  },
  {
    name: 'gateway-repeats-early-reads',
    rule: 'W2',
    leavesOut:
      'The gateway sends a read again although a write of the same client came behind it: the read shows that write.',
    guardedBy: 'E12 and Y14: such a write waits for the read.',
    test: 'test/gateway/gateway-law.test.ts',
    worlds: RESENDING,
    edits: [
      {
        file: LANE,
        find: '  const unrepeatable = unrepeatableOf(broken, left, link);\n',
        replace: '  const unrepeatable = unrepeatableOf(broken, 0, link);\n',
      },
    ],
  },
  {
    name: 'gateway-forgets-the-order',
    rule: 'W2',
    leavesOut: 'What was refused goes behind what came later: commands of one client change places.',
    edits: [
      {
        file: LANE,
        find: '  queue(state, lane.returned, forward);\n',
        replace: '  lane.waiting.push(forward);\n',
      },
    ],
  },
  {
    name: 'held-write-overtaken',
    rule: 'W2',
    leavesOut:
      "A read goes to the gateway's machine while an earlier write of its client waits for its group.",
    test: 'test/gateway/commands/held-writes.test.ts',
    edits: [
      { file: 'src/gateway/commands/held-writes.ts', find: 'if (!isBehind) return', replace: 'return' },
    ],
  },
  {
    name: 'link-goes-on-behind-a-refusal',
    rule: 'W2',
    leavesOut:
      "A slave answers what a gateway's link brings behind a refused command: it overtakes the refused one.",
    test: 'test/slave/serving/commands/data-commands.test.ts',
    edits: [
      {
        file: 'src/slave/serving/commands/data-commands.ts',
        find: '    const isRefused = client.order?.isRefused(partition) ?? false;\n',
        replace: '    const isRefused = false;\n',
      },
    ],
  },
  {
    name: 'repeated-read-sees-what-came-later',
    rule: 'P4',
    leavesOut:
      'A read whose leases ran out is evaluated again, though a later write of its own connection is done by now.',
    test: 'test/slave/serving/commands/data-commands.test.ts',
    edits: [
      {
        file: 'src/slave/serving/commands/data-commands.ts',
        find: ' && line.last === ticket',
        replace: '',
      },
    ],
  },
  {
    name: 'write-by-the-committed-map',
    rule: 'W10',
    leavesOut: 'A write does not see a swap of databases that is not committed yet.',
    test: 'test/redis/keyspace/database-map.test.ts',
    edits: [
      {
        file: 'src/slave/serving/reads/read-view.ts',
        find: 'this.#isCommitted ? undefined : prepared.get(DATABASE_MAP_KEY);',
        replace: '!prepared.isEmpty ? undefined : prepared.get(DATABASE_MAP_KEY);',
      },
    ],
  },
];
