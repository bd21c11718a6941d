/** The programs on a Node.js that has only the English data of ICU, as some systems build it. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import { piazzaServers } from '../../support/processes/piazza-servers.ts';
import { programFile } from '../../support/processes/program.ts';
import { toolOutput } from '../../support/processes/tools.ts';

const PRELOAD = `
  Intl.Segmenter.supportedLocalesOf = (locales) => [locales].flat().filter((locale) => locale.startsWith("en"));
  Intl.Segmenter.prototype.segment = () => process.kill(process.pid, "SIGSEGV");`;

const SMALL_ICU = `NODE_OPTIONS=--import=data:text/javascript,${encodeURIComponent(PRELOAD)}`;

describe('a Node.js without the full data of ICU', () => {
  for (const name of ['piazza-server', 'coordination-server', 'piazza-client'] as const)
    it(`shows the help of ${name}`, async () => {
      const help = await toolOutput('env', [SMALL_ICU, process.execPath, programFile(name), '--help']);
      expect(help).to.include(name);
    });

  it('refuses Chinese by name, and goes on', async () => {
    const [server] = piazzaServers(1);
    server.prefix = ['env', SMALL_ICU];
    await server.start();
    const redis = new Redis({
      host: server.host,
      port: server.port,
      protocol: 2,
      retryStrategy: () => undefined,
    });
    const say = (line: string): Promise<unknown> => {
      const [name, ...args] = line.split(' ');
      return redis.call(name, ...args).catch(({ message }) => message);
    };
    try {
      await say('FT.CREATE i LANGUAGE_FIELD l SCHEMA t TEXT');
      expect(await say('FT.SEARCH i 北京 LANGUAGE chinese')).to.include('nodejs-full-i18n');
      expect(await say('FT.CREATE z LANGUAGE chinese SCHEMA t TEXT')).to.include('nodejs-full-i18n');
      await say('HSET d t 北京 l chinese');
      expect(await say('FT.SEARCH i *')).to.match(/the document "d".*nodejs-full-i18n/);
      await say('HDEL d l');
      expect(await say('FT.SEARCH i 北京 NOCONTENT')).to.deep.equal([1, 'd']);
    } finally {
      redis.disconnect();
      await server.remove();
    }
  });
});
