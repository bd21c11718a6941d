/** The editor for the value of a string key. */
import { useMemo, useState } from 'preact/hooks';

import { isCut, scalarOf, startOf, type Text, argOf } from '../../replies.ts';
import { useAction, useAsked } from '../../io/requests.ts';
import { runOne } from '../../io/commands.ts';
import { Form, ErrorMessage } from '../../parts/widgets.tsx';
import { amount } from '../../state-text.ts';
import { unchanged } from '../edit.ts';
import { apply } from '../io/elements.ts';
import type { Located } from '../io/keyspace.ts';
import { type Draft, draftOf, valuesOf } from '../value-draft.ts';
import { Field, type ValueProps } from './fields.tsx';

/**
 * The user's draft, and the stored value that it is based on. The draft is shown as long as the server has that value.
 */
interface Typed {
  readonly over: Text;
  readonly draft: Draft;
}

export function StringValue({ located, facts, onChanged }: ValueProps) {
  const { database, key } = located;
  const asked = useAsked(async () => scalarOf(await runOne(['GET', key], { database })), [facts]);
  const stored = asked.value;
  const untouched = useMemo(() => draftOf(stored ?? ''), [stored]);
  const [typed, type] = useState<Typed>();
  const [saved, setSaved] = useState<string>();
  const { start, isRunning, error } = useAction(facts);
  if (stored === undefined) return <ErrorMessage text={asked.error} />;
  const draft = typed?.over === stored ? typed.draft : untouched;
  const save = async (): Promise<void> => {
    const [value = ''] = valuesOf([draft]);
    await apply(located, {
      checks: [unchanged(['GET', key], stored)],
      writes: [['SET', key, value, 'KEEPTTL']],
    });
    setSaved(value);
    onChanged();
  };
  const isChanged = draft.text !== untouched.text;
  return (
    <Form class="value" onSubmit={() => start(save)}>
      <Field
        name="Value"
        draft={draft}
        stored={stored}
        onChange={isCut(stored) ? undefined : (changed) => type({ over: stored, draft: changed })}
      />
      <div class="tools">
        {startOf(stored).startsWith('HYLL') && <Estimate located={located} stored={stored} />}
        <ErrorMessage text={error} />
        {saved === stored && !isChanged ? <output>Saved.</output> : undefined}
        <span class="gap" />
        <button class="main" disabled={!isChanged || isRunning}>
          Save
        </button>
      </div>
    </Form>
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
