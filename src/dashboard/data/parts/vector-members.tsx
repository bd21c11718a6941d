/** A paged table of a vector set's members. Clicking a row shows the member's vector. */
import { useState } from 'preact/hooks';

import { useAction, useAsked } from '../../io/requests.ts';
import { bytesOf } from '../../keys.ts';
import { Dialog, ErrorMessage } from '../../parts/widgets.tsx';
import { startOf, type Text } from '../../replies.ts';
import { type Member, readMember, readMembers } from '../io/vector-set.ts';
import { draftOf } from '../value-draft.ts';
import { Cell, OpenCell } from './elements.tsx';
import { Fields, type ValueProps } from './fields.tsx';
import { FIRST_PAGE, Pager, Search, type Shown } from './paging.tsx';

export function VectorMembers({ located, facts }: Pick<ValueProps, 'located' | 'facts'>) {
  const [place, go] = useState(FIRST_PAGE);
  const [opened, open] = useState<readonly Text[]>();
  const opening = useAction(facts);
  const {
    value: page,
    error,
    isWaiting,
  } = useAsked(async (): Promise<Shown<Member>> => {
    const from = place.trail.at(-1) ?? (place.search === '' ? '-' : `[${bytesOf(place.search)}`);
    return { ...(await readMembers(located, from)), from, place };
  }, [place, facts]);
  const onOpen = (name: Text): void => opening.start(async () => open(await readMember(located, name)));
  return (
    <>
      <Search hint="Go to member" go={go} />
      <ErrorMessage text={error ?? opening.error} />
      {page && (
        <>
          <div class="rows" key={page.from} aria-busy={isWaiting}>
            <Table members={page.rows} onOpen={onOpen} />
          </div>
          <Pager page={page} size={facts.size} go={go} />
        </>
      )}
      {opened && <MemberDialog cells={opened} onClose={() => open(undefined)} />}
    </>
  );
}

interface TableProps {
  readonly members: readonly Member[];
  readonly onOpen: (name: Text) => void;
}

const Table = ({ members, onOpen }: TableProps) => (
  <table aria-label="Members">
    <thead>
      <tr>
        <th>Member</th>
        <th>Attributes</th>
        <th class="action" />
      </tr>
    </thead>
    <tbody>
      {members.map(({ name, attributes }) => (
        <tr key={startOf(name)} onClick={() => onOpen(name)}>
          <td class="key">
            <Cell text={name} isName />
          </td>
          <td class="key">
            <Cell text={attributes ?? ''} />
          </td>
          <OpenCell />
        </tr>
      ))}
    </tbody>
  </table>
);

const MemberDialog = ({
  cells,
  onClose,
}: {
  readonly cells: readonly Text[];
  readonly onClose: () => void;
}) => (
  <Dialog class="wide" title="View member" onClose={onClose} onSubmit={onClose}>
    <Fields
      names={['Member', 'Attributes', 'Vector']}
      drafts={cells.map(draftOf)}
      stored={cells}
      onChange={undefined}
    />
    <footer>
      <button>Close</button>
    </footer>
  </Dialog>
);
