/** Client libraries of other languages, as Debian ships them, with their defaults. One that is not installed is left out by name. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';
import { PATIENCE_MS, until } from '../../../support/processes/program.ts';
import { runTool, toolOutput } from '../../../support/processes/tools.ts';

interface Library {
  readonly name: string;
  /** The interpreter, and the option behind which it takes a program. */
  readonly run: readonly [program: string, option: string];
  /** Does nothing, and fails where the library is missing. */
  readonly probe: string;
  /** Host and port stand for themselves. Prints OK, value, count, two values, and whether it lives. */
  readonly script: string;
}

const PATIENCE_SECONDS = PATIENCE_MS / 1_000;

const PYTHON = '/usr/bin/python3';

const python = (client: string): string => `
import redis
c = ${client}
print('OK' if c.set('{py}a', 'value', ex=100) else 'no')
print(c.get('{py}a').decode())
print(c.incr('{py}n'), *[v.decode() for v in c.mget('{py}a', '{py}n')])
with c.pipeline(${client.includes('Cluster') ? '' : 'transaction=True'}) as p:
    p.set('{py}b', '1').get('{py}b')
    print(p.execute()[1].decode())
print(c.ttl('{py}a') > 0, c.delete('{py}a', '{py}b', '{py}n'))
`;

/** The C library has no interpreter of its own: Python calls it, with the layout of replies that its version has. */
const HIREDIS = `
import ctypes as c, ctypes.util
name = ctypes.util.find_library('hiredis')
old = name.endswith('.so.0.14')
class Reply(c.Structure): pass
Reply._fields_ = [('type', c.c_int), ('integer', c.c_longlong), *([] if old else [('double', c.c_double)]),
    ('length', c.c_size_t), ('text', c.c_char_p), *([] if old else [('kind', c.c_char * 4)]),
    ('elements', c.c_size_t), ('element', c.POINTER(c.POINTER(Reply)))]
hiredis = c.CDLL(name)
hiredis.redisConnect.restype = c.c_void_p
hiredis.redisCommand.restype = c.POINTER(Reply)
connection = c.c_void_p(hiredis.redisConnect(b'HOST', PORT))
def ask(line):
    return value(hiredis.redisCommand(connection, line.encode()).contents)
def value(reply):
    if reply.type == 2: return [value(reply.element[i].contents) for i in range(reply.elements)]
    return reply.integer if reply.type == 3 else reply.text.decode()
print(ask('SET {py}a value EX 100'))
print(ask('GET {py}a'))
print(ask('INCR {py}n'), *ask('MGET {py}a {py}n'))
for line in ['MULTI', 'SET {py}b 1', 'GET {py}b']: ask(line)
print(ask('EXEC')[1])
print(ask('TTL {py}a') > 0, ask('DEL {py}a {py}b {py}n'))
`;

const LIBRARIES: readonly Library[] = [
  {
    name: 'python3-redis with python3-hiredis',
    run: [PYTHON, '-c'],
    probe: 'import redis, hiredis',
    script: python("redis.Redis('HOST', PORT)"),
  },
  {
    name: 'python3-redis as a cluster client',
    run: [PYTHON, '-c'],
    probe: 'import redis.cluster',
    script: python("redis.cluster.RedisCluster('HOST', PORT)").replace(
      'import redis',
      'import redis.cluster',
    ),
  },
  {
    name: 'libhiredis',
    run: [PYTHON, '-c'],
    probe: "import ctypes.util; assert ctypes.util.find_library('hiredis')",
    script: HIREDIS,
  },
  {
    name: 'ruby-redis',
    run: ['ruby', '-e'],
    probe: 'require "redis"',
    script: `
require "redis"
c = Redis.new(host: "HOST", port: PORT)
puts c.set("{py}a", "value", ex: 100)
puts c.get("{py}a")
puts [c.incr("{py}n"), *c.mget("{py}a", "{py}n")].join(" ")
puts c.multi { |m| m.set("{py}b", "1"); m.get("{py}b") }[1]
puts [c.ttl("{py}a") > 0 ? "True" : "False", c.del("{py}a", "{py}b", "{py}n")].join(" ")
`,
  },
  {
    name: 'php-redis',
    run: ['php', '-r'],
    probe: 'exit(extension_loaded("redis") ? 0 : 1);',
    script: `
$c = new Redis(); $c->connect("HOST", PORT);
echo $c->set("{py}a", "value", 100) ? "OK" : "no", "\\n";
echo $c->get("{py}a"), "\\n";
echo implode(" ", array_merge([$c->incr("{py}n")], $c->mget(["{py}a", "{py}n"]))), "\\n";
echo $c->multi()->set("{py}b", "1")->get("{py}b")->exec()[1], "\\n";
echo $c->ttl("{py}a") > 0 ? "True" : "False", " ", $c->del("{py}a", "{py}b", "{py}n"), "\\n";
`,
  },
];

/** A library as a cluster client that reads from copies, by an option of its own. */
interface ReadingLibrary extends Omit<Library, 'script'> {
  /** Reads all keys, kills the process PID, and reads until it has all of them again: prints `all`, `all again`. */
  readonly script: string;
}

