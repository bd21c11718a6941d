/** FUNCTION, as far as a server answers it itself, and what it passes on to the coordination server. */
import { expect } from 'chai';

import { Failure } from '../../../../src/common/reply.ts';
import { librariesFrom } from '../../../../src/redis/frontend/scripting/libraries.ts';
import { dumpOf } from '../../../../src/redis/frontend/scripting/library-dump.ts';
import { answerElsewhere, librariesOrderIn } from '../../../../src/redis/frontend/session/functions.ts';
import { fakeSession, depsOf, wireOf } from '../../commands/fake-session.ts';

const TEXT = `#!lua name=mylib
redis.register_function{function_name='get', callback=function() end, flags={'no-writes'}, description='Gets'}`;

const libraries = librariesFrom([TEXT]);

const argsOf = (line: string): readonly Buffer[] => line.split(' ').map((arg) => Buffer.from(arg));

describe('FUNCTION', () => {
  const ask = (line: string): string => {
    const session = { ...fakeSession(), protocol: 3 as const };
    return wireOf(line, session, { ...depsOf(session), libraries });
  };

  it('lists the libraries, and those alone whose names match', () => {
    const listed =
      '%3 $12 library_name $5 mylib $6 engine $3 LUA $9 functions ' +
      '*1 %3 $4 name $3 get $11 description $4 Gets $5 flags ~1 +no-writes';
    expect(ask('FUNCTION LIST')).to.equal(`*1 ${listed}`);
    expect(ask('FUNCTION LIST LIBRARYNAME MY*')).to.equal(`*1 ${listed}`);
    expect(ask('FUNCTION LIST LIBRARYNAME other')).to.equal('*0');
    expect(ask('FUNCTION LIST withcode')).to.match(/ \$12 library_code \$\d+ #!lua name=mylib\nredis/);
  });

  it('knows `redis` as `server`, too, as Valkey does', () => {
    expect(librariesFrom([TEXT.replace('redis.', 'server.')]).functionNamed('get')).to.not.equal(undefined);
  });

  it('counts them, dumps them, and has none to kill', () => {
    expect(ask('FUNCTION STATS')).to.equal(
      '%2 $14 running_script _ $7 engines %1 $3 LUA %2 $15 libraries_count :1 $15 functions_count :1',
    );
    expect(ask('FUNCTION DUMP')).to.match(/^\$\d+ .*#!lua name=mylib/);
    expect(ask('FUNCTION KILL')).to.equal('-NOTBUSY No scripts in execution right now.');
    expect(ask('FUNCTION HELP')).to.match(/^\*20 \+FUNCTION <subcommand>/);
  });

  it('gives an order to the coordination server, or the error of Redis', () => {
    const dump = dumpOf(['x']).toString('latin1');
    const order = (args: readonly string[]) =>
      librariesOrderIn(['FUNCTION', ...args].map((arg) => Buffer.from(arg, 'latin1')));
    const changes: readonly (readonly [readonly string[], object])[] = [
      [['load', TEXT], { kind: 'load', text: TEXT, isReplacing: false }],
      [['LOAD', 'replace', 'REPLACE', TEXT], { kind: 'load', text: TEXT, isReplacing: true }],
      [['DELETE', 'mylib'], { kind: 'delete', name: 'mylib' }],
      [['FLUSH', 'async'], { kind: 'flush' }],
      [['RESTORE', dump], { kind: 'restore', texts: ['x'], policy: 'append' }],
      [['RESTORE', dump, 'Flush'], { kind: 'restore', texts: ['x'], policy: 'flush' }],
    ];
    for (const [args, change] of changes) expect(order(args), args.join(' ')).to.deep.include({ change });
    const again = "ERR unknown subcommand or wrong number of arguments for 'FLUSH'. Try FUNCTION HELP.";
    const errors: readonly (readonly [readonly string[], string])[] = [
      [['LOAD', 'x', TEXT], 'ERR Unknown option given: x'],
      [['LOAD', 'replace'], 'ERR Missing library metadata'],
      [['FLUSH', 'x'], 'ERR FUNCTION FLUSH only supports SYNC|ASYNC option'],
      [['FLUSH', 'sync', 'x'], again],
      [['RESTORE', 'x', 'y', 'z'], again.replace('FLUSH', 'RESTORE')],
      [
        ['RESTORE', 'x', 'y'],
        'ERR Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE.',
      ],
      [['RESTORE', 'x'], 'ERR DUMP payload version or checksum are wrong'],
    ];
    for (const [args, text] of errors) expect(order(args), args.join(' ')).to.deep.equal(new Failure(text));
  });

  it('is refused where it would change something and cannot, but not where there is nothing to remove', () => {
    const refusal = new Failure('ERR functions can only be changed at the coordination server');
    const flush = argsOf('FUNCTION FLUSH');
    expect(answerElsewhere(flush, libraries)).to.deep.equal(refusal);
    expect(answerElsewhere(argsOf('FUNCTION DELETE a'), librariesFrom())).to.deep.equal(refusal);
    expect(answerElsewhere(flush, librariesFrom())).to.deep.include({ text: 'OK' });
  });
});
