import { expect } from 'chai';

import { OK } from '../../../src/common/reply.ts';
import { complete } from '../../../src/cli/repl/prompt.ts';
import type { Cluster, Terminal } from '../../../src/cli/world.ts';
import { RefusedError, UnreachableError } from '../../../src/client/errors.ts';
import { mapCluster, stringWorld, told } from '../string-world.ts';

const person: Terminal = {
  out: true,
  err: false,
  color: false,
  newline: true,
  columns: () => 80,
  rows: () => 24,
};
const pipe: Terminal = { ...person, out: false, newline: false };

/** Types the lines; answers with everything that was written, and the prompts that were shown. */
async function typed(cluster: Cluster, lines: readonly (string | Buffer)[], terminal = person) {
  const prompts: string[] = [];
  const left = [...lines];
  const world = stringWorld(cluster, {
    terminal,
    converse: () => ({
      next: (prompt) => {
        prompts.push(prompt);
        return Promise.resolve(left.shift());
      },
      onInterrupt: () => () => undefined,
      close: () => Promise.resolve(),
    }),
  });
  const result = await told(world);
  return { ...result, out: result.out.replace(/^piazza-client.*\n/, ''), prompts };
}

describe('the prompt', () => {
  it('runs the commands of the command line', async () => {
    const { out, status, prompts } = await typed(mapCluster(), [
      'put colour "o c"',
      'get colour',
      'get colour --json',
      'quit',
      'get colour',
    ]);
    expect(out).to.equal('inserted\no c\n{"key":"colour","value":"o c","encoding":"utf8"}\n');
    expect(status).to.equal(0);
    expect(prompts[0]).to.equal('127.0.0.1:7000> ');
  });

  it('runs its own commands and those of Redis in the database that was selected', async () => {
    const databases: unknown[] = [];
    const note = (options?: { readonly database?: number | undefined }): Promise<undefined> => {
      databases.push(options?.database);
      return Promise.resolve(undefined);
    };
    const cluster = mapCluster({
      get: (_, options) => note(options),
      command: (_, options) => note(options),
    });
    const { prompts } = await typed(cluster, ['select 5', 'get k', 'TTL k', 'SELECT 0', 'get k'], pipe);
    expect(databases).to.deep.equal([5, 5, 0]);
    expect(prompts.slice(0, 2)).to.deep.equal(['127.0.0.1:7000> ', '127.0.0.1:7000[5]> ']);
  });

  it('logs in as a command does', async () => {
    const logins: unknown[] = [];
    const world = stringWorld(mapCluster(), {
      connect: ({ user, password }) => {
        logins.push([user, password]);
        return Promise.resolve(mapCluster());
      },
      converse: () => ({
        next: () => Promise.resolve(undefined),
        onInterrupt: () => () => undefined,
        close: () => Promise.resolve(),
      }),
    });
    const login = ['--user', 'app', '--password', 'one'];
    await told(world, ...login);
    await told(world, 'get', 'a', ...login);
    expect(logins).to.deep.equal([
      ['app', 'one'],
      ['app', 'one'],
    ]);
  });

  it('keeps no line with a password', async () => {
    let isKept = (_: string): boolean => true;
    const world = stringWorld(mapCluster(), {
      converse: ({ worthKeeping }) => {
        isKept = worthKeeping;
        return {
          next: () => Promise.resolve(undefined),
          onInterrupt: () => () => undefined,
          close: () => Promise.resolve(),
        };
      },
    });
    await told(world);
    const lines = ['AUTH one', 'hello 3 auth app one', 'acl setuser app >one', 'ACL LIST', 'get auth'];
    expect(lines.filter((line) => isKept(line))).to.deep.equal(['ACL LIST', 'get auth']);
  });

  it('hands every other word to the cluster, and prints as redis-cli does', async () => {
    const asked: unknown[] = [];
    const cluster = mapCluster({
      command: (args, options) => {
        asked.push([args.map(String), options?.purpose]);
        return Promise.resolve(args[0]?.toString() === 'GET' ? Buffer.from('v') : OK);
      },
    });
    const { out } = await typed(cluster, ["GET 'a b'", 'set k "\\x41"']);
    expect(out).to.equal('"v"\nOK\n');
    expect(asked.slice(1)).to.deep.equal([
      [['GET', 'a b'], 'read'],
      [['set', 'k', 'A'], 'write'],
    ]);
  });

  it('sends the bytes of a line as they are, and refuses those that it would lose', async () => {
    const sent: string[] = [];
    const cluster = mapCluster({
      command: (args) => {
        sent.push(args.map((arg) => arg.toString('latin1')).join(' '));
        return Promise.resolve(OK);
      },
    });
    const wrong = (line: string): Buffer => Buffer.from(line, 'latin1');
    const { err } = await typed(
      cluster,
      [wrong('SET M\xfc \xdf'), wrong('put M\xfc 1'), 'SET a 1\u00002'],
      pipe,
    );
    expect(sent).to.deep.equal(['SET M\xfc \xdf']);
    expect(err).to.deep.equal([
      'these bytes are not UTF-8 text: use SET and GET for them',
      'a zero byte must be written as "\\x00"',
    ]);
  });

  it('may send again what only asks, and nothing else', async () => {
    const purposes: unknown[] = [];
    const cluster = mapCluster({
      command: (_, options) => {
        purposes.push(options?.purpose);
        return Promise.resolve(OK);
      },
    });
    const purposesOf = async (...lines: readonly string[]): Promise<readonly unknown[]> => {
      purposes.length = 0;
      await typed(cluster, lines, pipe);
      return purposes;
    };
    const asking = ['strlen k', 'BITCOUNT k', 'object encoding k', 'SCAN 0', 'PING', 'piazza status'];
    expect(await purposesOf(...asking)).to.deep.equal(asking.map(() => 'read'));
    const ordering = [
      'incr k',
      'GETEX k',
      'FLUSHALL',
      'publish c m',
      'client kill id 1',
      'piazza drain a',
      'NIX k',
    ];
    expect(await purposesOf(...ordering)).to.deep.equal(ordering.map(() => 'write'));
  });

  it('goes on after a refusal, wrong arguments, and quotes that do not close', async () => {
    const cluster = mapCluster({ command: () => Promise.reject(new RefusedError('ERR', 'no such thing')) });
    const { err, status } = await typed(cluster, ['NIX', '', '   ', 'put k', 'get "k'], pipe);
    expect(err[0]).to.equal('(error) ERR no such thing');
    expect(err.at(-1)).to.equal('unbalanced quotes');
    expect(status).to.equal(2);
  });

  it('leaves with 0 where a person has seen what failed', async () => {
    expect((await typed(mapCluster(), ['get nix', 'quit'])).status).to.equal(0);
    expect((await typed(mapCluster(), ['get nix', 'quit'], pipe)).status).to.equal(1);
  });

  it('says that the cluster is away, shows it, and goes on when it is back', async () => {
    let away = true;
    const cluster = mapCluster({
      get: () =>
        away ? Promise.reject(new UnreachableError('nobody there')) : Promise.resolve(Buffer.from('v')),
      put: () => {
        away = false;
        return Promise.resolve('inserted');
      },
    });
    const { err, prompts, out } = await typed(cluster, ['get k', 'put k v', 'get k']);
    expect(err).to.deep.equal(['UNREACHABLE nobody there']);
    expect(prompts.map((prompt) => prompt.includes('not connected'))).to.deep.equal([
      false,
      true,
      false,
      false,
    ]);
    expect(out).to.equal('inserted\nv\n');
  });

  it('does not take commands that would change the connection', async () => {
    const { err } = await typed(mapCluster(), ['SUBSCRIBE x', 'client reply off'], pipe);
    expect(err).to.have.length(2);
  });

  it('prints raw into a pipe', async () => {
    const cluster = mapCluster({ command: () => Promise.resolve(Buffer.from('v')) });
    expect((await typed(cluster, ['GET k'], pipe)).out).to.equal('v\n');
  });

  it('runs no line of a pipe behind a transaction that it has refused', async () => {
    const asked: string[] = [];
    const cluster = mapCluster({ command: (args) => Promise.resolve(asked.push(String(args[0]))) });
    for (const terminal of [pipe, { ...person, isInputPiped: true }]) {
      const { status, err } = await typed(cluster, ['multi', 'decrby balance 10', 'discard'], terminal);
      expect([status === 0, asked.includes('decrby')]).to.deep.equal([false, false]);
      expect(err.at(-1)).to.include('were not run');
    }
  });

  it('takes help for a value behind a command', async () => {
    expect((await typed(mapCluster(), ['put k help', 'get k'], pipe)).out).to.equal('inserted\nhelp\n');
  });

  it('has help', async () => {
    expect((await typed(mapCluster(), ['help'])).out).to.contain('put KEY VALUE');
  });

  it('completes the first word, in the case in which it was begun', () => {
    expect(complete('stat')).to.deep.equal([['status '], 'stat']);
    expect(complete('keyr')[0]).to.deep.equal(['keyrange ', 'keyrange-read ']);
    expect(complete('SETN')[0]).to.deep.equal(['SETNX ']);
    expect(complete('setn')[0]).to.deep.equal(['setnx ']);
    expect(complete('get k')[0]).to.deep.equal([]);
  });
});