const READING_LIBRARIES: readonly ReadingLibrary[] = [
  {
    name: 'python3-redis with read_from_replicas',
    run: [PYTHON, '-c'],
    probe: 'import redis.cluster',
    script: `
import logging, os, redis, redis.cluster, time
logging.disable()
c = redis.cluster.RedisCluster('HOST', PORT, read_from_replicas=True)
keys = ['copied:%d' % n for n in range(100)]
def whole():
    try: return all([c.get(key).decode() == key for key in keys])
    except (redis.RedisError, IndexError): return False
print('all' if whole() and whole() else 'not all')
os.kill(PID, 9)
end = time.time() + ${PATIENCE_SECONDS}
while not whole() and time.time() < end: time.sleep(0.1)
print('all again' if whole() else 'not all again')
`,
  },
  ...['DISTRIBUTE_SLAVES', 'DISTRIBUTE'].map((mode) => ({
    name: `php-redis with FAILOVER_${mode}`,
    run: ['php', '-r'] as const,
    probe: 'exit(extension_loaded("redis") ? 0 : 1);',
    script: `
$c = new RedisCluster(null, ["HOST:PORT"], ${PATIENCE_SECONDS}, ${PATIENCE_SECONDS});
$c->setOption(RedisCluster::OPT_SLAVE_FAILOVER, RedisCluster::FAILOVER_${mode});
function whole($c) {
  try { for ($n = 0; $n < 100; $n++) if ($c->get("copied:$n") !== "copied:$n") return false; }
  catch (RedisClusterException $e) { return false; }
  return true;
}
echo whole($c) && whole($c) ? "all" : "not all", "\n";
exec("kill -9 PID");
$end = microtime(true) + ${PATIENCE_SECONDS};
while (!whole($c) && microtime(true) < $end) usleep(100000);
echo whole($c) ? "all again" : "not all again", "\n";
`,
  })),
];

const SAID = ['OK', 'value', '1 value 1', '1', 'True 3', ''].join('\n');

describe('client libraries of other languages', function () {
  let cluster: ClusterProcesses;

  before(async () => {
    // Some do not ask again if a partition is just moving. So slaves that come back are given theirs at once, and not later.
    const coordination = ['--hand-back-grace', '0'];
    cluster = await ClusterProcesses.start({ slaves: 3, coordination, slave: ['--durability', 'os'] });
  });

  after(() => cluster?.end());

  const isThere = ({ run: [program, option], probe }: Pick<Library, 'run' | 'probe'>): Promise<boolean> =>
    runTool(program, [option, probe]).then(
      ({ status }) => status === 0,
      () => false,
    );

  for (const library of LIBRARIES) {
    it(`work at the gateway: ${library.name}`, async function () {
      if (!(await isThere(library))) this.skip();
      const { run, script } = library;
      const [program, option] = run;
      const text = script.replaceAll('HOST', HOST).replaceAll('PORT', `${cluster.ports.port}`);
      expect(await toolOutput(program, [option, text])).to.equal(SAID);
    });
  }

  it('show their connection, and all others: python3-redis', async function () {
    if (!(await isThere({ run: [PYTHON, '-c'], probe: 'import redis' }))) this.skip();
    const script = `
import redis
c = redis.Redis('HOST', PORT, client_name='me')
s = c.pubsub()
s.subscribe('a', 'b')
s.get_message(timeout=${PATIENCE_SECONDS})
print(*[c.client_info()[f] for f in ['name', 'idle', 'multi', 'qbuf', 'oll', 'omem', 'cmd']])
print(*[(o['flags'], o['sub'], o['redir']) for o in c.client_list() if o['name'] == 'me' and o['sub'] != '0'])
try: c.execute_command('AUTH', 'nobody', 'x')
except redis.ResponseError: print(c.acl_log()[0]['client-info']['cmd'])
`;
    for (const { port } of [cluster.ports, cluster.location('s1')]) {
      const text = script.replace('HOST', HOST).replace('PORT', `${port}`);
      expect(await toolOutput(PYTHON, ['-c', text])).to.equal(
        "me 0 -1 0 0 0 client|info\n('P', '2', '-1')\nauth\n",
      );
    }
  });

  /** Whether each key is read at its owner and at a copy. The third slave redirects. */
  async function areCopied(keys: readonly string[]): Promise<boolean> {
    const found = cluster.ids.map(async (id) => {
      const slave = new Redis(cluster.location(id).port, HOST);
      const replies = await slave.pipeline([['readonly'], ...keys.map((key) => ['get', key])]).exec();
      slave.disconnect();
      return replies.filter(([, value]) => keys.includes(value as string));
    });
    return (await Promise.all(found)).flat().length === 2 * keys.length;
  }

  for (const library of READING_LIBRARIES) {
    it(`read from copies, also when a slave is killed: ${library.name}`, async function () {
      if (!(await isThere(library))) this.skip();
      const writer = new Redis(cluster.ports.port, HOST);
      const keys = Array.from({ length: 100 }, (_, number) => `copied:${number}`);
      await Promise.all(keys.map((key) => writer.set(key, key)));
      writer.disconnect();
      await until('the copies have all keys', () => areCopied(keys));
      const before = await cluster.readsAsFollower('s1');
      const { run, script } = library;
      const [program, option] = run;
      const text = script
        .replaceAll('HOST', HOST)
        .replaceAll('PORT', `${cluster.ports.port}`)
        .replaceAll('PID', `${cluster.slave('s2').pid}`);
      expect(await toolOutput(program, [option, text])).to.equal('all\nall again\n');
      expect(await cluster.readsAsFollower('s1')).to.be.above(before);
      await cluster.startAll();
    });
  }
});
