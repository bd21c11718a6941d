/** The coordination server's metadata log without one of its rules: what is durable, who keeps it, and who may lead. */
import type { Bug } from '../bug.ts';
import { KEEPING } from '../worlds.ts';

const VOTER = 'src/common/metadata-log/voter.ts';
const LEADERSHIP = 'src/coordination/election/leadership.ts';
const QUORUM_CHECK = 'src/coordination/election/quorum-check.ts';
const NOMINATION = 'src/coordination/election/nomination.ts';
const LEADING = 'src/coordination/election/election.ts';
const VOTER_CHANGE = 'src/coordination/election/voter-change.ts';
const WRITER = 'src/coordination/election/metadata-log-writer.ts';

export const metadataLog: readonly Bug[] = [
  {
    name: 'last-contact-is-believed-at-once',
    rule: 'J13',
    leavesOut:
      'After a pause, old messages of a leader count as a contact, and the operator is told of too small a loss.',
    test: 'test/system/failover/last-contact.test.ts',
    edits: [
      {
        file: 'src/coordination/election/contact-tracker.ts',
        find: 'this.#at = before.wallMs;',
        replace: 'this.#at = wallMs;',
      },
    ],
  },
  {
    name: 'metadata-log-told-before-a-majority-has-it',
    rule: 'J1',
    leavesOut: 'A change is announced as soon as one voter has it: it is lost together with that directory.',
    worlds: KEEPING,
    edits: [
      {
        file: WRITER,
        find: 'if (this.#isOver || !areMajority(part.lists, has)) break;',
        replace: 'if (this.#isOver || ![...this.#contacts.keys()].some(has)) break;',
      },
    ],
  },
  {
    name: 'voter-answers-before-its-disk',
    rule: 'J1',
    leavesOut: 'A voter says that it has what a crash can still make it forget.',
    worlds: KEEPING,
    edits: [
      {
        file: VOTER,
        find: "this.#whenDurable(() => answer({ kind: 'kept', mark: this.#durable }));",
        replace: "answer({ kind: 'kept', mark: this.#record });",
      },
    ],
  },
  {
    name: 'metadata-log-change-on-top-of-anything',
    rule: 'J2',
    leavesOut: 'A voter takes a change wherever it stands: what was changed before is missing there.',
    worlds: KEEPING,
    edits: [
      {
        file: VOTER,
        find: 'const fits = isWhole || (hasMetadataLog && compare(known, after) === 0);',
        replace: 'const fits = isWhole || hasMetadataLog;',
      },
      {
        file: WRITER,
        find: 'const first = mark.isWhole ? this.#entries.findIndex(({ part }) => isAt(part.after, mark.at)) : -1;',
        replace: 'const first = mark.isWhole && this.#entries.length > 0 ? 0 : -1;',
      },
    ],
  },
  {
    name: 'two-leaders-for-a-term',
    rule: 'J3',
    leavesOut: 'A voter supports whoever asks, also under a term that it has given to another server.',
    isOfElections: true,
    edits: [
      {
        file: VOTER,
        find: 'const isGiven = term > known || (term === known && leader === supported);',
        replace: 'const isGiven = term >= known;',
      },
    ],
  },
  {
    name: 'voter-obeys-an-older-term',
    rule: 'J3',
    leavesOut: 'A voter takes changes of a leader, although it has supported a later one.',
    test: 'test/coordination/election/metadata-log-writer.test.ts',
    edits: [
      {
        file: VOTER,
        find: 'if (term >= supported && isNews && fits) {',
        replace: 'if (isNews && fits) {',
      },
    ],
  },
  {
    name: 'own-metadata-log-for-the-newest',
    rule: 'J4',
    leavesOut: 'A server goes on with the metadata log in its own directory, whoever has a newer one.',
    isOfElections: true,
    edits: [
      {
        file: LEADING,
        find: 'if (own.isWhole && compare(own.at, best.at) === 0) return',
        replace: 'if (own.isWhole) return',
      },
    ],
  },
  {
    name: 'only-the-new-voters-count',
    rule: 'J6',
    leavesOut: 'While the voters change, a majority of the new ones is enough.',
    test: 'test/coordination/election/metadata-log-writer.test.ts',
    edits: [
      {
        file: 'src/common/metadata-log/votes.ts',
        find: 'lists.length > 0 && lists.every(',
        replace: 'lists.length > 0 && lists.slice(0, 1).every(',
      },
    ],
  },
  {
    name: 'voters-change-without-a-question',
    rule: 'J6',
    leavesOut:
      'The voters change although nobody knows whether those who stay are there, and have everything.',
    test: 'test/coordination/election/voter-change.test.ts',
    guardedBy: 'the rest of J6: a change that a majority does not have is never told.',
    edits: [
      {
        file: VOTER_CHANGE,
        find: 'if (next === undefined || !this.#isConfirmed(writer, [list, next], now)) return;',
        replace: 'if (next === undefined) return;',
      },
    ],
  },
  {
    name: 'released-voter-forgets-everything',
    rule: 'J7',
    leavesOut: 'A directory that is no longer a voter does not remember who has replaced it.',
    test: 'test/common/metadata-log/voter.test.ts',
    guardedBy: 'J6: whoever is left of the old voters is rarely a majority.',
    edits: [
      {
        file: VOTER,
        find: 'this.#write(WITHOUT_METADATA_LOG, { term, at, lists, isWhole: false });',
        replace: 'this.#write(WITHOUT_METADATA_LOG, NOTHING);',
      },
    ],
  },
  {
    name: 'stands-although-there-is-a-leader',
    rule: 'J9',
    leavesOut:
      'A server wants to lead whether it and the others hear a leader or not: healthy ones are replaced.',
    worlds: { servers: 3 },
    edits: [
      {
        file: LEADERSHIP,
        find: 'if (!hasOtherServers(this.#context) && !this.#resignation.isAbstaining(now)) return now;',
        replace: 'return now;',
      },
      {
        file: LEADING,
        find: '.filter(([voter]) => this.#callbacks.isLed?.(voter) !== true)',
        replace: '',
      },
    ],
  },
  {
    name: 'supports-others-beside-its-leader',
    rule: 'J9',
    leavesOut: 'A voter that hears its leader supports another server as well.',
    test: 'test/coordination/election/leadership.test.ts',
    edits: [
      {
        file: LEADERSHIP,
        find: 'return this.hasQuorum(now) || this.#resignation.isAbstaining(now) || followsAnother;',
        replace: 'return false;',
      },
    ],
  },
  {
    name: 'starved-leader-steps-aside',
    rule: 'U9',
    leavesOut: 'A leader on a starved machine steps aside when replies are late.',
    test: 'test/coordination/election/election-timer.test.ts',
    guardedBy: 'simulated coordination servers, whose timers are never late.',
    edits: [
      {
        file: QUORUM_CHECK,
        find: '(this.#electionTimeoutMs() + (this.#context.options.slackMs?.() ?? 0))',
        replace: 'this.#electionTimeoutMs()',
      },
    ],
  },
  {
    name: 'leader-that-hears-nobody-stays',
    rule: 'J10',
    leavesOut: 'A leader that can be heard, but hears nobody, never steps aside, so nobody can replace it.',
    test: 'test/coordination/election/election-timer.test.ts',
    guardedBy: 'cuts that heal: soon the leader hears the others again.',
    edits: [
      {
        file: QUORUM_CHECK,
        find: '    if (now > this.#repliesDue(this.#confirmed.at, UNANSWERED_TIMEOUTS)) election.stepDown();\n',
        replace: '',
      },
    ],
  },
  {
    name: 'absent-server-loses-its-vote',
    rule: 'J15',
    leavesOut:
      'The vote of a server that is away goes to slaves: when it returns, two of three may be no majority.',
    worlds: { servers: 3, slaves: 3, kinds: ['crash-in-turn'], troubledMs: 3_000 },
    edits: [{ file: NOMINATION, find: 'candidates: [...candidates, ...kept]', replace: 'candidates' }],
  },
  {
    name: 'gateway-counts-as-a-server',
    rule: 'J16',
    leavesOut: 'A mere gateway completes the majority with which a server founds a cluster.',
    test: 'test/coordination/election/leadership.test.ts',
    edits: [
      { file: 'src/coordination/election/callers.ts', find: ' && isGatewayOnly !== true', replace: '' },
    ],
  },
  {
    name: 'leaders-word-without-a-question',
    rule: 'J8',
    leavesOut: 'A leader gives its word without asking whether somebody else leads.',
    isOfElections: true,
    edits: [
      {
        file: WRITER,
        find: '    this.#words.push({ number: this.#lastCheck, then });\n',
        replace: '    then();\n',
      },
    ],
  },
];
