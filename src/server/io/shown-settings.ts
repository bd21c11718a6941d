/** Applies the settings of `redis.conf`, and registers them with CONFIG under their Redis names. */
import type { Log } from '../../common/io/log.ts';
import type { RespServer } from '../../redis/frontend/connections/io/server.ts';
import { firstNameOf, type Live, type Settings } from '../../redis/settings/settings.ts';
import { idle } from '../../redis/settings/settings-table.ts';
import { REPLICAS_TO_WRITE } from '../../redis/settings/tuning.ts';
import type { Accounts } from '../../redis/acl/accounts.ts';
import type { MainFile } from '../config/io/command-line.ts';
import { RedisConf } from '../config/io/config-file.ts';
import { redisNames, secretNames } from '../config/redis-settings.ts';
import { replicasToWriteIn } from '../config/rewriting.ts';
import type { Setup } from '../config/setup.ts';
import type { CoordinationThread } from './coordination-thread.ts';
import { levelOf, LOGLEVEL, loglevelFor } from '../../redis/settings/loglevel.ts';

interface ShownSettingsDeps {
  readonly server: RespServer;
  readonly settings: Settings;
  readonly accounts: Accounts;
  readonly log: Log;
  readonly file: MainFile | undefined;
  readonly home: string;
  readonly coordination: CoordinationThread;
  /** The address that the server listens on if there is no `bind`. */
  readonly host: string;
  /** The directory for dumps. `live` has the settings that decide when they are written. */
  readonly dir: string;
  readonly live: Readonly<Record<string, Live>>;
}

export function applySettings(
  setup: Setup,
  { server, settings, accounts, log, file, home, coordination, host, dir, live }: ShownSettingsDeps,
): void {
  const { config, redis, isPlainOff, passedOver } = setup;
  const { maxclients } = redis;
  const allowed = maxclients === '' ? server.connectionsMax : server.limitClients(Number(maxclients));
  if (allowed < Number(maxclients))
    log.warn(
      `maxclients is ${allowed} instead of ${maxclients}, because this process may not open more files: raise ulimit -n, or LimitNOFILE=`,
    );
  // CONFIG GET shows ignored settings with their configured values, as it does after a CONFIG SET.
  settings.startWith([...[...passedOver].filter(([name]) => isIdle(firstNameOf(name))), ...setup.tuned]);
  const shown = redisNames.filter((name) => !secretNames.includes(name));
  settings.takeOver({
    facts: [
      ...shown.map((name) => [name, redis[name]] as const),
      ['maxclients', `${allowed}`],
      loglevelIn(setup),
      ['port', `${isPlainOff ? 0 : server.port}`],
      ['host', config.bind ?? host],
      ['dir', dir],
      // Report `yes` by default, since Piazza always logs every write to disk.
      ['appendonly', redis.appendonly || 'yes'],
      ['protected-mode', config.protectedMode],
      [REPLICAS_TO_WRITE, replicasToWriteIn(setup)],
    ],
    live: { ...live, [REPLICAS_TO_WRITE]: {} },
  });
  settings.follow(({ replicasToWrite }) =>
    coordination.follow({ logLevel: levelOf(settings.shownOf(LOGLEVEL)), replicasToWrite }),
  );
  settings.passwords.note(redis.requirepass || Buffer.from(config.password ?? '').toString('latin1'));
  settings.passwords.areShared = config.secretFile !== undefined;
  settings.filePath = file?.path ?? '';
  if (file === undefined) return;
  const conf = new RedisConf(file, { setup, home, settings, accounts, coordination, log });
  // Share the password: another server that missed the last CONFIG REWRITE may know only its hash.
  if (conf.last.version > 0) settings.notePassword(redis.requirepass, 'file');
  settings.noteRewritten(conf.last.values);
  settings.rewrites.attach(conf);
}

/** The effective `loglevel`, which `--log-level` may have overridden. */
const loglevelIn = ({ config, redis }: Setup): readonly [string, string] =>
  levelOf(redis.loglevel) === config.logLevel ? [LOGLEVEL, redis.loglevel] : loglevelFor(config.logLevel);

const isIdle = (name: string): boolean => idle.some(([one]) => one === name);
