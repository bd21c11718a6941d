/** Shows a JSON document as a tree. Each row can be opened in a dialog, to edit or delete its value. */
import { useState } from 'preact/hooks';

import { useAction, useAsked } from '../../../io/requests.ts';
import { ErrorMessage } from '../../../parts/widgets.tsx';
import type { Chosen, Editing } from '../../kind.ts';
import { ElementDialog } from '../../parts/element-dialog.tsx';
import type { ValueProps } from '../../parts/fields.tsx';
import { addingTo, changing } from '../edits.ts';
import { readMatch, readRoot } from '../io/levels.ts';
import { indented, pathText, textIn } from '../text.ts';
import type { Value } from '../value.ts';
import { Branch } from './branch.tsx';

interface Opened {
  readonly editing: Editing;
  readonly chosen?: Chosen;
}

export function Tree({ located, facts, isReadOnly, onChanged }: ValueProps) {
  const { value: root, error } = useAsked(() => readRoot(located), [facts]);
  const [opened, open] = useState<Opened>();
  const opening = useAction(facts);
  const onOpen = (value: Value): void =>
    opening.start(async () => {
      const match = await readMatch(located, value);
      const row = { id: pathText(value.path), cells: [indented(textIn(match))] };
      open({ editing: changing(value, match), chosen: { row, rows: [row], size: 1 } });
    });
  const onAdd = (parent: Value): void => open({ editing: addingTo(parent) });
  return (
    <div class="tree">
      <ErrorMessage text={error ?? opening.error} />
      {root && (
        <ul aria-label="Document">
          <Branch located={located} value={root} onOpen={onOpen} onAdd={isReadOnly ? undefined : onAdd} />
        </ul>
      )}
      {opened && (
        <ElementDialog
          located={located}
          kind={opened.editing}
          chosen={opened.chosen}
          isReadOnly={isReadOnly}
          onChanged={onChanged}
          onClose={() => open(undefined)}
        />
      )}
    </div>
  );
}
