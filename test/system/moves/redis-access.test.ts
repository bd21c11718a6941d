/**
 * Users beside a real Redis: the same users on both, the same replies to them, and the same commands allowed.
 *
 * Only what both have is compared. In particular, Redis makes up a user's rules about commands anew whenever it shows them, in an
 * order that changes with each start, so no user with several such rules is shown here.
 */
import { spawnSync } from 'node:child_process';

import { expect } from 'chai';

import { CATEGORIES, commandsIn } from '../../../src/redis/acl/acl-categories.ts';
import { commandOf, commands, type CommandSpec } from '../../../src/redis/commands/registry.ts';
import { prng } from '../../../src/common/util/prng.ts';
import { randomCommands } from '../../redis/datatypes/random-commands.ts';
import type { DispatcherClient } from '../../support/fakes/dispatcher-client.ts';
import { GuardedDispatcher } from '../../support/fakes/guarded-dispatcher.ts';
import { connected, type RealRedis, startRedis } from '../../support/processes/real-redis.ts';
import { RedisConnection } from '../../support/clients/redis-connection.ts';

const hasRedis = spawnSync('redis-server', ['--version']).status === 0;
const name = 'users beside a real Redis';
const RANDOM = 3_000;

/** That Redis has none of the modules. */
const SHARED_CATEGORIES = CATEGORIES.filter(
  (category) => !['bloom', 'json', 'search', 'timeseries'].includes(category),
);

type Args = readonly Buffer[];

const argsOf = (line: string): Args => line.split(' ').map((arg) => Buffer.from(arg, 'latin1'));

(hasRedis ? describe : describe.skip)(
  hasRedis ? name : `${name} (redis-server is not installed)`,
  function () {
    let redis: RealRedis;
    let theirs: Readonly<Record<'admin' | 'guest', RedisConnection>>;
    let ours: Readonly<Record<'admin' | 'guest', DispatcherClient>>;

    beforeEach(async () => {
      redis = await startRedis();
      const dispatcher = new GuardedDispatcher();
      ours = { admin: dispatcher.connect(), guest: dispatcher.connect() };
      const connect = async (): Promise<RedisConnection> => new RedisConnection(await connected(redis.port));
      theirs = { admin: await connect(), guest: await connect() };
    });

    afterEach(() => redis.stop());

    async function expectSame(who: 'admin' | 'guest', batch: readonly Args[]): Promise<void> {
      const replies = await theirs[who].ask(batch);
      const text = (args: Args): string => args.map((arg) => arg.toString('latin1')).join(' ');
      for (const [index, args] of batch.entries()) {
        const expected = replies[index]?.toString('latin1').trimEnd().replaceAll('\r\n', ' ') ?? '';
        const reply = asOfRedis7(ours[who].sayArgs(args)[0] ?? '');
        if (reply !== expected) expect(`${text(args)} → ${reply}`).to.equal(`${text(args)} → ${expected}`);
      }
    }

    it('are changed, shown and turned down alike', async () => {
      for (const line of CONVERSATION.trim().split('\n')) {
        const [who = '', ...args] = line.trim().split(' ');
        await expectSame(who === 'guest:' ? 'guest' : 'admin', [argsOf(args.join(' '))]);
      }
    });

    it('may run the same commands of each category', async () => {
      const rules = SHARED_CATEGORIES.flatMap((category) => [`+@${category}`, `+@all -@${category}`]);
      await expectSame(
        'admin',
        rules.map((rule, index) => argsOf(`ACL SETUSER u${index} ~* &* ${rule}`)),
      );
      // WAIT has been in the category `blocking` since Redis 7.2.
      const all = commands
        .flatMap((spec) => [...(spec.subcommands ?? [spec])])
        .filter((spec) => spec.name !== 'wait');
      const found = await theirs.admin.ask(all.map((spec) => argsOf(`COMMAND INFO ${spec.name}`)));
      const known = all.filter((_, index) => !/^\*1\r\n.-1/.test(found[index]?.toString() ?? ''));
      const tries = rules.flatMap((_, index) => known.map((spec) => dryRunOf(`u${index}`, spec)));
      await expectSame('admin', tries);
    });

    it('may have rules about any command of Redis', async () => {
      const lists = await theirs.admin.ask(
        SHARED_CATEGORIES.map((category) => argsOf(`ACL CAT ${category}`)),
      );
      const namesIn = (list: Buffer): readonly string[] => list.toString().match(/^[a-z][^\r]*/gm) ?? [];
      for (const [index, category] of SHARED_CATEGORIES.entries())
        expect(commandsIn(category), category).to.include.members([...namesIn(lists[index] ?? Buffer.of())]);
      const names = new Set(lists.flatMap(namesIn));
      expect(names.size).to.be.above(300);
      await expectSame(
        'admin',
        [...names].map((name) => argsOf(`ACL SETUSER u nocommands +${name}`)),
      );
      await expectSame(
        'admin',
        [...names].map((name) => argsOf(`ACL SETUSER u allcommands -${name}`)),
      );
    });

    it(`may use the same keys in ${RANDOM} random commands`, async () => {
      await expectSame('admin', [argsOf('ACL SETUSER u +@all %R~a* %W~b ~count* %R~float')]);
      const random = randomCommands(prng(7));
      // Redis ends a key at its first zero when it names it.
      const plain = (arg: Buffer): Buffer =>
        Buffer.from(arg.toString('latin1').replaceAll('\0', '0'), 'latin1');
      const asked = Array.from({ length: RANDOM }, () => random.next().map(plain))
        .filter(isOfRedis7)
        .filter(namesItsKeys);
      await expectSame(
        'admin',
        asked.map((args) => [...argsOf('ACL DRYRUN u'), ...args]),
      );
    });
  },
);

