/** Shows who is logged in at which server, with a button to log out. */
import { LOGGED_OUT, type Visitor } from '../../common/message/console.ts';
import { useAction, useAsked } from '../io/requests.ts';
import { fetchJson, POST } from '../io/commands.ts';
import { forgetTabState } from '../io/tab-state.ts';
import { shown } from '../keys.ts';
import { ErrorMessage } from './widgets.tsx';

/** `isReached` says whether the server is reachable. The login is fetched again whenever that changes. */
export const useVisitor = (isReached: boolean): Visitor | undefined =>
  useAsked(() => fetchJson<Visitor>('visitor', POST), [isReached]).value;

export function VisitorNote({ visitor }: { readonly visitor: Visitor | undefined }) {
  const { start, error } = useAction();
  // No error is shown here, because the page's banner already says why the server does not answer.
  if (visitor === undefined) return undefined;
  return (
    <p class="visitor">
      <small>
        <bdi>{shown(visitor.user)}</bdi>
        {visitor.server === undefined ? '' : ` at ${visitor.server}`}
      </small>
      {visitor.hasLogin && <button onClick={() => start(logOut)}>Log out</button>}
      <ErrorMessage text={error} />
    </p>
  );
}

/**
 * Logs out by sending dummy credentials. A browser forgets HTTP Basic credentials only when they are replaced, which
 * only an XMLHttpRequest can do.
 */
async function logOut(): Promise<void> {
  const request = new XMLHttpRequest();
  request.open('POST', 'logout', true, LOGGED_OUT, 'none');
  request.setRequestHeader('content-type', POST.headers['content-type']);
  await new Promise((resolve) => {
    request.onloadend = resolve;
    request.send();
  });
  if (request.status !== 200) throw new Error('You may still be logged in: close the browser.');
  // The tab remembers the open key and the pattern, which the next user may not be allowed to see.
  forgetTabState();
  // Clears the data from the screen, in case the next login is cancelled.
  document.body.replaceChildren('Logged out.');
  location.reload();
}
