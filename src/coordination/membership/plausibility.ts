/**
 * Rejects messages from slaves that cannot be true. Otherwise one message could stop the coordination server for good,
 * since the server stops when a slave knows a later epoch (configuration version) than its own metadata log.
 *
 *     a partition that the cluster does not have           its link is closed
 *     a later epoch, from a store that is not known here   refused: only known stores can prove our log outdated (N4)
 */
import type { Partition, SlaveId } from '../../common/ids.ts';
import type { FromSlave, Registration } from '../../common/message/control.ts';
import { hasMember, type Member, sameMember } from '../../common/view.ts';
import { namedIn } from '../reconfiguration/holders.ts';
import { configurationAt, type LinkId, noteRateLimited, settingsOf, type State } from '../state.ts';
import { named, phrase } from '../../common/text/phrase.ts';

type Of<K extends FromSlave['kind']> = Extract<FromSlave, { readonly kind: K }>;

interface Item {
  readonly partition: Partition;
}

const one = ({ partition }: Item): readonly Partition[] => [partition];
const each = (items: readonly Item[]): readonly Partition[] => items.map(({ partition }) => partition);
const none = (): readonly Partition[] => [];

/** The partitions that a message is about. */
const partitionsIn: { readonly [K in FromSlave['kind']]: (message: Of<K>) => readonly Partition[] } = {
  register: ({ adopted, former = [], damaged }) => [
    ...each(adopted),
    ...each(former),
    ...(damaged?.partitions ?? []),
  ],
  fenced: ({ answers }) => each(answers),
  outdated: one,
  serving: ({ items }) => each(items),
  elected: ({ items }) => each(items),
  confirm: ({ partitions }) => partitions,
  grown: one,
  'grow-dropped': one,
  unfit: one,
  report: none,
  usage: none,
  health: none,
  vetoing: none,
  'fatal-command': none,
  'users-heard': none,
  'login-refused': none,
  request: none,
  'hand-over': none,
  'step-down': none,
  leaving: none,
  digests: ({ items }) => each(items),
  damaged: ({ partitions }) => partitions,
  failed: none,
  'other-history': none,
};

/** Returns false if the message cannot come from a slave of this cluster. Then its link is closed. */
export function isPossible(state: State, link: LinkId, message: FromSlave): boolean {
  const { partitions } = settingsOf(state);
  // The cast is safe: the function is looked up by the kind of the message.
  const read = partitionsIn[message.kind] as (message: FromSlave) => readonly Partition[];
  const odd = read(message).find((partition) => partition >= partitions);
  if (odd === undefined) return true;
  const slave = message.kind === 'register' ? message.slave : state.links.get(link);
  const text = phrase`${named(slave ?? 'an unknown slave')} was disconnected: it named partition ${odd}, but the cluster has only ${partitions}`;
  noteRateLimited(state, 'refused', text, { level: 'warn', ...(slave && { slave }) });
  state.effects.push({ kind: 'close-link', link });
  return false;
}

/**
 * Whether to trust a slave that reports a newer epoch than the metadata log has, which stops this server. The slave is
 * trusted if the metadata log knows its store, or has assigned no partition yet. Ignoring other slaves is safe: if the
 * metadata log really is outdated, its partitions are assigned to absent slaves, and stay unavailable.
 */
export function canJudgeMetadata(state: State, { slave, store }: Registration): boolean {
  const { slaves, configurations } = state.view;
  const member = { slave, store } as Member; // The store id was validated by the codec.
  return (
    configurations.every(({ epoch }) => epoch === 0) ||
    slaves.get(slave)?.store === store ||
    configurations.some((configuration) => hasMember(configuration, member)) ||
    [...state.intentions.values()].some((intention) =>
      namedIn(intention).some((one) => sameMember(one, member)),
    )
  );
}

/**
 * Whether this slave could hold a replica of the partition. Any slave could if the metadata log has never assigned it.
 */
export function mayHold(state: State, slave: SlaveId, partition: Partition): boolean {
  const intention = state.intentions.get(partition);
  const { epoch, members } = configurationAt(state, partition);
  const asked = intention?.kind === 'fence' ? intention.ask : members;
  return epoch === 0 || asked.some((member) => member.slave === slave);
}
