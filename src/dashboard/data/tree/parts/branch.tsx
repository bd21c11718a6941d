/** A node of the JSON tree: one row for the value and, when it is expanded, a page of its members or elements. */
import { useState } from 'preact/hooks';

import { bytesText } from '../../../../common/text/amounts.ts';
import { isCut, shownText } from '../../../replies.ts';
import { useAsked } from '../../../io/requests.ts';
import { ErrorMessage } from '../../../parts/widgets.tsx';
import { amount } from '../../../state-text.ts';
import type { Located } from '../../io/keyspace.ts';
import { INDEX_HINT, PAGE_ROWS } from '../../kind.ts';
import { FIRST_PAGE, Pager, Search } from '../../parts/paging.tsx';
import { unitsIn } from '../edits.ts';
import { readLevel } from '../io/levels.ts';
import { pathText, stepText, textIn } from '../text.ts';
import type { Value } from '../value.ts';

interface BranchProps {
  readonly located: Located;
  /** The value to show. Each reload creates a new object, which makes the expanded children reload, too. */
  readonly value: Value;
  readonly onOpen: (value: Value) => void;
  /** Undefined if the user may change nothing. */
  readonly onAdd: ((parent: Value) => void) | undefined;
}

export function Branch(props: BranchProps) {
  const { value, onOpen, onAdd } = props;
  const { step, count } = value;
  const [isExpanded, expand] = useState(step === undefined);
  const name = <bdi class="key">{stepText(step)}</bdi>;
  const path = pathText(value.path);
  return (
    <li>
      <div class="node">
        {count === undefined ? (
          <span class="step">{name}</span>
        ) : (
          <button class="step" aria-expanded={isExpanded} onClick={() => expand(!isExpanded)}>
            {name}
          </button>
        )}
        <Summary value={value} hasText={count === undefined || !isExpanded} />
        {count === undefined || onAdd === undefined ? undefined : (
          <button class="soft" aria-label={`Add to ${path}`} onClick={() => onAdd(value)}>
            Add
          </button>
        )}
        <button class="soft" aria-label={`Open ${path}`} onClick={() => onOpen(value)}>
          Open
        </button>
      </div>
      {isExpanded && count !== undefined ? <Children {...props} key={value.type} /> : undefined}
    </li>
  );
}

function Summary({ value, hasText }: { readonly value: Value; readonly hasText: boolean }) {
  const { type, bytes, count, match } = value;
  const isLong = match === undefined || isCut(match);
  return (
    <span class="summary">
      {count === undefined ? undefined : <small>{amount(count, ...unitsIn(value))} </small>}
      {isLong ? <small class="cut">{bytesText(bytes)}</small> : undefined}
      {match === undefined && count === undefined ? <small>{type}</small> : undefined}
      {match !== undefined && hasText ? <bdi class="key">{shownText(textIn(match))}</bdi> : undefined}
    </span>
  );
}

function Children(props: BranchProps) {
  const { located, value } = props;
  const { type, count = 0 } = value;
  const [place, go] = useState(FIRST_PAGE);
  const { value: level, error, isWaiting } = useAsked(() => readLevel(located, value, place), [value, place]);
  const isPaged = count > PAGE_ROWS || place !== FIRST_PAGE || level?.next !== undefined;
  return (
    <div class="level">
      {isPaged ? <Search hint={type === 'array' ? INDEX_HINT : 'Name of a member'} go={go} /> : undefined}
      <ErrorMessage text={error} />
      <ul aria-busy={isWaiting}>
        {level?.rows.map((row) =>
          'path' in row ? (
            <Branch {...props} key={row.path} value={row} />
          ) : (
            <li key={row.sha1} class="node soft">
              A member with a name of {bytesText(row.bytes)} cannot be shown here.
            </li>
          ),
        )}
      </ul>
      {isPaged && level ? <Pager page={level} size={count} go={go} /> : undefined}
    </div>
  );
}
