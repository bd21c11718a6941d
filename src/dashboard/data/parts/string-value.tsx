/** The editor for the value of a string key. */
import { useMemo, useState } from 'preact/hooks';

import { isCut, scalarOf, startOf, type Text, argOf } from '../../replies.ts';
import { useAction, useAsked, useRefresh } from '../../io/requests.ts';
import { runOne } from '../../io/commands.ts';
import { Form, ErrorMessage } from '../../parts/widgets.tsx';
import { amount } from '../../state-text.ts';
import { markOf, unchanged } from '../edit.ts';
import { apply } from '../io/elements.ts';
import type { Located } from '../io/keyspace.ts';
import { secondsIn } from '../typed-numbers.ts';
import { type Draft, draftOf, valuesOf } from '../value-draft.ts';
import { Field, StoredNow, type ValueProps } from './fields.tsx';
import type { Typing } from './typed.tsx';

/** One reading of the value, which is undefined if the key is gone. */
interface Reading {
  readonly stored: Text | undefined;
}

/** The stored value. `note` replaces it by a value that was just written, until the next reading arrives. */
function useStored({ located: { database, key }, facts }: ValueProps) {
  const [loads, load] = useRefresh();
  const read = async (): Promise<Reading> => ({ stored: scalarOf(await runOne(['GET', key], { database })) });
  const { value: reading, error } = useAsked(read, [facts, loads]);
  const [saved, setSaved] = useState<Reading & { readonly after: Reading | undefined }>();
  const latest = saved !== undefined && saved.after === reading ? saved : reading;
  const isSaved = saved !== undefined && saved.stored === latest?.stored;
  return { latest, isSaved, error, load, note: (stored: string) => setSaved({ stored, after: reading }) };
}

/** A time to live that the user has typed is saved with the value. */
function expiryOf(seconds: string | undefined): readonly string[] {
  if (seconds === undefined) return ['KEEPTTL'];
  return seconds === '' ? [] : ['EX', secondsIn(seconds)];
}

type StringProps = ValueProps & { readonly typing: Typing };

export function StringValue(props: StringProps) {
  const reading = useStored(props);
  const isAbsent = reading.latest?.stored === undefined && props.typing.typed.value === undefined;
  return isAbsent ? <ErrorMessage text={reading.error} /> : <Editor {...props} reading={reading} />;
}

type EditorProps = StringProps & { readonly reading: ReturnType<typeof useStored> };

/** Saves a draft in place of the value `seen`. After a refusal the value is read again, so that the page shows it. */
async function save(
  { located, typing, reading, onChanged }: EditorProps,
  draft: Draft,
  seen: Text | undefined,
): Promise<void> {
  const [value = ''] = valuesOf([draft]);
  await apply(located, {
    checks: [unchanged(['GET', located.key], seen)],
    writes: [['SET', located.key, value, ...expiryOf(typing.typed.seconds)]],
  }).catch((refusal: unknown) => {
    reading.load();
    throw refusal;
  });
  reading.note(value);
  typing.type({ value: undefined, seconds: undefined });
  onChanged();
}

function Editor(props: EditorProps) {
  const { facts, typing, isReadOnly, reading } = props;
  const { value: typed } = typing.typed;
  // While no reading is at hand, the value that the user has begun to edit stands for it.
  const { stored } = reading.latest ?? { stored: typed?.over };
  const untouched = useMemo(() => draftOf(stored ?? ''), [stored]);
  const { start, isRunning, error } = useAction(facts);
  const { over, draft } = typed ?? { over: stored, draft: untouched };
  const isOvertaken = markOf(over) !== markOf(stored);
  const onChange = (changed: Draft): void =>
    typing.type({ value: changed.text === untouched.text ? undefined : { over, draft: changed } });
  return (
    <Form class="value" onSubmit={() => start(() => save(props, draft, stored))}>
      <Field
        name="Value"
        draft={draft}
        stored={over}
        onChange={isReadOnly || isCut(over) ? undefined : onChange}
      />
      {isOvertaken && (stored === undefined ? <p>This key is gone.</p> : <StoredNow value={stored} />)}
      <div class="tools">
        <Remarks {...props} refusal={error} />
        <span class="gap" />
        <button class="main" hidden={isReadOnly} disabled={typed === undefined || isRunning}>
          {isOvertaken ? 'Save anyway' : 'Save'}
        </button>
      </div>
    </Form>
  );
}

function Remarks({
  located,
  typing,
  reading,
  refusal,
}: EditorProps & { readonly refusal: string | undefined }) {
  const { value, seconds } = typing.typed;
  const stored = reading.latest?.stored ?? '';
  return (
    <>
      {startOf(stored).startsWith('HYLL') && <Estimate located={located} stored={stored} />}
      <ErrorMessage text={refusal ?? reading.error} />
      {reading.isSaved && value === undefined && seconds === undefined && <output>Saved.</output>}
    </>
  );
}

/** Shows the estimated cardinality of a string that begins like a HyperLogLog. */
function Estimate({
  located: { database, key },
  stored,
}: {
  readonly located: Located;
  readonly stored: Text;
}) {
  const { value, error } = useAsked(() => runOne(['PFCOUNT', key], { database }), [stored]);
  if (value === undefined) return <ErrorMessage text={error} />;
  return <p>A HyperLogLog of about {amount(Number(argOf(value)), 'element', 'elements')}.</p>;
}
