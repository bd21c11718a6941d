/**
 * The prompt: `piazza-client` without a command.
 *
 *     127.0.0.1:7000> put colour ochre          the commands of the command line, in lower case
 *     inserted
 *     127.0.0.1:7000> GET colour                any other word is a Redis command, as in redis-cli
 *     "ochre"
 *
 * A failed command does not end the prompt. If the cluster cannot be reached, the prompt says so until a command
 * succeeds again. If the input is a pipe, replies are printed raw, and the exit status is that of the last command that
 * failed. At a terminal it is always 0, since the user has seen the errors.
 */
import { clientSettings } from '../../common/config/client-settings.ts';
import { variableOf } from '../../common/config/setting.ts';
import { splitInline } from '../../redis/resp/inline.ts';
import { PiazzaError } from '../../client/errors.ts';
import { commandNames } from '../commands/index.ts';
import { withServer } from '../default-server.ts';
import { clusterOf } from '../log-in.ts';
import { replyOf } from '../../client/io/own-connection.ts';
import { isUtf8 } from '../../common/io/plain-text.ts';
import { runRedisCommand } from './redis-command.ts';
import { isForPrompt, redisCommands } from './command-traits.ts';
import { explain } from '../run-errors.ts';
import { type Global, type Settings, settingsOf } from '../settings.ts';
import { type Cluster, exit, type ExitStatus, type World } from '../world.ts';

type RunCommand = (
  argv: readonly string[],
  world: World,
  otherwise: (global: Global) => Promise<ExitStatus>,
) => Promise<ExitStatus>;

const OWN_COMMANDS: readonly string[] = ['help', 'select', 'quit', 'exit'];

/** Commands without which the following lines would do something else. */
const PRECONDITIONS: readonly string[] = ['MULTI', 'WATCH', 'SELECT', 'AUTH', 'HELLO'];

const HELP = `put KEY VALUE [--ttl SECONDS]   get KEY        delete KEY     where KEY
status [--watch]                ring           keyrange       keyrange-read
events [--follow]               drain ID       forget ID      forfeit PARTITION
veto ID on|off                  import FILE    export FILE    restore FILE
select DATABASE                 help           quit

COMMAND --help says more. Quotes as in redis-cli: "a b\\n\\x00" or 'a b'.
Any other word, or one in capitals, is a Redis command: SET, GET, TTL, INCR, ...
`;

/** Lines with a password are not written to the history file. */
const SECRET = /^\s*(auth|hello|acl\s+setuser|config\s+set\s+\S*pass)/i;

export async function converse(global: Global, world: World, runCommand: RunCommand): Promise<ExitStatus> {
  const settings = await withServer(await settingsOf(global, world), world);
  const cluster = await clusterOf(settings, world);
  const prompt = new Prompt({ settings, cluster, world, runCommand });
  try {
    return await prompt.run();
  } finally {
    await cluster.close();
  }
}

interface Parts {
  readonly settings: Settings;
  readonly cluster: Cluster;
  readonly world: World;
  readonly runCommand: RunCommand;
}

