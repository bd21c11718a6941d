import { expect } from 'chai';

import { commandArgsOf, directivesIn } from '../../../src/server/config/directives.ts';
import { withSavePoints } from '../../../src/server/config/setup.ts';
import { findingsOf, partsOf } from '../../../src/server/parts.ts';
import { complaints, hash, setup } from './setups.ts';

describe('the setup of piazza-server', () => {
  describe('from a file', () => {
    it('takes names in any case, quotes, escapes and the last of two lines', () => {
      const { config, redis } = setup(
        `PORT 1\n  Port "7777"  \r\n# port 2\nlogfile "/a b/\\x41"\npidfile '/it\\'s'\nprotected-mode NO`,
      );
      expect(config).to.include({ port: 7777, httpPort: 7857, protectedMode: 'no', logFile: '/a b/A' });
      expect(redis.pidfile).to.equal("/it's");
    });

    it("takes Valkey's availability-zone for the zone, and passes over one that is no name", () => {
      expect(setup('availability-zone eu-1a').config.zone).to.equal('eu-1a');
      expect(setup('availability-zone eu-1a', ['--zone', 'b']).config.zone).to.equal('b');
      for (const value of ['""', '"room 1"']) {
        const { config, passedOver } = setup(`availability-zone eu-1a\navailability-zone ${value}`);
        expect([config.zone, ...passedOver.keys()]).to.deep.equal([undefined, 'availability-zone']);
      }
    });

    it('renames commands line by line', () => {
      const lines = ['GET a', 'a B', 'keys get', 'debug ""', 'set c', 'c set'];
      const { renames } = setup(lines.map((line) => `rename-command ${line}`).join('\n')).config;
      expect(Object.fromEntries(renames ?? [])).to.deep.equal({ get: 'b', keys: 'get', debug: '' });
      expect(complaints('rename-command get a\nrename-command get b')).to.match(/conf:2: .*No such command/);
    });

    it('gives users selectors, and with acl-pubsub-default all channels, wherever that line stands', () => {
      const { usersChange } = setup(
        'user a on nopass +get (~b* +set)\nacl-pubsub-default allchannels',
      ).config;
      expect(usersChange?.kind === 'replace' && usersChange.lines[0]).to.equal(
        'user a on nopass &* -@all +get (~b*\t&*\t-@all\t+set)',
      );
    });

    it('makes a ring of cluster-enabled, unless the partitions are given', () => {
      expect(setup('cluster-enabled YES').config.partitions).to.equal(undefined);
      expect(setup('cluster-enabled yes\npartitions 1').config.partitions).to.equal(1);
      expect(setup('partitions 4', ['--cluster-enabled', 'yes']).config.partitions).to.equal(4);
      expect(setup('cluster-enabled yes', ['--cluster-enabled', 'no']).config.partitions).to.equal(1);
    });

    it('warns of too few machines for min-replicas-to-write, which a lag of 0 turns off', () => {
      expect(setup('min-replicas-to-write 1').warnings.join()).to.include('NOREPLICAS');
      expect(setup('min-slaves-to-write 1000').config.minCopies).to.equal(16);
      expect(setup('min-replicas-max-lag 0\nmin-replicas-to-write 1').config.minCopies).to.equal(0);
      expect(
        setup('min-replicas 3\nmin-replicas-max-lag 0\nmin-replicas-to-write 0').config.minCopies,
      ).to.equal(0);
      expect(setup('min-slaves-to-write 1000').warnings.join()).to.include('names 16 machines');
      expect(setup('min-replicas-max-lag 0\nmin-replicas-to-write 1').warnings).to.deep.equal([]);
    });

    it('has as many replicas as min-replicas-to-write needs, and makes it a setting of the view', () => {
      const machine = { id: 'a', home: '/d', entry: undefined, secretFile: undefined };
      const { config } = setup('servers a b c d e\nmin-replicas-to-write 3');
      expect(partsOf(config, machine).coordination).to.include({ replicas: 4, minCopies: 4 });
      const few = { ...config, replicas: 3 };
      expect(findingsOf(few, partsOf(few, machine)).complaints.join()).to.include('more than --replicas 3');
    });

    it('has only the socket with an empty bind', () => {
      expect(setup('bind ""\nport 6379\nunixsocket /s').isPlainOff).to.equal(true);
      expect(complaints('bind ""')).to.include('bind: needs a value');
    });

    it('takes the classes of events that only Redis 8 sends', () => {
      expect(setup('notify-keyspace-events TKEAo').tuned).to.deep.equal([
        ['notify-keyspace-events', 'AoKET'],
      ]);
      expect(setup('notify-keyspace-events KEAa').tuned).to.deep.equal([['notify-keyspace-events', 'AKE']]);
    });

    it("takes a module's arguments as settings, which a line of their own overrules", () => {
      const { tuned, passedOver } = setup('search-timeout 7', [
        ...'--loadmodule redisearch.so NOGC minprefix 1 WORKERS 4 TIMEOUT 9 MAXSEARCHRESULTS -1'.split(' '),
        ...'GC_POLICY FORK _NUMERIC_COMPRESS true ON_TIMEOUT FAIL'.split(' '),
      ]);
      expect(Object.fromEntries(tuned)).to.deep.equal({
        'search-min-prefix': '1',
        'search-timeout': '7',
        'search-max-search-results': '2147483648',
      });
      expect([...passedOver.keys()]).to.include.members(['search-workers', 'search-_numeric-compress']);
      expect(
        setup('loadmodule libsearch.so --use-coordinator --reader-threads 8 --max-term-expansions 9').tuned,
      ).to.deep.equal([['search-max-prefix-expansions', '9']]);
    });

    it('passes over the settings that only tune a module, or belong to commands that Piazza lacks', () => {
      const lines = [
        'search-workers 4',
        'bf-error-rate 0.01',
        'ts-retention-policy 0',
        'hash-min-template-entries 4',
        'search.writer-threads 2',
        'json-auto-create-deep-paths no',
        'locale-collate C',
      ];
      expect(setup(lines.join('\n')).passedOver.size).to.equal(lines.length);
    });

    it('announces what cluster-announce-… says, unless the machine has a name of its own', () => {
      const lines =
        'cluster-announce-ip 127.0.0.9\ncluster-announce-hostname a\ncluster-announce-port 6379\n';
      const cluster = `${lines}cluster-enabled yes\n`;
      expect(setup(lines).config.advertise).to.equal(undefined);
      expect(setup(cluster).config.advertise).to.equal('127.0.0.9');
      expect(complaints(`${cluster}cluster-preferred-endpoint-type hostname`)).to.match(
        /^cluster-announce-hostname: .*add advertise a/,
      );
      expect(setup(`${cluster}advertise b`).warnings.join()).to.include('overrules cluster-announce-ip');
    });

    it('announces a port that differs from the one at which it listens', () => {
      const announced = (lines: string): unknown =>
        setup(`cluster-enabled yes\n${lines}`).config.announcedPort;
      const tls = 'tls-port 6380\ntls-cert-file c\ntls-key-file k\ntls-auth-clients no\n';
      const both = 'cluster-announce-port 30001\ncluster-announce-tls-port 30002';
      expect(announced('cluster-announce-port 30001')).to.equal(30_001);
      expect(announced('cluster-announce-port 30001\ncluster-announce-client-port 30003')).to.equal(30_003);
      expect(announced(`${tls}${both}`)).to.equal(30_001);
      expect(announced(`${tls}port 0\n${both}`)).to.equal(30_002);
      expect(announced('cluster-announce-port 6379')).to.equal(undefined);
      expect(setup('cluster-announce-port 30001').config.announcedPort).to.equal(undefined);
    });

    it('has as many databases as cluster-databases asks for', () => {
      const counts = [1, 64].map(
        (count) => setup(`cluster-enabled yes\ncluster-databases ${count}`).config.databases,
      );
      expect(counts).to.deep.equal([setup('').config.databases, 64]);
    });

    it('refuses other defaults for time series and Bloom filters than its own', () => {
      for (const line of [
        'ts-retention-policy 60000',
        'ts-compaction-policy max:1m:1h',
        'bf-error-rate 0.001',
      ])
        expect(complaints(line), line).to.include('not supported');
    });

    it('takes rules about the modules of Redis 8', () => {
      expect(complaints('user a on +@all -@search -@array -json.del')).to.equal('');
    });

    it('passes over the modules for JSON and search', () => {
      for (const file of [
        '/opt/redis-stack/lib/rejson.so',
        './librejson.dylib',
        '/usr/local/lib/redis/modules/redisbloom.so',
        'redistimeseries.so RETENTION_POLICY 0 NUM_THREADS 4',
        'redisbloom.so ERROR_RATE 0.010 EXPANSION 2 CF_MAX_EXPANSIONS 16',
        '/usr/lib/valkey/libjson.so json.max-path-limit 128',
        'json.so',
        '/opt/redis-stack/lib/redisearch.so MAXSEARCHRESULTS 10000',
        '/usr/lib/valkey/libsearch.so',
        'redisjson.so.2.8',
        'rejson.Linux-x86_64.2.8.9.so',
      ])
        expect([...setup(`loadmodule ${file}`).passedOver.keys()], file).to.include('loadmodule');
      expect([...setup('', ['--loadmodule', 'rejson.so']).passedOver.keys()]).to.deep.equal(['loadmodule']);
      expect(complaints('loadmodule rejson.so\nloadmodule redisgraph.so')).to.match(
        /:2: loadmodule: not supported/,
      );
    });

    it('ranks below the environment, and that below the flags', () => {
      const env = { PIAZZA_PORT: '2', PIAZZA_DATABASES: '2' };
      const { config } = setup('port 1\ndatabases 1\ndir /d', ['--port', '3'], env);
      expect(config).to.include({ port: 3, databases: 2, dir: '/d' });
    });

    it('has options of Piazza, whose lists grow with each line', () => {
      const { config } = setup(
        'servers a b:7\nservers c\nsecret-file /s\nmin-replicas-to-write 1\nloglevel warning',
      );
      expect(config.servers.map(({ host }) => host)).to.deep.equal(['a', 'b', 'c']);
      expect(config).to.include({ secretFile: '/s', minCopies: 2, logLevel: 'warn' });
    });

    it('has paths that begin in dir, wherever that line stands', () => {
      expect(setup('unixsocket r.sock\ndir /d').redis.unixsocket).to.equal('/d/r.sock');
      expect(setup('unixsocket r.sock').redis.unixsocket).to.equal('/cwd/r.sock');
    });

    it('adds up save lines, of which an empty one takes back the earlier ones and the default', () => {
      const files = ['', 'save 60 1\nsave 9 9 8 8', 'save 60 1\nsave ""', 'save ""\nsave 5 1'];
      const points = ['3600 1 300 100 60 10000', '60 1 9 9 8 8', '', '5 1'];
      expect(files.map((file) => setup(file).redis.save)).to.deep.equal(points);
      expect(setup('dbfilename ""').redis.dbfilename).to.equal('');
    });

    it('goes by the default save points only beside a dump', () => {
      const pointsOf = (file: string, hasFiles: boolean): string =>
        withSavePoints(setup(file), hasFiles).redis.save;
      expect([pointsOf('', false), pointsOf('save 5 1', false)]).to.deep.equal(['', '5 1']);
      expect([pointsOf('', true), pointsOf('save ""', true)]).to.deep.equal(['3600 1 300 100 60 10000', '']);
    });

    it('lists what it passes over, and takes a bound on memory', () => {
      const { passedOver, config } = setup(
        'save 60 1\nhz 10\nsave ""\nreplicaof NO ONE\ncluster-enabled no\nmaxmemory 2kb',
      );
      expect([...passedOver.keys()]).to.deep.equal(['hz', 'replicaof']);
      expect(config.maxmemoryBytes).to.equal(2_048);
      expect(setup('maxmemory-policy ALLKEYS-LFU').config.maxmemoryPolicy).to.equal('allkeys-lfu');
    });

    it('takes the directives that Redis 8.12 and Valkey 9.2 have added, with their defaults', () => {
      const lines = `backupdirname backupdir|backup-sealed-ttl 0|off-cpu-tracking yes|repl-compression no
        repl-throttling-enabled no|cluster-bus-port-protected-mode yes|maxmemory-scripts 0|stream-stats no
        forkless-policy require-fork|hotkeys-top-k 0|tls-groups ""|maxclients-reserved 0|bitmap-default-roaring no`;
      expect(complaints(lines.replaceAll('|', '\n'))).to.equal('');
    });

    it('passes over limits that are no stricter than its own', () => {
      expect(complaints('client-query-buffer-limit 1mb\nproto-max-bulk-len 1mb')).to.equal('');
    });

    for (const [line, expected] of [
      ['replicaof a 1', /replicaof: not supported: .*--servers/],
      ['SLAVEOF a 1', /slaveof: not supported/],
      ['loadmodule /m.so', /loadmodule: not supported/],
      ['loadmodule /rejson.so/redisgraph.so', /loadmodule: not supported/],
      ['loadmodule /geojson.so', /loadmodule: not supported/],
      ['loadmodule /m.so json.so', /loadmodule: not supported/],
      ['loadmodule redisearch.so MINSTEMLEN 2', /loadmodule: search-min-stem-len: not supported/],
      ['loadmodule redisearch.so EXTLOAD x.so', /loadmodule: search-ext-load: not supported/],
      ['loadmodule redisearch.so UPGRADE_INDEX i', /loadmodule: search-upgrade-index: not supported/],
      ['loadmodule redisearch.so DEFAULT_DIALECT 5', /search-default-dialect: .*between 1 and 4/],
      ['loadmodule redisearch.so TIMEOUT', /loadmodule: its last option needs a value/],
      ['loadmodule rejson.so json-auto-create-deep-paths yes', /deep-paths: not supported/],
      ['json-auto-create-deep-paths yes', /json-auto-create-deep-paths: not supported/],
      ['search-on-timeout return', /search-on-timeout: not supported/],
      ['search-default-scorer MINE', /search-default-scorer: Invalid default scorer/],
      ['redis-version 8', /redis-version: must be 7.4 or 8.4/],
      ['search.max-indexes 5', /search.max-indexes: not supported/],
      ['locale-collate de_DE.UTF-8', /locale-collate: not supported/],
      ['lua-enable-deprecated-api yes', /lua-enable-deprecated-api: not supported/],
      ['stream-idmp-maxsize 10001', /between 1 and 10000/],
      ['rename-command nosuch x', /rename-command: No such command/],
      ['rename-command config|get x', /rename-command: No such command/],
      ['rename-command get SET', /rename-command: Target command name already exists/],
      ['rename-command get piazza', /rename-command: Target command name already exists/],
      ['rename-command get', /rename-command: needs a command and its new name/],
      [`rename-command get ${'x'.repeat(9_000)}`, /rename-command: all new names together are too long/],
      ['user a on (+get', /user: rule 2: Unmatched parenthesis/],
      ['user a on db=-1', /user: rule 2: The provided database ID is out of range/],
      ['role reader +get ~*', /role: not supported: Piazza has no ACL roles/],
      ['user a on role=reader', /user: rule 2: Piazza has no ACL roles/],
      ['tls-groups X25519MLKEM768', /tls-groups: not supported/],
      ['tls-alt-cert-file /b.crt', /tls-alt-cert-file: not supported/],
      ['maxclients-reserved 5', /maxclients-reserved: not supported/],
      ['bitmap-default-roaring yes', /bitmap-default-roaring: not supported/],
      ['prot 1', /unknown directive; did you mean port\?/],
      ['port abc', /port: must be a whole number/],
      ['port 1 # ours', /a comment needs a line of its own/],
      ['bind ::1 # ours', /a comment needs a line of its own/],
      ['timeout', /timeout: needs a value/],
      ['dir "/a', /unbalanced quotes/],
      ['maxmemory 1tb', /must be a memory value/],
      ['unixsocketperm 778', /octal/],
      ['dbfilename a/b', /just a filename/],
      ['tls-port 1', /needs tls-cert-file and tls-key-file/],
      ['tls-auth-clients yes', /protects nothing without TLS/],
      ['tls-protocols TLSv1.1', /must name TLSv1.2 or TLSv1.3/],
    ] as const)
      it(`refuses ${line} with its line`, () => {
        expect(complaints(`# head\n\n${line}`))
          .to.match(/^redis\.conf:3: /)
          .and.match(expected);
      });

    it('takes comments in any encoding, but no values', () => {
      const found = directivesIn('f', ['# gr\xfc\xdfe', 'requirepass gr\xfc\xdfe', 'p\0o\0r\0t\0']);
      expect(found).to.deep.equal(
        [2, 3].map((line) => `f:${line}: has bytes that are not UTF-8: save the file as UTF-8`),
      );
    });

    it('never quotes what may be a password', () => {
      const lines = [
        'sesame',
        'requirepass=sesame',
        'requirepass\u00a0sesame',
        'requirepass open sesame',
        'requirepass "sesame',
      ];
      for (const line of [
        ...lines,
        'user a on sesame',
        'user a <sesame',
        'port 1 requirepass sesame',
        'password a sesame',
      ])
        expect(complaints(line), line)
          .to.match(/^redis\.conf:1: /)
          .and.not.include('sesame');
      for (const argv of [
        ['--requirepas', 'sesame'],
        ['--requirepas=sesame'],
        ['--requirepas sesame'],
        ['a', 'sesame'],
      ])
        expect(complaints('', argv))
          .to.match(/option/)
          .and.not.include('sesame');
    });
  });

  describe('from flags', () => {
    it('takes several arguments for one, in all the ways of Redis', () => {
      const { config, redis } = setup('', [
        '--save',
        '--bind',
        '*',
        '-::*',
        '--port 7',
        '--timeout=9',
        '--requirepass',
        '--x',
        '--save',
        '60',
        '1',
      ]);
      expect(config).to.include({ bind: '* -::*', port: 7 });
      expect(redis).to.include({ timeout: '9', requirepass: '--x' });
      expect(redis.save).to.equal('60 1');
    });

    it('takes an empty argument for no value', () => {
      expect(setup('logfile /l', ['--logfile', '', '--save', '']).config.logFile).to.equal(undefined);
    });

    it('knows the file by its place, and standard input by a dash at either end', () => {
      expect(commandArgsOf(['a.conf', '--port', '1', '-'])).to.include({ file: 'a.conf', readsInput: true });
      expect(commandArgsOf(['-', '--port', '1'])).to.include({ file: undefined, readsInput: true });
      expect(commandArgsOf(['--requirepass', '-', '--port', '1'])).to.include({ readsInput: false });
    });
  });

  describe('of ports', () => {
    const TLS = 'tls-cert-file /c\ntls-key-file /k\ntls-ca-cert-file /a\n';

    it('lets the system choose for port 0 only if clients have no other way in', () => {
      expect(setup('port 0')).to.include({ isPlainOff: false });
      expect(setup('port 0\nunixsocket /s').config.tlsRules).to.include({ isForServersOnly: true });
    });

    it('goes by tls-port if there is no other', () => {
      const { config } = setup(`${TLS}port 0\ntls-port 6380`);
      expect(config).to.include({ port: 6380, httpPort: 6460, tlsOnly: 'yes', tlsClientCa: '/a' });
    });

    it('passes over no demand for certificates beside the options of its own', () => {
      const own = ['--tls-cert', '/c', '--tls-key', '/k'];
      expect(setup('tls-ca-cert-file /a\ntls-auth-clients yes', own).config.tlsClientCa).to.equal('/a');
      expect(complaints('tls-auth-clients yes', own)).to.include('needs tls-ca-cert-file');
      expect(setup('tls-protocols TLSv1.3', own).config.tlsRules.protocols).to.equal('TLSv1.3');
    });

    it('takes an authority for a demand, as Redis does, unless tls-auth-clients says otherwise', () => {
      const own = ['--tls-cert', '/c', '--tls-key', '/k'];
      expect(setup('tls-ca-cert-file /a', own).config.tlsClientCa).to.equal('/a');
      expect(setup('tls-ca-cert-file /a\ntls-auth-clients no', own).config.tlsClientCa).to.equal(undefined);
    });

    it('refuses a port in plain text beside tls-only', () => {
      expect(complaints(`${TLS}tls-port 6380\ntls-only yes`)).to.match(/^redis\.conf:4: .*add port 0/);
      expect(complaints(`${TLS}tls-port 6380\nport 0`, ['--tls-only', 'yes'])).to.equal('');
    });

    it('refuses to replicate in plain text against tls-replication', () => {
      expect(complaints('servers a b\ntls-replication yes')).to.match(/^redis\.conf:2: .*--secret-file/);
      expect(complaints('servers a b\ntls-cluster yes\nsecret-file /s')).to.equal('');
    });

    it('leaves port to plain text beside a tls-port, and certificates unused without one', () => {
      const { config } = setup(`${TLS}tls-port 6380\ntls-auth-clients optional`);
      expect(config).to.include({ port: 6379, tlsOnly: 'no', tlsCert: '/c', tlsClientCa: undefined });
      expect(setup(TLS).config.tlsCert).to.equal(undefined);
      expect(setup(TLS).warnings.join()).to.include('no effect without tls-port');
    });
  });

  describe('of users', () => {
    const linesOf = (text: string): readonly string[] => {
      const change = setup(text).config.usersChange;
      return change?.kind === 'replace' ? change.lines : [];
    };

    it('hashes the bytes of requirepass, and takes an empty one for none', () => {
      expect(setup('requirepass "ü\\xff"').config.usersChange).to.deep.include({
        words: ['on', 'resetpass', `#${hash('\xc3\xbc\xff')}`],
      });
      expect(setup('requirepass ""').config.usersChange).to.deep.include({
        words: ['on', 'resetpass', 'nopass'],
      });
      expect(setup('').config.usersChange).to.equal(undefined);
    });

    it('keeps requirepass beside other users, unless a line defines default', () => {
      expect(linesOf('user a on ">b c" ~* alldbs +get\nrequirepass p')).to.deep.equal([
        `user a on #${hash('b c')} ~* resetchannels -@all +get`,
        `user default on #${hash('p')} ~* &* +@all`,
      ]);
      expect(linesOf('user default off\nrequirepass p')).to.deep.equal([
        'user default off resetchannels -@all',
      ]);
    });

    it('refuses a requirepass that a user line would make void', () => {
      expect(complaints('requirepass p\nuser default on nopass ~* +@all')).to.match(/user: .*requirepass/);
    });

    it('ignores requirepass beside an aclfile, and says so', () => {
      const { config, warnings } = setup('aclfile /u\nrequirepass p');
      expect(config).to.include({ usersFile: '/u', usersChange: undefined });
      expect(warnings.join()).to.include('requirepass is ignored');
    });

    it('lets an empty requirepass make way for a password file', () => {
      const { config } = setup('requirepass p', ['--requirepass', '', '--password-file', '/p']);
      expect(config).to.include({ passwordFile: '/p', usersChange: undefined });
    });

    it('refuses what contradicts itself', () => {
      expect(complaints('aclfile /u\nuser a')).to.match(/:2: user: .*not in both/);
      expect(complaints('user a\nuser a')).to.match(/:2: user: .*twice/);
      expect(complaints('requirepass p', ['--password-file', '/p'])).to.match(
        /:1: requirepass: cannot be combined/,
      );
    });
  });
});
