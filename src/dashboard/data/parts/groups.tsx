/** The consumer groups of a stream, and the consumers of one of them. */
import { useState } from 'preact/hooks';

import { durationText } from '../../../common/text/amounts.ts';
import { isPartial, shownName, startOf } from '../../replies.ts';
import { useAsked } from '../../io/requests.ts';
import { runOne } from '../../io/commands.ts';
import { Headings, ErrorMessage } from '../../parts/widgets.tsx';
import { grouped } from '../../state-text.ts';
import type { Facts, Located } from '../io/keyspace.ts';
import { type Info, infosOf } from '../stream.ts';

interface GroupsProps {
  readonly located: Located;
  /** The key's type, size and TTL. Each reload creates a new object, which reruns the effects that depend on it. */
  readonly facts: Facts;
}

export function Groups({ located, facts }: GroupsProps) {
  const { database, key } = located;
  const { value = [], error } = useAsked(() => runOne(['XINFO', 'GROUPS', key], { database }), [facts]);
  const [chosen, choose] = useState<string>();
  const groups = infosOf(value);
  if (groups.length === 0) return <ErrorMessage text={error} />;
  return (
    <div class="card groups">
      <table aria-label="Consumer groups">
        <Headings names={['Consumer group', 'Consumers', 'Pending', 'Lag', 'Last delivered ID']} />
        <tbody>
          {groups.map((group) => {
            const name = startOf(group.get('name'));
            const isOpen = name === chosen;
            return [
              <tr key={name} class={isOpen ? 'open' : ''} onClick={() => choose(isOpen ? undefined : name)}>
                <td>
                  <button class="key" aria-expanded={isOpen}>
                    <span>{shownName(name)}</span>
                  </button>
                </td>
                <td>{countOf(group, 'consumers')}</td>
                <td>{countOf(group, 'pending')}</td>
                <td>{countOf(group, 'lag')}</td>
                <td class="key">{startOf(group.get('last-delivered-id'))}</td>
              </tr>,
              isOpen ? <Consumers located={located} facts={facts} group={name} /> : undefined,
            ];
          })}
          {isPartial(value) ? <Note text={MORE} /> : undefined}
        </tbody>
      </table>
    </div>
  );
}

function Consumers({ located: { database, key }, facts, group }: GroupsProps & { readonly group: string }) {
  const { value = [], error } = useAsked(
    () => runOne(['XINFO', 'CONSUMERS', key, group], { database }),
    [facts],
  );
  return (
    <>
      {infosOf(value).map((consumer, at) => (
        <tr key={at} class="consumer">
          <td class="key" colSpan={2}>
            <bdi>{shownName(consumer.get('name') ?? '')}</bdi>
          </td>
          <td>{countOf(consumer, 'pending')}</td>
          <td colSpan={2}>idle for {durationText(Number(startOf(consumer.get('idle'))))}</td>
        </tr>
      ))}
      {error !== undefined || isPartial(value) ? <Note text={error ?? MORE} /> : undefined}
    </>
  );
}

const MORE = 'There are more than can be shown.';

const Note = ({ text }: { readonly text: string }) => (
  <tr class="consumer">
    <td colSpan={5}>{text}</td>
  </tr>
);

/** A count may be nil: Redis does not know a group's lag if entries after its last delivered id were deleted. */
function countOf(info: Info, name: string): string {
  const count = info.get(name);
  return count === undefined ? 'unknown' : grouped(Number(startOf(count)));
}
