/**
 * The names by which the clients of a server know its commands, after `rename-command` (S6).
 *
 *     a client's arguments ──realOf──► the arguments with the real name, or none: there is no such command
 *
 * A name is translated once, when the command arrives from a client or script. All later stages, including other
 * servers, see only real names. ACL rules also use real names, as in Redis.
 */
import { EMPTY } from '../../common/util/empty.ts';
import { commandMetadata } from './command-metadata.ts';
import { innermostAt } from '../resp/piazza/subcommands.ts';
import { commandOf } from './registry.ts';

/** Pairs of real name and new name, in lower-case latin1. An empty new name means that the command is disabled. */
export type Renames = readonly (readonly [real: string, name: string])[];

/** The maximum size of all renames. They are sent as one argument of a gateway's handshake, limited to 16 KiB. */
const ARG_BYTES_MAX = 16_000;

const WORD_START = 'names=';

/** Lower-cases ASCII letters only, as Redis does. */
const lowerCase = (name: Buffer): string =>
  name.toString('latin1').replaceAll(/[A-Z]+/g, (letters) => letters.toLowerCase());

const isCommand = (name: string): boolean => commandMetadata.has(name) && !name.includes('|');

export class CommandNames {
  readonly renames: Renames;
  /** Whether no fast-path command is renamed, so that the fast path may trust the names in a client's input. */
  readonly arePlainOnesReal: boolean;
  /**
   * Maps each name whose meaning has changed to the real command name, or to undefined if it no longer names a command.
   */
  readonly #meanings: ReadonlyMap<string, Buffer | undefined>;
  readonly #nameOf: ReadonlyMap<string, string>;
  readonly #longest: number;

  constructor(renames: Renames = []) {
    this.renames = renames;
    this.#nameOf = new Map(renames);
    this.#meanings = new Map([
      ...renames.map(([real]) => [real, undefined] as const),
      ...renames.flatMap(([real, name]) => (name === '' ? [] : [[name, Buffer.from(real)] as const])),
    ]);
    this.#longest = Math.max(0, ...[...this.#meanings.keys()].map(({ length }) => length));
    this.arePlainOnesReal = !renames.some(([real]) => mayBePlain(real));
  }

  /** Decodes the renames that the `words` getter encoded. All other arguments are ignored. */
  static among(args: readonly Buffer[]): CommandNames {
    const arg = args.map((one) => one.toString('latin1')).find((one) => one.startsWith(WORD_START));
    const pairs = arg?.slice(WORD_START.length).split(',') ?? [];
    return new CommandNames(
      pairs.map((pair) => {
        const [real = '', name = ''] = pair.split('=');
        return [real, Buffer.from(name, 'hex').toString('latin1')];
      }),
    );
  }

  get areReal(): boolean {
    return this.#longest === 0;
  }

  /** The renames, encoded for a gateway's handshake: one argument, or none if nothing is renamed. */
  get words(): readonly string[] {
    const pairs = this.renames.map(
      ([real, name]) => `${real}=${Buffer.from(name, 'latin1').toString('hex')}`,
    );
    return this.areReal ? [] : [`${WORD_START}${pairs.join(',')}`];
  }

  /** The names after applying `rename-command from to`, or Redis' error text if that directive is invalid. */
  after(from: Buffer, to: Buffer): CommandNames | string {
    const real = this.#commandNamed(from);
    if (real === undefined) return 'No such command in rename-command';
    const name = lowerCase(to);
    const others = new CommandNames([...this.renames.filter(([one]) => one !== real), [real, '']]);
    if (name === 'piazza' || others.#commandNamed(to) !== undefined)
      return 'Target command name already exists';
    const kept = others.renames.slice(0, -1);
    const names = new CommandNames(name === real ? kept : [...kept, [real, name]]);
    return names.words.join().length > ARG_BYTES_MAX ? 'all new names together are too long' : names;
  }

  #commandNamed(name: Buffer): string | undefined {
    const real = lowerCase(this.realNameOf(name) ?? EMPTY);
    return isCommand(real) ? real : undefined;
  }

  /**
   * Translates a name that a client sent to the real name. Undefined for the original name of a renamed or disabled
   * command.
   */
  realNameOf(name: Buffer): Buffer | undefined {
    if (this.areReal || name.length > this.#longest) return name;
    const lower = lowerCase(name);
    return this.#meanings.has(lower) ? this.#meanings.get(lower) : name;
  }

  /** Applies `realNameOf` to a whole command, even one wrapped in `PIAZZA ONCE …` or the like. */
  realOf(args: readonly Buffer[]): readonly Buffer[] | undefined {
    if (this.areReal) return args;
    const at = innermostAt(args);
    const name = args[at];
    if (name === undefined) return args;
    const real = this.realNameOf(name);
    if (real === undefined) return undefined;
    return real === name ? args : args.map((arg, place) => (place === at ? real : arg));
  }

  /** The name by which clients and their scripts know a command. */
  nameOf(real: string): string {
    return this.#nameOf.get(real) ?? real;
  }

  /** Whether the command was renamed or disabled. */
  isHidden(real: string): boolean {
    return this.#nameOf.has(real);
  }

  isDisabled(real: string): boolean {
    return this.#nameOf.get(real) === '';
  }
}

export const REAL_NAMES = new CommandNames();

function mayBePlain(real: string): boolean {
  const spec = commandOf(Buffer.from(real));
  return real === 'set' || real === 'ping' || (spec?.kind === 'read' && spec.group !== 'scripting');
}
