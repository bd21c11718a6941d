/** What a dispatcher needs to know of its process, where no test asks for it. It also works in a browser. */
import { Accounts } from '../../../src/redis/acl/accounts.ts';
import { openUsers } from '../../../src/redis/acl/users.ts';
import type { Clock } from '../../../src/common/runner.ts';
import type { DispatcherOptions } from '../../../src/redis/frontend/session/dispatcher.ts';
import { Interpreter } from '../../../src/redis/frontend/scripting/interpreter.ts';
import { Settings } from '../../../src/redis/settings/settings.ts';
import { DatasetState } from '../../../src/redis/frontend/session/dataset-state.ts';

/** There is only the user `default`, and no password. */
export function openAccounts(): Accounts {
  const accounts = new Accounts({
    passwords: { hash: (password) => password, random: (digits) => '0'.repeat(digits) },
    isProtected: false,
  });
  accounts.replace(openUsers);
  return accounts;
}

/** Unless it gets a clock, time stands still while its scripts run. So their steps are limited. */
export const interpreter = (clock = (): number => 0): Interpreter =>
  new Interpreter({ clock, log: () => undefined, steps: 1_000_000, translates: true });

export const dispatcherOptionsOf = (clock: Clock): DispatcherOptions => ({
  version: '0.1.0',
  configuration: new Settings(),
  clock,
  accounts: openAccounts(),
  dataset: new DatasetState(),
  random: () => 0,
  scripts: interpreter(),
  info: (_, own) => own,
});
