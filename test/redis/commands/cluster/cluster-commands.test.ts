/** CLUSTER, over a small view: four partitions, three slaves, one partition never founded. */
import { expect } from 'chai';

import { waitaof as waitForDisks } from '../../../../src/redis/commands/cluster/waiting.ts';
import { checkCommand } from '../../../../src/redis/commands/check.ts';
import {
  type Answerer,
  clusterCommand,
  viewCommand,
} from '../../../../src/redis/commands/cluster/cluster-commands.ts';
import {
  nodeIdOfGateway,
  nodeIdOfReads,
  nodeIdOfSlave,
} from '../../../../src/redis/commands/cluster/node-id.ts';
import { epoch, slaveId, storeId } from '../../../../src/common/ids.ts';
import { invariant } from '../../../../src/common/invariant.ts';
import { Failure, type Reply } from '../../../../src/common/reply.ts';
import type { Replication } from '../../../../src/common/replication.ts';
import type {
  ClusterSettings,
  Configuration,
  SlaveRecord,
  Stage,
  View,
} from '../../../../src/common/view.ts';
import { encodeReply } from '../../../../src/redis/resp/writer.ts';
import { bulkText } from '../fake-session.ts';

const storeOf = (number: number) => storeId(String(number).repeat(32));

const slave = (number: number, stage: Stage = 'alive'): SlaveRecord => ({
  id: slaveId(`s${number}`),
  store: storeOf(number),
  boot: { count: 1, nonce: 'x' },
  stage,
  host: '10.0.0.1',
  port: 7000 + number,
  peerPort: 17000 + number,
  pid: number,
  readPort: 8000 + number,
});

/** Of a version that had no port for reads. */
const earlier = (number: number): SlaveRecord => ({ ...slave(number), readPort: undefined });

const configuration = (number: number, ...members: readonly number[]): Configuration => ({
  epoch: epoch(number),
  members: members.map((member) => ({ slave: slaveId(`s${member}`), store: storeOf(member) })),
  ownerNonce: 'x',
});

const settings: ClusterSettings = {
  partitions: 4,
  replicas: 2,
  minCopies: 1,
  tokens: 1,
  replication: 'successor',
  heartbeatMs: 200,
  failureTimeoutMs: 600,
  leaseMs: 500,
  databases: 16,
  scriptErrors: 'undo',
  requestTimeoutMs: 3000,
};

function viewOf(slaves: readonly SlaveRecord[], configurations: readonly Configuration[]): View {
  const byId = new Map(slaves.map((record) => [record.id, record]));
  return { clusterId: 'c', epoch: epoch(9), settings, slaves: byId, configurations };
}

const usual = viewOf(
  [slave(1), slave(2), slave(3)],
  [configuration(3, 1, 2), configuration(4, 1, 2), configuration(5, 1, 3), configuration(6, 2, 1)],
);
const asSlave: Answerer = { kind: 'slave', id: slaveId('s1') };
const asReader: Answerer = { ...asSlave, isForReads: true };
const asGateway: Answerer = { kind: 'gateway', host: '10.0.0.9', port: 7000 };
const [ID1, ID2, ID3] = ['s1', 's2', 's3'].map((id) => nodeIdOfSlave(slaveId(id))) as [
  string,
  string,
  string,
];

const [READ1, READ2, READ3] = ['s1', 's2', 's3'].map((id) => nodeIdOfReads(slaveId(id))) as [
  string,
  string,
  string,
];

function ask(line: string, view: View = usual, answerer: Answerer = asSlave): Reply {
  const args = `CLUSTER ${line}`.split(' ').map((arg) => Buffer.from(arg));
  return clusterCommand(args, { view, answerer, countKeysInSlot: (slot) => slot + 1 });
}

const plain = (reply: Reply): unknown => {
  if (reply instanceof Buffer) return reply.toString();
  return Array.isArray(reply) ? reply.map(plain) : reply;
};

const infoOf = (view: View, answerer: Answerer = asSlave): ReadonlyMap<string, string> =>
  new Map(
    bulkText(ask('INFO', view, answerer))
      .trim()
      .split('\r\n')
      .map((line) => line.split(':') as [string, string]),
  );

const node = (port: number, id: string): readonly unknown[] => ['10.0.0.1', port, id, []];