class Prompt {
  readonly #parts: Parts;
  #connected = true;
  #database: number;
  #status: ExitStatus = exit.done;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#database = parts.settings.database;
  }

  async run(): Promise<ExitStatus> {
    const { world } = this.#parts;
    const lines = world.converse({ complete, worthKeeping: (line) => !SECRET.test(line) });
    try {
      if (world.terminal.out) await this.#greet();
      for (;;) {
        const line = await lines.next(this.#text());
        if (line === undefined || world.signal.aborted) return this.#ended();
        const interruption = new AbortController();
        const forget = lines.onInterrupt(() => {
          interruption.abort();
        });
        const goesOn = await this.#take(line, AbortSignal.any([world.signal, interruption.signal]));
        forget();
        if (!goesOn) return this.#ended();
      }
    } finally {
      await lines.close();
    }
  }

  #ended(): ExitStatus {
    return this.#isInteractive ? exit.done : this.#status;
  }

  get #isInteractive(): boolean {
    const { out, isInputPiped } = this.#parts.world.terminal;
    return out && !isInputPiped;
  }

  /** Reports an unreachable cluster at once, not at the first command. */
  async #greet(): Promise<void> {
    const { world, cluster } = this.#parts;
    await world.out(`piazza-client ${world.version}; help lists the commands\n`);
    await this.#guarded(async () => {
      await cluster.command(['PING'], { purpose: 'read', signal: world.signal, timeoutMs: 1_000 });
      return exit.done;
    });
  }

  #text(): string {
    const place = `${this.#parts.settings.addresses[0] ?? ''}${this.#database === 0 ? '' : `[${this.#database}]`}`;
    return this.#connected ? `${place}> ` : `${place} (not connected)> `;
  }

  /** Executes one input line. Returns false if the user wants to quit. */
  async #take(line: string | Buffer, signal: AbortSignal): Promise<boolean> {
    const { world } = this.#parts;
    const bytes = Buffer.from(line);
    const split = splitInline(bytes);
    // Redis ends a line at its first zero byte, and the rest would be lost silently.
    const hasZero = bytes.includes(0);
    if (split.kind === 'broken' || hasZero) {
      world.complain(hasZero ? 'a zero byte must be written as "\\x00"' : 'unbalanced quotes');
      this.#status = exit.usage;
      return true;
    }
    const [first] = split.args;
    if (first === undefined) return true;
    const arg = first.toString('latin1');
    if (['quit', 'exit'].includes(arg.toLowerCase())) return false;
    const own = commandNames.includes(arg) || arg.startsWith('-');
    const status = await this.#guarded(() => {
      if (arg.toLowerCase() === 'help') return this.#help();
      if (arg.toLowerCase() === 'select') return this.#select(split.args, signal);
      return own ? this.#runOwn(split.args, signal) : this.#runRaw(split.args, signal);
    });
    if (status !== exit.done) this.#status = status;
    return status === exit.done || this.#goesOnAfterFailure(arg.toUpperCase());
  }

  #goesOnAfterFailure(name: string): boolean {
    if (this.#isInteractive || !PRECONDITIONS.includes(name)) return true;
    this.#parts.world.complain(`stopped: the lines after ${name} depend on it, and were not run`);
    return false;
  }

  async #help(): Promise<ExitStatus> {
    await this.#parts.world.out(HELP);
    return exit.done;
  }

  /**
   * The prompt tracks the database itself, and passes it with each command. SELECT is sent only to check that this user
   * can use the database.
   */
  async #select(args: readonly Buffer[], signal: AbortSignal): Promise<ExitStatus> {
    const { world, settings } = this.#parts;
    await replyOf(args, settings, { ...world, signal });
    this.#connected = true;
    this.#database = Number(String(args[1]));
    await world.out('OK\n');
    return exit.done;
  }

  async #runOwn(args: readonly Buffer[], signal: AbortSignal): Promise<ExitStatus> {
    const { world, cluster, settings, runCommand } = this.#parts;
    if (!args.every(isUtf8)) {
      world.complain('these bytes are not UTF-8 text: use SET and GET for them');
      return exit.usage;
    }
    const { timeoutMs, json } = settings;
    // The command uses the prompt's connection, and must not close it.
    const shared: Cluster = withoutClose(cluster, (connected) => {
      this.#connected = connected;
    });
    const terminal = { ...world.terminal, newline: true };
    const env = {
      ...world.env,
      [variableOf(clientSettings.connect)]: settings.addresses.join(','),
      [variableOf(clientSettings.database)]: `${this.#database}`,
    };
    const here: World = { ...world, signal, terminal, env, connect: () => Promise.resolve(shared) };
    const options = ['--timeout', String(timeoutMs), ...(json ? ['--json'] : [])];
    const texts = args.map((arg) => arg.toString('utf8'));
    // `--timeout` may be given only once, so one in the line replaces the prompt's.
    const before = texts.some((arg) => arg.startsWith('--timeout')) ? options.slice(2) : options;
    return runCommand([...before, ...texts], here, () => Promise.resolve(exit.done));
  }

  async #runRaw(args: readonly Buffer[], signal: AbortSignal): Promise<ExitStatus> {
    const { world, cluster, settings } = this.#parts;
    const texts = args.map((arg) => arg.toString('latin1'));
    if (!isForPrompt(texts)) {
      world.complain(
        `${texts[0] ?? ''} needs a connection of its own, which this prompt does not have: use redis-cli instead`,
      );
      return exit.refused;
    }
    const call = { signal, timeoutMs: settings.timeoutMs };
    await runRedisCommand(args, {
      world,
      cluster,
      call,
      json: false,
      target: settings,
      database: this.#database,
    });
    this.#connected = true;
    return exit.done;
  }

  async #guarded(body: () => Promise<ExitStatus>): Promise<ExitStatus> {
    const { world } = this.#parts;
    try {
      return await body();
    } catch (error) {
      if (error instanceof PiazzaError && error.name === 'RefusedError') {
        this.#connected = true;
        world.complain(`(error) ${error.code} ${error.message}`);
        return exit.refused;
      }
      const status = explain(error, world);
      if (status === exit.unreachable || status === exit.uncertain) this.#connected = false;
      return status;
    }
  }
}

