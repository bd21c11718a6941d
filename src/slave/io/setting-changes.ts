/** Asks the leader, over the control link, for changes of the function libraries, `maxmemory` and saved settings. */
import { LEADER_SILENT } from '../../common/message/order-errors.ts';
import { Failure } from '../../common/reply.ts';
import { PendingRequests, requestChange } from '../../gateway/io/leader-requests.ts';
import type { SettingChange } from '../../redis/frontend/config/setting-change.ts';
import type { ControlLink } from './control-link.ts';

/** The timeout for a reply. It exceeds the time that the coordination server waits for all servers to confirm. */
const REPLY_MS_MAX = 10_000;

/** The maximum number of pending changes. Each client has at most one. */
const CHANGES_MAX = 64;

const SHOWN_BY = {
  functions: 'FUNCTION LIST',
  maxmemory: 'CONFIG GET',
  settings: 'piazza-client events',
} as const;

type Control = Pick<ControlLink, 'isRegistered' | 'tell'>;

export class SettingChanges {
  readonly pending = new PendingRequests(CHANGES_MAX);
  readonly #control: () => Control;

  constructor(control: () => Control) {
    this.#control = control;
  }

  /** Resolves with the reason for a failure, or undefined on success. `by` names the client in the event log. */
  async request(
    change: SettingChange & { readonly kind: keyof typeof SHOWN_BY },
    by: string,
  ): Promise<string | undefined> {
    const control = this.#control();
    if (!control.isRegistered)
      return `${change.kind} cannot be changed while no coordination server is reached`;
    const hint = `use ${SHOWN_BY[change.kind]} to check whether the change was applied`;
    const route = {
      send: control.tell.bind(control),
      unanswered: new Failure(`ERR ${LEADER_SILENT}: ${hint}`),
      timeoutMs: REPLY_MS_MAX,
    };
    return requestChange(change, (args) => this.pending.ask(route, args, by));
  }
}