describe('CLUSTER SLOTS', () => {
  it('merges neighbours with equal members: the owner, then where copies and owner are read', () => {
    expect(plain(ask('SLOTS'))).to.deep.equal([
      [0, 8191, node(7001, ID1), node(8002, READ2), node(8001, READ1)],
      [8192, 12287, node(7001, ID1), node(8003, READ3), node(8001, READ1)],
      [12288, 16383, node(7002, ID2), node(8001, READ1), node(8002, READ2)],
    ]);
    expect(ask('SLOTS', usual, asGateway)).to.deep.equal(ask('SLOTS'));
    expect(ask('SLOTS', usual, asReader)).to.deep.equal(ask('SLOTS'));
  });

  it('names no address both as an owner and as a copy', () => {
    const ranges = plain(ask('SLOTS')) as readonly (readonly unknown[])[];
    const portsOf = (nodes: readonly unknown[]): readonly unknown[] =>
      nodes.map((each) => (each as readonly unknown[])[1]);
    const owners = new Set(ranges.flatMap((range) => portsOf(range.slice(2, 3))));
    const readers = ranges.flatMap((range) => portsOf(range.slice(3)));
    expect(readers.filter((port) => owners.has(port))).to.deep.equal([]);
  });

  it('names as many nodes for each range, the owner where a copy is missing', () => {
    const view = viewOf(
      [slave(1), slave(2)],
      [configuration(1, 1, 2), configuration(2, 1), configuration(0), configuration(0)],
    );
    expect(plain(ask('SLOTS', view))).to.deep.equal([
      [0, 4095, node(7001, ID1), node(8002, READ2), node(8001, READ1)],
      [4096, 8191, node(7001, ID1), node(8001, READ1), node(8001, READ1)],
    ]);
  });

  it('names no replica for a record of an earlier version, which has no read port', () => {
    const view = viewOf(
      [earlier(1), earlier(2)],
      [0, 1, 2, 3].map(() => configuration(1, 1, 2)),
    );
    expect(plain(ask('SLOTS', view))).to.deep.equal([[0, 16383, node(7001, ID1)]]);
  });

  it("names the node port in place of a gateway's, and behind NAT only the announced port", () => {
    const configurations = [0, 1, 2, 3].map(() => configuration(1, 1));
    const slotsWith = (ports: Partial<SlaveRecord>): unknown =>
      plain(ask('SLOTS', viewOf([{ ...slave(1), ...ports }], configurations)));
    expect(slotsWith({ nodePort: 9 })).to.deep.equal([[0, 16383, node(9, ID1), node(8001, READ1)]]);
    expect(slotsWith({ nodePort: 9, announcedPort: 30_001 })).to.deep.equal([[0, 16383, node(30_001, ID1)]]);
  });

  it('does not send readers to the dead', () => {
    const configurations = [0, 1, 2, 3].map(() => configuration(1, 1, 2));
    const slotsWith = (...slaves: readonly SlaveRecord[]): unknown =>
      plain(ask('SLOTS', viewOf(slaves, configurations)));
    expect(slotsWith(slave(1), slave(2, 'dead'))).to.deep.equal([
      [0, 16383, node(7001, ID1), node(8001, READ1)],
    ]);
    expect(slotsWith(slave(1, 'dead'), slave(2))).to.deep.equal([
      [0, 16383, node(7001, ID1), node(8002, READ2)],
    ]);
  });

  it('leaves out what was never founded, and does not merge across it', () => {
    const view = viewOf(
      [slave(1)],
      [configuration(1, 1), configuration(0), configuration(2, 1), configuration(3, 1)],
    );
    expect(plain(ask('SLOTS', view))).to.deep.equal([
      [0, 4095, node(7001, ID1), node(8001, READ1)],
      [8192, 16383, node(7001, ID1), node(8001, READ1)],
    ]);
    expect(ask('SLOTS', viewOf([], []))).to.deep.equal([]);
  });
});

