/**
 * The modules of Redis whose commands are built in. Programs look for their names before they use those commands.
 *
 * The modules are listed even while an upgrade of the cluster is unfinished. Programs ask once, when they connect, and
 * would remember a missing module. A write that comes too early gets an error that says what to do.
 */
import { Pairs, type Reply } from '../../common/reply.ts';
import { EMPTY } from '../../common/util/empty.ts';
import type { Facts } from '../commands/facts.ts';

interface Module {
  readonly name: string;
  /** 20809 is 2.8.9. */
  readonly version: number;
  /** The group of the module's commands in `facts.ts`. */
  readonly group: string;
}

const MODULES: readonly Module[] = [
  { name: 'ReJSON', version: 20_809, group: 'json' },
  { name: 'search', version: 21_020, group: 'search' },
];

interface Server {
  readonly hasSearch?: boolean;
}

const modulesOf = ({ hasSearch = false }: Server): readonly Module[] =>
  MODULES.filter(({ group }) => hasSearch || group !== 'search');

/** Undefined for a command of Redis itself. */
export const moduleNameOf = ({ group }: Facts): string | undefined =>
  MODULES.find((module) => module.group === group)?.name;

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