/** Wraps the client so that `close` does nothing, and each call reports to `connected` whether it reached a server. */
function withoutClose(cluster: Cluster, connected: (is: boolean) => void): Cluster {
  const telling =
    <Args extends readonly unknown[], Result>(call: (...args: Args) => Promise<Result>) =>
    async (...args: Args): Promise<Result> => {
      try {
        const result = await call(...args);
        connected(true);
        return result;
      } catch (error) {
        if (error instanceof PiazzaError) connected(error.name === 'RefusedError');
        throw error;
      }
    };
  return {
    put: telling((...args: Parameters<Cluster['put']>) => cluster.put(...args)),
    get: telling((...args: Parameters<Cluster['get']>) => cluster.get(...args)),
    delete: telling((...args: Parameters<Cluster['delete']>) => cluster.delete(...args)),
    status: telling((...args: Parameters<Cluster['status']>) => cluster.status(...args)),
    where: telling((...args: Parameters<Cluster['where']>) => cluster.where(...args)),
    keyRanges: telling((...args: Parameters<Cluster['keyRanges']>) => cluster.keyRanges(...args)),
    ring: telling((...args: Parameters<Cluster['ring']>) => cluster.ring(...args)),
    events: telling((...args: Parameters<Cluster['events']>) => cluster.events(...args)),
    drain: telling((...args: Parameters<Cluster['drain']>) => cluster.drain(...args)),
    forget: telling((...args: Parameters<Cluster['forget']>) => cluster.forget(...args)),
    veto: telling((...args: Parameters<Cluster['veto']>) => cluster.veto(...args)),
    rescue: telling((...args: Parameters<Cluster['rescue']>) => cluster.rescue(...args)),
    forfeit: telling((...args: Parameters<Cluster['forfeit']>) => cluster.forfeit(...args)),
    scan: telling((...args: Parameters<Cluster['scan']>) => cluster.scan(...args)),
    command: telling((...args: Parameters<Cluster['command']>) => cluster.command(...args)),
    close: () => Promise.resolve(),
  };
}

/** Completes the first word of a line. Redis commands keep the case of what was typed. */
export function complete(typed: string): readonly [readonly string[], string] {
  if (/\s/.test(typed)) return [[], typed];
  const lower = typed !== typed.toUpperCase() || typed === '';
  const own = [...commandNames, ...OWN_COMMANDS].filter((name) => name.startsWith(typed));
  const redis = redisCommands
    .filter((name) => typed !== '' && name.startsWith(typed.toUpperCase()))
    .map((name) => (lower ? name.toLowerCase() : name))
    // KEYRANGE_READ is the same as our own keyrange-read.
    .filter((name) => !own.includes(name.replace('_', '-')));
  return [[...own, ...redis].map((name) => `${name} `), typed];
}
