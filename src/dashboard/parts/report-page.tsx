/** The shared layout of the pages that send a command to all servers and show the replies. */
import type { ServerReplies } from '../io/servers.ts';
import { amount } from '../state-text.ts';
import { Headings, ErrorMessage } from './widgets.tsx';

type Children = preact.ComponentChildren;

interface ReportPageProps {
  readonly title: string;
  /** A summary of the results, such as "12 connections". It is shown once a server has answered. */
  readonly found: string;
  readonly replies: ServerReplies;
  readonly tools?: Children;
  readonly children: Children;
}

export const ReportPage = ({ title, found, replies, tools, children }: ReportPageProps) => (
  <main class="page report">
    <header class="tools">
      <h2>
        {title} <small role="status">{progressText(found, replies)}</small>
      </h2>
      <span class="gap" />
      {tools}
      <button onClick={replies.reload}>Reload</button>
    </header>
    {replies.failures.map((text) => (
      <ErrorMessage key={text} text={text} />
    ))}
    {children}
  </main>
);

function progressText(found: string, { replies, failures, asked }: ServerReplies): string {
  if (asked === undefined) return 'loading…';
  if (replies.length === 0)
    return failures.some((text) => text.includes(': NOPERM '))
      ? 'your user may not see this'
      : 'no server has answered';
  return asked === 1 ? found : `${found} from ${replies.length} of ${amount(asked, 'server', 'servers')}`;
}

interface TableProps {
  readonly label: string;
  readonly class?: string;
  readonly headings: readonly string[];
  readonly children: Children;
}

export const Table = ({ label, class: name, headings, children }: TableProps) => (
  <div class="card rows">
    <table class={name} aria-label={label}>
      <Headings names={headings} />
      <tbody>{children}</tbody>
    </table>
  </div>
);

/** A filter field, which passes its text on in lower case. */
export const Filter = ({ onChange }: { readonly onChange: (text: string) => void }) => (
  <input
    type="search"
    placeholder="Filter"
    aria-label="Filter"
    onInput={({ currentTarget }) => onChange(currentTarget.value.toLowerCase())}
  />
);
