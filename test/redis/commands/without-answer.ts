import { adviceFor } from '../../../src/redis/commands/refused.ts';
import { commands } from '../../../src/redis/commands/registry.ts';

const built = new Set(
  commands.flatMap((spec) => [spec, ...(spec.subcommands ?? [])]).map(({ name }) => name),
);

/** Those of these names, as `COMMAND LIST` has them, that are neither built nor refused with advice. */
export const withoutReply = (names: readonly string[]): readonly string[] =>
  names.filter((name) => {
    const advice = adviceFor(name) ?? adviceFor(name.replace(/\|.*/, ''));
    return !built.has(name) && advice === undefined;
  });
