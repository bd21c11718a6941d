/**
 * A command line like redis-cli, connected to a server of the user's choice. The history is not saved, because a line
 * may contain a password.
 */
import { useEffect, useRef, useState } from 'preact/hooks';

import type { ConsoleServer } from '../../common/message/console.ts';
import { messageOf } from '../../common/util/thrown.ts';
import { replyText, errorIn, shownText } from '../replies.ts';
import { useAsked } from '../io/requests.ts';
import { type Options, run } from '../io/commands.ts';
import { findServers } from '../io/servers.ts';
import { bytesOf } from '../keys.ts';
import type { Scene } from '../scene.ts';
import { serverText } from '../state-text.ts';
import { Form, ErrorMessage } from './widgets.tsx';

/** The most lines of history, and the length at which strings in replies are truncated. */
const LINES_MAX = 100;
const STRING_BYTES_MAX = 2 * 1024;

interface Outcome {
  readonly text: string;
  readonly isError: boolean;
}

interface Line {
  readonly number: number;
  readonly prompt: string;
  readonly typed: string;
  readonly outcome?: Outcome;
}

interface CommandLineProps {
  readonly scene: Scene;
  /** The component stays mounted while other pages are shown, so that it keeps its lines. */
  readonly isShown: boolean;
  readonly database: number;
  readonly onSelect: (database: number) => void;
  /** The database selector. */
  readonly children: preact.ComponentChildren;
}

export function CommandLine({ scene, isShown, database, onSelect, children }: CommandLineProps) {
  const { value: servers = [], error } = useAsked(
    async () => (isShown ? findServers() : undefined),
    [isShown, scene.head.epoch, scene.slaves.length],
  );
  const [chosen, choose] = useState<string>();
  const isGone =
    chosen !== undefined && servers.length > 0 && servers.every(({ address }) => address !== chosen);
  const server = (isGone ? undefined : chosen) ?? usualOf(servers, scene)?.address;
  const [lines, setLines] = useState<readonly Line[]>([]);
  const queue = useRef({ last: Promise.resolve(), count: 0 }).current;
  const prompt = `${server ?? ''}${database === 0 ? '' : `[${database}]`}>`;
  const enter = (typed: string): void => {
    const line = { number: (queue.count += 1), prompt, typed };
    const [, arg] = /^select\s+(\d+)$/i.exec(typed) ?? [];
    const selected =
      arg !== undefined && Number(arg) < (scene.settings.databases ?? 1) ? Number(arg) : undefined;
    if (selected !== undefined) onSelect(selected);
    setLines((before) => [...before, line].slice(-LINES_MAX));
    // Commands run in the order in which they were typed.
    queue.last = queue.last.then(async () => {
      const outcome = arg === undefined ? await outcomeOf(typed, { database, server }) : selection(selected);
      setLines((before) => before.map((one) => (one === line ? { ...line, outcome } : one)));
    });
  };
  if (!isShown) return undefined;
  return (
    <main class="page command-line">
      <header class="tools">
        <h2>Command line</h2>
        <span class="gap" />
        <select
          aria-label="Server"
          value={server}
          onChange={({ currentTarget }) => choose(currentTarget.value)}
        >
          {servers.map((one) => (
            <option key={one.address} value={one.address}>
              {serverText(one)}
            </option>
          ))}
        </select>
        {children}
        <button onClick={() => setLines([])}>Clear</button>
      </header>
      <ErrorMessage text={isGone ? `${chosen} is gone, so commands go to ${server}.` : error} />
      <Terminal lines={lines} prompt={prompt} onEnter={enter} />
    </main>
  );
}

/**
 * The default server: a gateway (proxy) if there is one, otherwise the master. With `piazza-server` there is no
 * separate gateway, since every server accepts every command.
 */
const usualOf = (servers: readonly ConsoleServer[], { rows }: Scene): ConsoleServer | undefined =>
  servers.find(({ slave }) => slave === undefined) ??
  servers.find(({ slave }) => slave === rows[0]?.members[0]) ??
  servers[0];

const selection = (database: number | undefined): Outcome =>
  database === undefined
    ? { text: '(error) ERR DB index is out of range', isError: true }
    : { text: 'OK', isError: false };

async function outcomeOf(typed: string, options: Options): Promise<Outcome> {
  // INFO and the other reports return readable text, which is printed unquoted, as in redis-cli.
  const isText = /^(info|client\s+(list|info)|cluster\s+(info|nodes)|piazza\s+status)\b/i.test(typed);
  const [reply = []] = await run([bytesOf(typed)], {
    ...options,
    cutAt: isText ? undefined : STRING_BYTES_MAX,
  }).catch((thrown: unknown) => [{ error: messageOf(thrown) }]);
  const text = isText && typeof reply === 'string' ? shownText(reply.replaceAll('\r', '')) : replyText(reply);
  return { text, isError: errorIn(reply) !== undefined };
}

interface TerminalProps {
  readonly lines: readonly Line[];
  readonly prompt: string;
  readonly onEnter: (typed: string) => void;
}

const STEPS: Readonly<Record<string, number>> = { ArrowUp: 1, ArrowDown: -1 };

function Terminal({ lines, prompt, onEnter }: TerminalProps) {
  const [typed, type] = useState('');
  /** How many lines back in the history the user has moved with the arrow keys. */
  const [back, setBack] = useState(0);
  const input = useRef<HTMLInputElement>(null);
  useEffect(() => input.current?.focus(), []);
  useEffect(() => input.current?.scrollIntoView({ block: 'nearest' }), [lines]);
  const onKeyDown = (event: KeyboardEvent): void => {
    const step = STEPS[event.key];
    if (step === undefined) return;
    event.preventDefault();
    const next = Math.min(lines.length, Math.max(0, back + step));
    setBack(next);
    type(lines[lines.length - next]?.typed ?? '');
  };
  const onSubmit = (): void => {
    if (typed.trim() !== '') onEnter(typed.trim());
    type('');
    setBack(0);
  };
  return (
    <div class="card terminal key">
      <ol aria-live="polite">
        {lines.map(({ number, prompt: then, typed: args, outcome }) => (
          <li key={number}>
            <span class="soft">{then}</span> <b>{args}</b>
            <pre class={outcome?.isError === true ? 'refusal' : ''} aria-busy={outcome === undefined}>
              {outcome?.text ?? '…'}
            </pre>
          </li>
        ))}
      </ol>
      <Form onSubmit={onSubmit}>
        <span class="soft">{prompt}</span>
        <input
          ref={input}
          aria-label="Command"
          placeholder={lines.length === 0 ? 'A command, such as INFO keyspace' : ''}
          autoComplete="off"
          autoCapitalize="off"
          spellcheck={false}
          value={typed}
          onInput={({ currentTarget }) => type(currentTarget.value)}
          onKeyDown={onKeyDown}
        />
      </Form>
    </div>
  );
}
