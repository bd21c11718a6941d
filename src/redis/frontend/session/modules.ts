/** The Redis modules whose commands are built in. Applications check the module list before they use these commands. */
import { Pairs, type Reply } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import type { CommandMetadata } from '../../commands/command-metadata.ts';
import type { Module } from '../../datatypes/data-type.ts';
import { TYPE_MODULES } from '../../datatypes/table.ts';
import { REDIS_8, type RedisVersion } from '../../../common/redis-version.ts';

const MODULES: readonly Module[] = [
  ...TYPE_MODULES,
  { name: 'search', version: 21_020, hasRedisVersion: true, group: 'search' },
];

interface Server {
  readonly hasSearch?: boolean;
  readonly settings: { readonly redisVersion: RedisVersion };
}

const VERSION_IN_REDIS_8 = 80_400;

const modulesOf = ({ hasSearch = false, settings }: Server): readonly Module[] =>
  MODULES.filter(({ group }) => hasSearch || group !== 'search').map((module) =>
    module.hasRedisVersion === true && settings.redisVersion === REDIS_8
      ? { ...module, version: VERSION_IN_REDIS_8 }
      : module,
  );

/** The name of the module that provides a command; undefined for a core Redis command. */
export const moduleNameOf = ({ group }: CommandMetadata): string | undefined =>
  MODULES.find((module) => module.group === (group === 'suggestion' ? 'search' : group))?.name;

/** The modules for `MODULE LIST` and `HELLO`. As in Redis, a built-in module has an empty path. */
export const moduleListOf = (server: Server): Reply =>
  modulesOf(server).map(
    ({ name, version }) =>
      new Pairs([
        ['name', Buffer.from(name)],
        ['ver', version],
        ['path', EMPTY],
        ['args', []],
      ]),
  );

/** The fields of `INFO modules`. */
export const moduleFieldsOf = (server: Server): readonly (readonly [name: string, value: string])[] =>
  modulesOf(server).map(({ name, version }) => [
    'module',
    `name=${name},ver=${version},api=1,filters=0,usedby=[],using=[],options=[]`,
  ]);