/** Piazza has the words and fields of Valkey 9.1. Redis 7.0 names no user, and has no rules about databases. */
const asOfRedis7 = (reply: string): string =>
  reply
    .replace(
      /^\$(\d+) (User \S+) has no/,
      (_, length: string, who: string) =>
        `$${Number(length) - who.length + 'This user'.length} This user has no`,
    )
    .replace(/^-NOPERM User \S+ has/, '-NOPERM this user has')
    .replace(
      /^-NOPERM No permissions to access a (\w+)/,
      '-NOPERM this user has no permissions to access one of the $1s used as arguments',
    )
    .replace(/^\*25 (\$8 keyspace .*) \$5 bloom \$4 json \$6 search \$10 timeseries$/, '*21 $1')
    .replace(/^\*14 (\$5 flags)/, '*12 $1')
    .replaceAll('*8 $8 commands', '*6 $8 commands')
    .replaceAll(' $9 databases $6 alldbs', '');

function dryRunOf(user: string, { name: full, arity }: CommandSpec): Args {
  const args = full.split('|');
  // Redis 7.0 wants an argument more for these.
  const count = Math.abs(arity) + Number(full.startsWith('command|getkeys'));
  const rest = Array.from({ length: Math.max(0, count - args.length) }, () => '1');
  return argsOf(['ACL DRYRUN', user, ...args, ...rest].join(' '));
}

