/** What becomes of a script's error, at the owner and through another machine's gateway. */
import { expect } from 'chai';

import { fault, shortage } from '../../../../src/common/fault.ts';
import { OneRedis, type Talker } from '../../../simulation/one-redis.ts';

const TOO_LONG = "'set',('k'):rep(70000),1";

/** A command's arguments are split at blanks, so these are escaped. */
const script = (text: string): string => `EVAL ${text.replaceAll('_ ', '\t').replaceAll(' ', '\\032')} 1 n`;

for (const [place, name] of ['the owner', 'another machine'].entries())
  describe(`the error of a script at ${name}`, () => {
    let client: Talker;

    before(() => {
      const redis = new OneRedis();
      client = redis.clientAt(redis.members[place]);
    });

    /** The reply to a transaction that counts and then sends the command, and the count that is left. */
    function inTransaction(command: string): readonly string[] {
      client.say('DEL n', 'MULTI', 'INCR n', command);
      client.bytes.length = 0;
      client.say('EXEC', 'GET n');
      return [...client.bytes];
    }

    it('undoes no transaction, whichever limit it imitates', () => {
      for (const said of ['LIMIT exceeded for this customer', fault('LIMIT').text, shortage('x').text])
        expect(inTransaction(script(`return_ redis.error_reply('${said}')`)).join('')).to.equal(
          `*2\r\n:1\r\n-${said}\r\n$1\r\n1\r\n`,
        );
      for (const text of [
        "error({err='LIMIT x'})",
        `redis.pcall(${TOO_LONG});return{err='LIMIT x'}`,
        `redis.pcall(${TOO_LONG})`,
      ])
        expect(inTransaction(script(text)).join(''), text).to.match(/^\*2\r\n:1\r\n.*\r\n\$1\r\n1\r\n$/);
    });

    it('undoes its transaction if it passes on a real limit', () => {
      for (const text of [
        `redis.call(${TOO_LONG})`,
        `return_ redis.pcall(${TOO_LONG})`,
        `local_ met=redis.pcall(${TOO_LONG});redis.pcall('lpush','n',1);return_ redis.error_reply(met.err)`,
      ])
        expect(inTransaction(script(text)).join(''), text).to.match(/^-LIMIT .*\r\n\$-1\r\n$/);
    });

    it('is like that of a search: a limit of Piazza undoes the transaction, and one of RediSearch does not', () => {
      client.say('FT.CREATE i SCHEMA t TEXT');
      const deep = `FT.AGGREGATE i * APPLY ${'('.repeat(2_000)}1${')'.repeat(2_000)} AS x`;
      expect(inTransaction(deep).join('')).to.match(/^-LIMIT .*\r\n\$-1\r\n$/);
      expect(inTransaction('FT.SEARCH i * LIMIT 0').join('')).to.match(/^\*2\r\n:1\r\n-LIMIT requires/);
    });
  });