describe('CLUSTER SHARDS', () => {
  it('tells the same, with what each slave is to the range', () => {
    const text = encodeReply(
      ask(
        'SHARDS',
        viewOf(
          [slave(1), slave(2, 'dead')],
          [0, 1, 2, 3].map((n) => configuration(n + 1, 1 + (n % 2), 2 - (n % 2))),
        ),
      ),
      2,
    )
      .toString()
      .replaceAll('\r\n', ' ');
    expect(text).to.match(/^\*2 \*4 \$5 slots \*4 :0 :4095 :8192 :12287 \$5 nodes \*3 /);
    expect(text).to.include(
      `$2 id $40 ${ID1} $4 port :7001 $2 ip $8 10.0.0.1 $8 endpoint $8 10.0.0.1 $4 role $6 master`,
    );
    expect(text).to.include(`$2 id $40 ${READ2} $4 port :8002 `);
    expect(text).to.include('$4 role $7 replica $18 replication-offset :0 $6 health $4 fail');
  });

  it('has one shard for each owner, whose replicas hold all of its slots', () => {
    const healing = viewOf(
      [slave(1), slave(2), slave(3)],
      [configuration(3, 1, 2, 3), configuration(4, 2, 1), configuration(5, 1, 3), configuration(6, 1, 3, 2)],
    );
    const text = encodeReply(ask('SHARDS', healing), 2).toString().replaceAll('\r\n', ' ');
    const shards = text.split('$5 slots ').slice(1);
    expect(shards.map((shard) => shard.match(/(?<=:)[1-9]\d*/g)?.join(' '))).to.deep.equal([
      '4095 8192 12287 12288 16383 7001 8003 8001',
      '4096 8191 7002 8001 8002',
    ]);
  });
});

describe('CLUSTER NODES', () => {
  it('has a master line for each slave, with what it owns, and a replica line for its port for reads', () => {
    const lines = [
      `${ID1} 10.0.0.1:7001@17001 myself,master - 0 0 5 connected 0-12287`,
      `${READ1} 10.0.0.1:8001@17001 slave ${ID1} 0 0 5 connected`,
      `${ID2} 10.0.0.1:7002@17002 master - 0 0 6 connected 12288-16383`,
      `${READ2} 10.0.0.1:8002@17002 slave ${ID2} 0 0 6 connected`,
      `${ID3} 10.0.0.1:7003@17003 master - 0 0 0 connected`,
      `${READ3} 10.0.0.1:8003@17003 slave ${ID3} 0 0 0 connected`,
    ];
    expect(bulkText(ask('NODES')).trimEnd().split('\n')).to.deep.equal(lines);
    const atReads = bulkText(ask('NODES', usual, asReader)).split('\n');
    expect(atReads.slice(0, 2)).to.deep.equal([
      lines[0]?.replace('myself,', ''),
      lines[1]?.replace('slave', 'myself,slave'),
    ]);
  });

  it('has one line for a slave of an earlier version', () => {
    const text = bulkText(ask('NODES', viewOf([earlier(1)], [])));
    expect(text).to.equal(`${ID1} 10.0.0.1:7001@17001 myself,master - 0 0 0 connected\n`);
  });

  it('has no gateway, which poses as the read port of a slave that lives', () => {
    expect(ask('NODES', usual, asGateway)).to.deep.equal(ask('NODES', usual, asReader));
    const text = bulkText(ask('NODES', viewOf([slave(1, 'dead'), slave(2)], []), asGateway));
    expect(text.match(/\S+ myself\S+/g)).to.deep.equal(['10.0.0.1:8002@17002 myself,slave']);
  });

  it('has a gateway pose as no master behind NAT either', () => {
    const view = viewOf([{ ...slave(1), announcedPort: 30_001 }], []);
    const flagsAt = (answerer: Answerer): unknown =>
      bulkText(ask('NODES', view, answerer)).match(/:\d+@\S+ \S+/g);
    for (const answerer of [asGateway, asReader])
      expect(flagsAt(answerer)).to.deep.equal([':30001@17001 master', ':8001@17001 myself,slave']);
    expect(flagsAt(asSlave)).to.deep.equal([':30001@17001 myself,master']);
  });

  it('says who is late and who is dead', () => {
    const lines = bulkText(ask('NODES', viewOf([slave(1), slave(2, 'suspect'), slave(3, 'dead')], []))).split(
      '\n',
    );
    expect(lines[2]).to.include(' master,fail? - 0 0 0 connected');
    expect(lines[3]).to.include(` slave,fail? ${ID2} 0 0 0 connected`);
    expect(lines[4]).to.include(' master,fail - 0 0 0 disconnected');
  });
});

