/** Transactions with commands that have no keys: the bytes at every port of three machines are those of Valkey. */
import { expect } from 'chai';

import { sha1 } from '../../../../src/common/util/sha1.ts';
import { encodeCommand } from '../../../../src/redis/resp/writer.ts';
import {
  type PiazzaServer,
  removeAll,
  startPiazzaServers,
} from '../../../support/processes/piazza-servers.ts';
import { until } from '../../../support/processes/program.ts';
import {
  connected,
  describeWith,
  type RealRedis,
  startValkey,
  valkey9,
} from '../../../support/processes/real-redis.ts';

const SCRIPT = "return(redis.call('incr',KEYS[1]))";
const SHA = sha1(Buffer.from(SCRIPT));
const library = (reply: number): string =>
  `#!lua\tname=l\nredis.register_function('f',function()return(${reply})end)`;

/** The EXEC behind these does not run. */
const SPOILED = 'WATCH w; SET w 1; MULTI';

const CLEAN =
  'FLUSHALL; SCRIPT FLUSH; FUNCTION FLUSH; ACL DELUSER ann; CONFIG SET hz 10 notify-keyspace-events K';

const CONVERSATIONS: Readonly<Record<string, string>> = {
  'SCRIPT LOAD before EVALSHA': `MULTI; EVALSHA ${SHA} 1 k; SCRIPT LOAD ${SCRIPT}; EVALSHA ${SHA} 1 k; EXEC; EVALSHA ${SHA} 1 k`,
  'SCRIPT FLUSH between two calls': `SCRIPT LOAD ${SCRIPT}; MULTI; EVALSHA ${SHA} 1 k; SCRIPT FLUSH; EVALSHA ${SHA} 1 k; EXEC; SCRIPT EXISTS ${SHA}`,
  'EVAL behind SCRIPT FLUSH': `MULTI; SCRIPT FLUSH; EVAL ${SCRIPT} 1 k; EVALSHA ${SHA} 1 k; EXEC; SCRIPT EXISTS ${SHA}`,
  'changes of functions between their calls': `MULTI; FCALL f 1 k; FUNCTION LOAD ${library(1)}; FCALL f 1 k; FUNCTION LOAD ${library(2)}; FUNCTION LOAD REPLACE ${library(3)}; FCALL f 0; EXEC; FCALL f 1 k; MULTI; FUNCTION DELETE l; FCALL f 1 k; EXEC`,
  SELECT: `MULTI; SET k 0; SELECT 3; SCRIPT LOAD ${SCRIPT}; EVALSHA ${SHA} 1 k; EXEC; GET k; SELECT 0; GET k`,
  'CONFIG SET': 'MULTI; CONFIG GET hz; CONFIG SET hz 20; SET k 1; CONFIG GET hz; EXEC',
  'CONFIG SET of maxmemory':
    'MULTI; CONFIG SET maxmemory 1gb; CONFIG GET maxmemory; CONFIG SET maxmemory 0; EXEC',
  'events of its own writes':
    'MULTI; CONFIG SET notify-keyspace-events KA; SUBSCRIBE __keyspace@0__:k; SET k 1; EXEC',
  SUBSCRIBE:
    'MULTI; PUBLISH a 0; SUBSCRIBE a b; SET k 1; PUBLISH a 1; PSUBSCRIBE p*; PING; UNSUBSCRIBE b; EXEC',
  "a script's message behind SUBSCRIBE":
    "MULTI; SUBSCRIBE a; EVAL return(redis.call('publish','a','x')) 1 k; EXEC",
  'own messages in RESP3':
    "HELLO 3; SUBSCRIBE a; MULTI; PING; PUBLISH a 1; PUBLISH a 2; EXEC; EVAL return(redis.call('publish','a','3')) 0; PUBLISH a 4",
  HELLO: 'HSET h f v; MULTI; GET none; HGETALL h; HELLO 3; GET none; HGETALL h; EXEC; HGETALL h',
  'CLIENT TRACKING':
    'HELLO 3; MULTI; CLIENT TRACKING ON OPTIN; GET a; CLIENT CACHING YES; GET b; CLIENT GETREDIR; EXEC',
  'CLIENT KILL': 'MULTI; CLIENT KILL ID 987654321; SET k 1; EXEC',
  'ACL SETUSER':
    'ACL SETUSER ann on nopass ~* +@all; AUTH ann x; MULTI; SET k 1; ACL SETUSER ann -set -echo; SET k 2; ECHO a; GET k; EXEC',
  'what cannot run there':
    'MULTI; MONITOR; SSUBSCRIBE a; UNWATCH; EXEC; MULTI; MULTI; WATCH a; SAVE; CLIENT REPLY ON; EXEC',
  'nothing, if EXEC does not run': `${SPOILED}; SCRIPT LOAD ${SCRIPT}; FUNCTION LOAD ${library(1)}; FCALL f 0; CONFIG SET hz 20; SUBSCRIBE a; ACL SETUSER ann; SELECT 1; HELLO 3; CLIENT TRACKING ON; GET k; EXEC; SCRIPT EXISTS ${SHA}; FCALL f 0; CONFIG GET hz; PUBSUB NUMSUB a; ACL USERS; GET w; CLIENT GETREDIR`,
  'replies of every type': `SET n 9007199254740993; MULTI; INCR n; BLPOP none 0; PING; EXEC; ${SPOILED}; PING; EXEC`,
  'types of RESP3 from scripts':
    "HELLO 3; MULTI; PING; EVAL redis.setresp(3)return{true,false,{big_number='12'},{verbatim_string={format='txt',string='a'}}} 1 k; EXEC",
  'what scripts ask their server':
    "EVAL return{redis.call('wait',0,0)>=0,#redis.call('waitaof',0,0,0),redis.call('lastsave')>0,type(os.clock()),redis.call('readonly')} 1 k",
};

