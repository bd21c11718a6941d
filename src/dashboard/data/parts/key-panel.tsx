/** The panel for one key: its type, size, partition, time to live and value. */
import { useRef } from 'preact/hooks';

import { bytesText } from '../../../common/text/amounts.ts';
import { hueOf, type Theme } from '../../hues.ts';
import { useAction, useAsked, useRefresh } from '../../io/requests.ts';
import { runOne } from '../../io/commands.ts';
import { shown } from '../../keys.ts';
import { Form, ErrorMessage } from '../../parts/widgets.tsx';
import type { Scene } from '../../scene.ts';
import { amount, placeText, slotsText } from '../../state-text.ts';
import { deleteKey, DOCUMENT, factsOf, type Located, setExpiry, unitsOf } from '../io/keyspace.ts';
import { KINDS } from '../kinds.ts';
import { MODULE_TYPES } from '../module-types.ts';
import { DocumentValue } from './document-value.tsx';
import { Elements } from './elements.tsx';
import { Delete, Seconds, Type, type ValueProps } from './fields.tsx';
import { Groups } from './groups.tsx';
import { ModuleValue } from './module-value.tsx';
import { StringValue } from './string-value.tsx';
import type { Typing } from './typed.tsx';
import { useKeyPartition } from '../../io/key-partition.ts';

interface KeyPanelProps {
  readonly scene: Scene;
  readonly theme: Theme;
  readonly located: Located;
  readonly typing: Typing;
  readonly isReadOnly: boolean;
  readonly onEdited: () => void;
  readonly onDeleted: () => void;
}

export function KeyPanel({ scene, theme, located, typing, isReadOnly, onEdited, onDeleted }: KeyPanelProps) {
  const { database, key } = located;
  const [loads, load] = useRefresh();
  const { value, error } = useAsked(async () => (await factsOf(database, [key]))[0] ?? GONE, [loads]);
  // A reload that gets no answer keeps the value on the page, and with it an open dialog and what was typed there.
  const latest = useRef(value);
  latest.current = value ?? latest.current;
  const facts = typeof latest.current === 'object' ? latest.current : undefined;
  const reload = (): void => {
    load();
    onEdited();
  };
  const shared = { located, typing, isReadOnly, onChanged: reload };
  return (
    <section class="card panel" aria-label="Key">
      <header>
        {facts && <Type type={facts.type} />}
        <h2 class="key">{shown(key)}</h2>
        <button onClick={() => typing.leave(reload)}>Reload</button>
      </header>
      <ErrorMessage text={typeof value === 'string' ? value : error} />
      {facts && (
        <>
          <p class="place soft">
            <Size located={located} facts={facts} />
            {scene.settings.partitions > 1 ? (
              <Place scene={scene} theme={theme} located={located} />
            ) : undefined}
          </p>
          <Lifetime {...shared} facts={facts} onDeleted={onDeleted} />
          {facts.type === 'stream' ? <Groups located={located} facts={facts} /> : undefined}
          <Value {...shared} facts={facts} />
        </>
      )}
    </section>
  );
}

const GONE = 'This key is gone.';

function Value(props: ValueProps & { readonly typing: Typing }) {
  const { type } = props.facts;
  if (type === DOCUMENT) return <DocumentValue {...props} />;
  const info = MODULE_TYPES.get(type)?.info;
  if (info !== undefined) return <ModuleValue {...props} key={type} info={info} />;
  const kind = KINDS.get(type);
  return kind === undefined ? <StringValue {...props} /> : <Elements {...props} key={type} kind={kind} />;
}

type LifetimeProps = ValueProps & Pick<KeyPanelProps, 'typing' | 'onDeleted'>;

function Lifetime({ located, facts, typing, isReadOnly, onChanged, onDeleted }: LifetimeProps) {
  const typed = typing.typed.seconds;
  const type = (seconds: string | undefined): void => typing.type({ seconds });
  const { start, error } = useAction(facts);
  const save = async (): Promise<void> => {
    if (typed === undefined) return;
    await setExpiry(located, typed);
    type(undefined);
    onChanged();
  };
  return (
    <Form class="tools" onSubmit={() => start(save)}>
      <Seconds
        value={typed ?? (facts.ttlMs < 0 ? '' : `${Math.ceil(facts.ttlMs / 1_000)}`)}
        onChange={isReadOnly ? undefined : type}
      />
      {typed === undefined ? undefined : <button class="main">Set</button>}
      <span class="gap" />
      {!isReadOnly && <Delete what="key" onDelete={() => start(() => deleteKey(located).then(onDeleted))} />}
      <ErrorMessage text={error} />
    </Form>
  );
}

function Size({ located: { database, key }, facts }: Pick<ValueProps, 'located' | 'facts'>) {
  const units = unitsOf(facts.type);
  // The memory usage is not shown if the user may not query it.
  const { value: bytes } = useAsked(() => runOne(['MEMORY', 'USAGE', key], { database }), [facts]);
  if (units === undefined) return <b>{bytesText(facts.size)}</b>;
  return (
    <>
      <b>{amount(facts.size, ...units)}</b>
      {typeof bytes === 'number' ? ` · about ${bytesText(bytes)}` : ''}
    </>
  );
}

function Place({ scene, theme, located }: Pick<KeyPanelProps, 'scene' | 'theme' | 'located'>) {
  const partition = useKeyPartition(located.key, scene.settings, located.database);
  if (partition === undefined) return undefined;
  return (
    <>
      <i class="dot" style={{ background: hueOf(scene, theme, scene.rows[partition]?.members[0]) }} />{' '}
      {placeText(scene, partition)} <small>{slotsText(scene, partition)}</small>
    </>
  );
}
