/**
 * What the registry says of a command in a history: how many arguments it takes, which are keys, whether it only reads.
 * What it means is the judge's own business: see `commands.ts`.
 */
import { hasArity, keysOf as keysOfSpec } from '../../src/redis/commands/check.ts';
import { commands, type CommandSpec } from '../../src/redis/commands/registry.ts';

const specs: ReadonlyMap<string, CommandSpec> = new Map(
  commands.map((spec) => [spec.name.toUpperCase(), spec]),
);

const specOf = ([name = '']: readonly string[]): CommandSpec | undefined => specs.get(name.toUpperCase());

/** A command that is not registered, such as the judge's own FORFEIT, has one argument, its key. */
export function isComplete(args: readonly string[]): boolean {
  const spec = specOf(args);
  return spec === undefined ? args.length === 2 : hasArity(spec, args.length);
}

export function keysOf(args: readonly string[]): readonly string[] {
  const spec = specOf(args);
  if (spec === undefined) return args.slice(1, 2);
  return keysOfSpec(
    spec,
    args.map((arg) => Buffer.from(arg, 'latin1')),
  );
}

export const isRead = (args: readonly string[]): boolean => specOf(args)?.kind === 'read';
