/** Translates Redis directives whose meaning depends on other directives into Piazza's equivalents. */
import { serverSettings } from '../../common/config/server-settings.ts';
import { DATABASES_PRESET } from '../../redis/keyspace/database.ts';
import { firstNameOf } from '../../redis/settings/settings.ts';
import { MAX_LAG, REPLICAS_TO_WRITE } from '../../redis/settings/tuning.ts';
import type { Complaint, Directive } from './directives.ts';
import { moduleSettingsOf } from './modules.ts';

type Directives = readonly (Directive | Complaint)[];

export function withEquivalents(directives: Directives): Directives {
  const last = (...names: readonly string[]): Directive | undefined =>
    directives.filter((one) => typeof one !== 'string').findLast(({ name }) => names.includes(name));
  const isSo = (one: Directive | undefined, value: string): one is Directive =>
    one?.args.join(' ').toLowerCase() === value;
  const cluster = last('cluster-enabled');
  const bind = last('bind');
  const socket = last('unixsocket');
  // `bind ""` together with a Unix socket means that clients get no TCP port.
  const isUnbound = isSo(bind, '') && bind.args.length === 1 && socket !== undefined && !isSo(socket, '');
  const dropped = isUnbound ? ['bind', 'port', 'tls-port'] : [];
  // A maximum lag of 0 disables `min-replicas-to-write`.
  const isGuardOff = isSo(last(MAX_LAG, 'min-slaves-max-lag'), '0');
  // `min-copies` is an alias of `min-replicas`. Use the name that the file uses, because different values under the two
  // names are an error, which a line from CONFIG REWRITE could cause.
  const option = last('min-replicas')?.name ?? 'min-copies';
  // An explicit `min-replicas 1` overrides the default of two replicas in clusters of three hosts.
  // `min-replicas-to-write 0` must not restore that default.
  const least = isSo(last(option), '1') ? 1 : 0;
  return [
    // Placed before the other lines, which override them.
    ...directives.flatMap((one) => (typeof one === 'string' ? [] : moduleSettingsOf(one))),
    ...directives
      .filter((one) => typeof one === 'string' || !dropped.includes(one.name))
      .flatMap((one) =>
        typeof one === 'string' || (isGuardOff && one.args.join() !== '0')
          ? [one]
          : [one, ...asCopies(one, option, least)],
      ),
    ...(isUnbound ? [inPlaceOf(bind, 'port', '0')] : []),
    ...moreDatabases(cluster, last('cluster-databases'), last('databases')),
  ];
}

/**
 * Translates `min-replicas-to-write N` into `option` with N + 1, since Piazza counts the master as a replica. 0, the
 * default of both settings, becomes `least`.
 */
function asCopies(directive: Directive, option: string, least: number): readonly Directive[] {
  if (firstNameOf(directive.name) !== REPLICAS_TO_WRITE) return [];
  const replicas = directive.args.join(' ');
  if (!/^\d+$/.test(replicas)) return [];
  const copies =
    Number(replicas) === 0 ? least : Math.min(Number(replicas) + 1, serverSettings.minCopies.max);
  return [{ ...directive, name: option, args: [Buffer.from(`${copies}`)] }];
}

/** `cluster-databases` only raises the number of databases: a lower one could hide keys that Piazza already has. */
function moreDatabases(
  ...[cluster, wanted, given]: readonly (Directive | undefined)[]
): readonly Directive[] {
  if (wanted === undefined || cluster?.args.join().toLowerCase() !== 'yes') return [];
  const count = Number(wanted.args.join());
  return count > Number(given?.args.join() ?? DATABASES_PRESET)
    ? [inPlaceOf(wanted, 'databases', `${count}`)]
    : [];
}

const inPlaceOf = ({ line = 'the command line' }: Directive, name: string, value: string): Directive => ({
  name,
  args: [Buffer.from(value)],
  line,
});
