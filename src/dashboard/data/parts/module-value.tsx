/** A value of a module's type: the fields that describe it, below the chart of a series or the members of a vector set. */
import type { ConsoleReply } from '../../../common/message/console.ts';
import { runOne } from '../../io/commands.ts';
import { useAsked } from '../../io/requests.ts';
import { ErrorMessage } from '../../parts/widgets.tsx';
import { isList, scalarOf, shownText } from '../../replies.ts';
import { fieldsOf, SUGGESTIONS, TIME_SERIES, VECTOR_SET } from '../module-types.ts';
import type { ValueProps } from './fields.tsx';
import { SeriesChart } from './series-chart.tsx';
import { VectorMembers } from './vector-members.tsx';

interface ModuleProps extends ValueProps {
  /** The command that describes the value. */
  readonly info: string;
}

export function ModuleValue({ located, facts, info }: ModuleProps) {
  const { database, key } = located;
  const { value: fields, error } = useAsked(
    async () => fieldsOf(await runOne([info, key], { database })),
    [facts],
  );
  if (fields === undefined) return <ErrorMessage text={error} />;
  if (facts.type === SUGGESTIONS) return <p class="soft">FT.SUGGET finds the suggestions for a prefix.</p>;
  return (
    <>
      {facts.type === TIME_SERIES && facts.size > 0 && <SeriesChart located={located} fields={fields} />}
      {facts.type === VECTOR_SET && <VectorMembers located={located} facts={facts} />}
      <div class="rows">
        <table aria-label="Properties">
          <tbody>
            {[...fields].map(([name, field]) => (
              <tr key={name}>
                <td class="soft">{name}</td>
                <td class="key">{fieldText(field) || '–'}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </>
  );
}

/** Labels and rules are lists of lists. */
const fieldText = (field: ConsoleReply | undefined): string =>
  isList(field)
    ? field.map(fieldText).join(field.some(isList) ? ', ' : ' ')
    : shownText(scalarOf(field) ?? '');