describe('CLUSTER INFO', () => {
  it('is ok when every partition has an owner that is not dead', () => {
    const facts = infoOf(usual);
    expect(facts.get('cluster_state')).to.equal('ok');
    expect(facts.get('cluster_slots_ok')).to.equal('16384');
    expect([facts.get('cluster_known_nodes'), facts.get('cluster_size')]).to.deep.equal(['6', '2']);
    expect([facts.get('cluster_current_epoch'), facts.get('cluster_my_epoch')]).to.deep.equal(['9', '5']);
    expect(infoOf(usual, asGateway).get('cluster_known_nodes')).to.equal('6');
  });

  it('is still ok when owners are late, and fails when one is dead, gone, or another store', () => {
    const withS2 = (...records: readonly SlaveRecord[]): ReadonlyMap<string, string> =>
      infoOf(viewOf([slave(1), ...records], usual.configurations));
    const suspect = withS2(slave(2, 'suspect'));
    expect([suspect.get('cluster_state'), suspect.get('cluster_slots_pfail')]).to.deep.equal(['ok', '4096']);
    for (const facts of [withS2(slave(2, 'dead')), withS2(), withS2({ ...slave(2), store: storeOf(8) })]) {
      expect([facts.get('cluster_state'), facts.get('cluster_slots_fail')]).to.deep.equal(['fail', '4096']);
    }
  });

  it('fails while a partition was never founded', () => {
    const facts = infoOf(viewOf([slave(1)], [configuration(1, 1)]));
    expect([facts.get('cluster_state'), facts.get('cluster_slots_assigned')]).to.deep.equal(['fail', '4096']);
  });
});

describe('CLUSTER KEYSLOT, MYID, COUNTKEYSINSLOT, HELP', () => {
  it('answer as Redis does', () => {
    const text = (line: string, answerer?: Answerer): string =>
      encodeReply(ask(line, usual, answerer), 2)
        .toString()
        .trim();
    expect(text('KEYSLOT abc')).to.equal(':7638');
    expect(text('MYID')).to.equal(`$40\r\n${ID1}`);
    expect(text('MYID', asReader)).to.equal(`$40\r\n${READ1}`);
    expect(text('MYID', asGateway)).to.equal(`$40\r\n${READ1}`);
    expect(plain(ask('MYID', viewOf([], []), asGateway))).to.equal(nodeIdOfGateway('10.0.0.9', 7000));
    expect(text('COUNTKEYSINSLOT 16383')).to.equal(':16384');
    expect(text('COUNTKEYSINSLOT 16384')).to.equal('-ERR Invalid slot');
    expect(text('COUNTKEYSINSLOT -1')).to.equal('-ERR Invalid slot');
    expect(text('COUNTKEYSINSLOT x')).to.equal('-ERR value is not an integer or out of range');
    expect(text('HELP')).to.match(/^\*\d+\r\n\+CLUSTER <subcommand>/);
  });
});

describe('node ids', () => {
  it('are 40 hex digits, and stay what they are', () => {
    expect(nodeIdOfSlave(slaveId('s1'))).to.equal('2a363b91d5083559806482c06b012a14ecbe30cc');
    const many = Array.from({ length: 2_000 }, (_, number) => nodeIdOfSlave(slaveId(`s${number}`)));
    expect(new Set(many).size).to.equal(many.length);
    expect(many.every((id) => /^[0-9a-f]{40}$/.test(id))).to.equal(true);
    expect(new Set(many.map((id) => id.slice(0, 8))).size).to.be.above(1_995);
  });
});

describe('CLUSTER REPLICAS', () => {
  it('names the port for reads of a slave, which is in the same shard', () => {
    const id = nodeIdOfSlave(slaveId('s1'));
    const slaves = new Map([...usual.slaves].map(([name, record]) => [name, { ...record, readPort: 9 }]));
    const view = { ...usual, slaves };
    expect(`${plain(ask(`REPLICAS ${id}`, view))}`).to.match(new RegExp(`^${READ1} \\S+ slave ${id} `));
    expect(ask(`SLAVES ${READ1}`, view)).to.deep.equal(new Failure('ERR The specified node is not a master'));
    expect(ask('REPLICAS x')).to.deep.equal(new Failure('ERR Unknown node x'));
    expect(ask('MYSHARDID', view, { ...asSlave, isForReads: true })).to.deep.equal(ask('MYSHARDID'));
  });
});