const CONVERSATION = `
admin: ACL WHOAMI
admin: ACL LIST
admin: ACL USERS
admin: ACL GETUSER default
admin: ACL GETUSER nobody
admin: ACL SETUSER app
admin: ACL GETUSER app
admin: ACL LIST
guest: AUTH app x
admin: ACL SETUSER app on >secret >other
guest: AUTH app x
guest: AUTH app secret
guest: AUTH app secret more
guest: GET a
guest: ACL WHOAMI
guest: PING
guest: ECHO a
guest: LPUSH a 1
guest: SCRIPT HELP
guest: MEMORY DOCTOR
admin: ACL SETUSER app +@all
guest: SET a 1
guest: ACL WHOAMI
guest: HELLO 2 AUTH app wrong
guest: PUBLISH news x
guest: SUBSCRIBE news
guest: PSUBSCRIBE n*
admin: ACL SETUSER app ~app:* %R~shared:* %W~log:* &news &a.*
admin: ACL GETUSER app
guest: SET app:1 1
guest: SET shared:1 1
guest: SET log:1 1
guest: SET log:1 1 GET
guest: GET log:1
guest: MGET app:1 shared:1 b
guest: PUBLISH news x
guest: PUBLISH a.b x
guest: PUBLISH b x
admin: ACL SETUSER app %w~shared:* %rW~app:* %R~app:*
admin: ACL LIST
admin: ACL SETUSER app ~* &*
admin: ACL SETUSER app ~more
admin: ACL SETUSER app %R~more
admin: ACL SETUSER app &more
admin: ACL SETUSER app ALLKEYS allchannels
admin: ACL LIST
admin: ACL SETUSER app resetkeys resetchannels <secret
admin: ACL SETUSER app <secret
admin: ACL SETUSER app !2bd806c97f0e00af1a1fc3328fa763a9269723c8db8fac4f93af71db186d6e90
admin: ACL SETUSER app #2bd806c97f0e00af1a1fc3328fa763a9269723c8db8fac4f93af71db186d6e90
admin: ACL SETUSER app !2bd806c97f0e00af1a1fc3328fa763a9269723c8db8fac4f93af71db186d6e90
admin: ACL SETUSER app #2BD8
admin: ACL SETUSER app !2BD8
admin: ACL SETUSER app constructor
admin: ACL SETUSER app nonsense
admin: ACL SETUSER app %~x
admin: ACL SETUSER app %Q~x
admin: ACL SETUSER app %RR~x
admin: ACL SETUSER app +nonsense
admin: ACL SETUSER app -nonsense
admin: ACL SETUSER app +@nonsense
admin: ACL SETUSER app +get|
admin: ACL SETUSER app +get|a|b
admin: ACL SETUSER app -get|a
admin: ACL SETUSER app +config|nonsense
admin: ACL SETUSER app +config|get|maxmemory
admin: ACL SETUSER app -config|get|maxmemory
admin: ACL SETUSER app on off on nonsense
admin: ACL GETUSER app
guest: AUTH default x
admin: ACL DELUSER app
admin: ACL SETUSER app on nopass -@all +select|0 +client|id -client|kill
guest: AUTH app anything
guest: SELECT 0
guest: SELECT 1
guest: CLIENT KILL TYPE normal
admin: ACL SETUSER app -@connection
guest: SELECT 0
guest: CLIENT ID
admin: ACL SETUSER app +@all -client
admin: ACL GETUSER app
admin: ACL SETUSER app +client|id
guest: CLIENT GETNAME
guest: ACL SETUSER b
admin: ACL SETUSER app +@all -@all +get
admin: ACL GETUSER app
guest: MULTI
guest: AUTH default
guest: AUTH default x
guest: ACL WHOAMI
admin: ACL DRYRUN app GET a
admin: ACL DRYRUN app SET a 1
admin: ACL DRYRUN nobody GET a
admin: ACL DRYRUN app LPUSH a 1
admin: ACL DRYRUN app SCRIPT HELP
admin: ACL DRYRUN app SCRIPT FLUSH
admin: ACL DRYRUN app FUNCTION FLUSH
admin: ACL DRYRUN app CONFIG RESETSTAT
admin: ACL DRYRUN default FUNCTION STATS
admin: ACL DRYRUN app NONSENSE
admin: ACL DRYRUN app GET
admin: ACL DRYRUN app
admin: ACL DRYRUN default CONFIG NONSENSE
admin: ACL DELUSER default
admin: ACL DELUSER app default
admin: ACL DELUSER app app nobody
admin: ACL DELUSER
admin: ACL CAT
admin: ACL CAT nonsense
admin: ACL CAT a b
admin: ACL GENPASS 0
admin: ACL GENPASS x
admin: ACL GENPASS 4097
admin: ACL GENPASS 1 2
admin: ACL LOG x
admin: ACL LOG 1 2
admin: ACL LOG RESET
admin: ACL LOG
admin: ACL HELP
admin: ACL HELP x
admin: ACL
admin: ACL NONSENSE
admin: ACL SETUSER
admin: ACL SETUSER
admin: ACL WHOAMI x
`;

function isOfRedis7([name = Buffer.alloc(0), ...args]: Args): boolean {
  const { since = '1.0.0', name: known } = commandOf(name) ?? {};
  // It finds no key in a PFMERGE without sources.
  if (known === 'pfmerge' && args.length === 1) return false;
  // It takes a group that is named `streams` for the option.
  if (args.filter((arg) => /^streams$/i.test(`${arg}`)).length > 1) return false;
  if (/^z(rev)?rank$/.test(known ?? '') && args.length > 2) return false;
  return since >= '1' && since < '7.1' && !args.some((arg) => /^ifeq$/i.test(`${arg}`));
}

/** If there are fewer keys than a command says, Redis takes none for one, and lets it go on to its syntax error. */
function namesItsKeys(args: Args): boolean {
  const [name = Buffer.alloc(0)] = args;
  const counted = commandOf(name)?.keys.find(({ isCounted }) => isCounted);
  if (counted === undefined) return true;
  const count = Number(args[counted.from]?.toString());
  return count > 0 && counted.from + count < args.length;
}