/** What servers may say differently: their greeting, and the words behind NOSCRIPT. */
const comparable = (heard: string): string =>
  heard
    .replaceAll(
      /%\d+ \$6 server .*? modules \*\d(?: %4 .*? args \*0)+( \$14 piazza_version \S+ \S+ \$15 piazza_protocol \S+ \$14 piazza_cluster \S+ \S+)?/g,
      'greeting',
    )
    .replaceAll(' Please use EVAL.', '');

/** All that a new connection hears, when it sends each command after the one before is answered or queued. */
async function talk(port: number, host: string | undefined, lines: string): Promise<string> {
  const socket = await connected(port, host);
  let heard = '';
  socket.on('data', (bytes) => (heard += bytes.toString('latin1')));
  // The rest waits for a reply, so that messages have their place. PING is answered in any state.
  for (const [index, part] of lines.split(/(?<=EXEC); /).entries()) {
    socket.write(Buffer.concat(part.split('; ').map((line) => encodeCommand(line.split(' ')))));
    for (const mark of [`one${index}`, `two${index}`]) {
      socket.write(encodeCommand(['PING', mark]));
      await until(mark, () => heard.includes(mark));
    }
  }
  socket.write(encodeCommand(['QUIT']));
  await until('the end', () => socket.readableEnded);
  return comparable(heard.replaceAll('\r\n', ' ').replaceAll(/(\*2 \$4 pong )?\$4 (one|two)\d /g, ''));
}

describeWith(valkey9(), 'a transaction at three machines', () => {
  let servers: readonly PiazzaServer[];
  let valkey: RealRedis;

  before(async () => {
    [servers, valkey] = await Promise.all([startPiazzaServers(3), startValkey()]);
  });

  after(async () => {
    valkey.stop();
    await removeAll(servers);
  });

  async function heardAt({ port, host }: { port: number; host?: string }, lines: string): Promise<string> {
    await talk(port, host, CLEAN);
    return talk(port, host, lines);
  }

  for (const [title, lines] of Object.entries(CONVERSATIONS))
    it(`is answered as by Valkey: ${title}`, async () => {
      const expected = await heardAt(valkey, lines);
      for (const server of servers) expect(await heardAt(server, lines), server.host).to.equal(expected);
    });

  it('tracks what it reads behind CLIENT TRACKING ON', async () => {
    for (const { port, host } of servers) {
      const socket = await connected(port, host);
      let heard = '';
      socket.on('data', (bytes) => (heard += bytes.toString('latin1')));
      socket.write('HELLO 3\r\nMULTI\r\nGET a\r\nCLIENT TRACKING ON\r\nGET b\r\nEXEC\r\nPING\r\n');
      await until('PONG', () => heard.includes('PONG'));
      await talk(servers[0].port, servers[0].host, 'SET a 1; SET b 1');
      await until('the invalidation', () => heard.includes('invalidate\r\n*1\r\n$1\r\nb'));
      expect(heard).not.to.include('invalidate\r\n*1\r\n$1\r\na');
      socket.destroy();
    }
  });
});
