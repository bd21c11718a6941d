/** The dialog that adds, changes or deletes an element of a collection. */
import { useState } from 'preact/hooks';

import { messageOf } from '../../../common/util/thrown.ts';
import { isCut, type Text } from '../../replies.ts';
import { useAction } from '../../io/requests.ts';
import { Dialog, ErrorMessage } from '../../parts/widgets.tsx';
import { CHANGED, type Edit, overruled } from '../edit.ts';
import { apply, type NewerValue, newerValueOf } from '../io/elements.ts';
import type { Located } from '../io/keyspace.ts';
import type { Chosen, Editing } from '../kind.ts';
import { cellOf } from '../kinds.ts';
import { type Draft, draftOf, valuesOf } from '../value-draft.ts';
import { BLANK, Delete, Fields, PairButtons, StoredNow } from './fields.tsx';

interface ElementDialogProps {
  readonly located: Located;
  readonly kind: Editing;
  /** The element to edit, or undefined when adding a new element. */
  readonly chosen: Chosen | undefined;
  readonly isReadOnly: boolean;
  /** Called after every edit, even a refused one, because a refusal may mean that the page is out of date. */
  readonly onChanged: () => void;
  readonly onClose: () => void;
}

const OPEN_AGAIN = 'It may have been moved or deleted: copy what you have typed, cancel, and open it again.';

/** Applies edits. After a refusal, `newer` is what another client has written, and the next edit replaces that. */
function useEdits(located: Located) {
  const [newer, setNewer] = useState<NewerValue>();
  const write = async (wanted: Edit): Promise<void> => {
    const edit = newer === undefined ? wanted : overruled(wanted, newer.reply);
    try {
      await apply(located, edit);
    } catch (refusal) {
      if (messageOf(refusal) !== CHANGED) throw refusal;
      const found = await newerValueOf(located, edit);
      setNewer(found);
      throw found === undefined ? new Error(`${CHANGED} ${OPEN_AGAIN}`) : refusal;
    }
  };
  return { newer, write };
}

export function ElementDialog(props: ElementDialogProps) {
  const { located, kind, chosen, onChanged, onClose } = props;
  const { key } = located;
  const { columns, units, places } = kind;
  const stored = chosen?.row.cells;
  const [untouched] = useState<readonly Draft[]>(
    () => stored?.map((cell, at) => draftOf(cellOf(columns[at], cell))) ?? columns.map(() => BLANK),
  );
  const [drafts, setDrafts] = useState(untouched);
  const [place, setPlace] = useState(places?.[0]);
  const { start, isRunning, error } = useAction();
  const { newer, write } = useEdits(located);
  const carryOut = (editOf: () => Edit | undefined): void =>
    start(async () => {
      const edit = editOf();
      if (edit === undefined) return;
      await write(edit).finally(onChanged);
      onClose();
    });
  const saving = (): Edit | undefined =>
    chosen ? kind.change?.(key, chosen, valuesOf(drafts)) : kind.add?.(key, valuesOf(drafts), place);
  const isUntouched = chosen !== undefined && drafts.every(({ text }, at) => text === untouched[at]?.text);
  const isFixed = stored !== undefined && !mayChange(props, stored);
  return (
    <Dialog
      class="wide"
      title={titleOf(units[0], chosen, isFixed)}
      onClose={onClose}
      onSubmit={() => carryOut(saving)}
    >
      <Fields names={columns} drafts={drafts} stored={stored} onChange={isFixed ? undefined : setDrafts} />
      {kind.hasPairs && !isFixed ? <PairButtons drafts={drafts} onChange={setDrafts} /> : undefined}
      {newer && <StoredNow value={newer.value} />}
      <ErrorMessage text={error} />
      <footer>
        <OtherChoices
          {...props}
          onPlace={setPlace}
          onDelete={(one) => carryOut(() => kind.remove?.(key, one))}
        />
        <span class="gap" />
        <button type="button" onClick={onClose}>
          Cancel
        </button>
        <button class="main" hidden={isFixed} disabled={isUntouched || isRunning}>
          {newer === undefined ? 'Save' : 'Save anyway'}
        </button>
      </footer>
    </Dialog>
  );
}

const mayChange = ({ kind, isReadOnly }: ElementDialogProps, stored: readonly Text[]): boolean =>
  !isReadOnly && kind.change !== undefined && !stored.some(isCut);

interface OtherChoicesProps extends ElementDialogProps {
  readonly onPlace: (place: string) => void;
  readonly onDelete: (chosen: Chosen) => void;
}

/** Where to put a new element, or the button that deletes an existing one. */
function OtherChoices({ kind: { places, units }, chosen, isReadOnly, onPlace, onDelete }: OtherChoicesProps) {
  if (chosen === undefined) return places && <Places places={places} onChoose={onPlace} />;
  return isReadOnly ? undefined : <Delete what={units[0]} onDelete={() => onDelete(chosen)} />;
}

const titleOf = (unit: string, chosen: Chosen | undefined, isFixed: boolean): string =>
  chosen === undefined ? `New ${unit}` : `${isFixed ? 'View' : 'Edit'} ${unit} ${chosen.row.id ?? ''}`;

interface PlacesProps {
  readonly places: readonly string[];
  readonly onChoose: (place: string) => void;
}

const Places = ({ places, onChoose }: PlacesProps) => (
  <select aria-label="Where" onChange={({ currentTarget }) => onChoose(currentTarget.value)}>
    {places.map((place) => (
      <option key={place}>{place}</option>
    ))}
  </select>
);