describe('WAIT', () => {
  const wait = (replication: Replication, ...copies: readonly number[]): Reply => {
    const configurations = copies.map((count, index) =>
      configuration(index + 1, ...Array.from({ length: count + 1 }, (_, place) => place + 1)),
    );
    const view = viewOf([], [...configurations, configuration(0)]);
    const args = ['WAIT', '5', '0'].map((arg) => Buffer.from(arg));
    const checked = checkCommand(args);
    invariant(!(checked instanceof Failure), 'WAIT is a command');
    return viewCommand(checked.spec, args, {
      view: { ...view, settings: { ...settings, replication } },
      answerer: asSlave,
      countKeysInSlot: () => 0,
    });
  };

  it('counts the copies that have each acknowledged write, in the partition with the fewest', () => {
    for (const replication of ['successor', 'chain', 'two-phase'] as const)
      expect([
        wait(replication, 2, 1),
        wait(replication, 2),
        wait(replication, 0),
        wait(replication),
      ]).to.deep.equal([1, 2, 0, 0]);
  });

  it('counts them as flushed only if all slaves flush', () => {
    const waitaof = (durability: 'fsync' | 'os', local: string): Reply => {
      const slaves = new Map([...usual.slaves].map(([id, record]) => [id, { ...record, durability }]));
      const args = ['WAITAOF', local, '1', '0'].map((arg) => Buffer.from(arg));
      return waitForDisks(args, { ...usual, slaves });
    };
    expect([waitaof('fsync', '1'), waitaof('os', '0')]).to.deep.equal([
      [1, 1],
      [0, 0],
    ]);
    expect(waitaof('os', '1')).to.be.instanceOf(Failure);
  });

  it('counts no copy that may lack the write where a majority is enough', () => {
    expect([0, 1, 2, 3, 4, 5, 6].map((copies) => wait('raft', copies))).to.deep.equal([0, 1, 1, 2, 2, 3, 3]);
  });
});

describe("a step of a Redis Cluster's set-up", () => {
  const second: Answerer = { kind: 'slave', id: slaveId('s2') };
  const unfounded = viewOf([slave(1)], []);
  const local = viewOf([{ ...slave(1), host: 'localhost' }], []);
  const steps: readonly (readonly [line: string, reply: RegExp, answerer?: Answerer, view?: View])[] = [
    ['ADDSLOTSRANGE 0 8191 8192 12287', /^\+OK/],
    ['ADDSLOTSRANGE 0 16383', /^-ERR Slot 12288 is already busy: .*leave this step out/],
    ['ADDSLOTSRANGE 0 16383', /^-CLUSTERDOWN Slot 0 has no owner yet/, asSlave, unfounded],
    ['ADDSLOTSRANGE 0 5 5 9', /^-ERR Slot 5 specified multiple times/],
    ['ADDSLOTSRANGE 9 5', /^-ERR start slot number 9 is greater than end slot number 5/],
    ['ADDSLOTSRANGE 0 1 2', /^-ERR wrong number of arguments/],
    ['ADDSLOTS 0 12287', /^\+OK/],
    ['ADDSLOTS 0', /^-ERR Slot 0 is already busy/, asReader],
    ['ADDSLOTS 0', /^-ERR Slot 0 is already busy/, asGateway],
    ['ADDSLOTS 16384', /^-ERR Invalid or out of range slot/],
    ['ADDSLOTS x', /^-ERR Invalid or out of range slot/],
    ['MEET 10.0.0.1 7002 17002', /^\+OK/],
    ['MEET 10.0.0.9 7000', /^\+OK/, asGateway],
    ['MEET 10.0.0.1 7001', /^\+OK/, asSlave, viewOf([{ ...slave(1), nodePort: 9 }], [])],
    ['MEET 127.0.0.1 7001', /^\+OK/, asSlave, local],
    ['MEET 10.0.0.1 7004', /^-ERR 10.0.0.1:7004 is not in CLUSTER NODES.*--servers/],
    ['MEET 10.0.0.2 7001', /^-ERR 10.0.0.2:7001 is not in CLUSTER NODES/],
    ['MEET 10.0.0.1 x', /^-ERR Invalid base port specified: x/],
    ['SET-CONFIG-EPOCH 5', /^\+OK/],
    ['SET-CONFIG-EPOCH 1', /^-ERR the cluster numbers its epochs by itself/],
    ['SET-CONFIG-EPOCH -1', /^-ERR Invalid config epoch specified: -1/],
    ['BUMPEPOCH', /^\+STILL 6/, second],
    ['BUMPEPOCH', /^-ERR the cluster numbers its epochs by itself/],
    ['SAVECONFIG', /^\+OK/],
  ];

  it('succeeds only if its result holds already', () => {
    for (const [line, reply, answerer, view] of steps)
      expect(encodeReply(ask(line, view, answerer), 2).toString(), line).to.match(reply);
  });
});
