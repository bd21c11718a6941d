/** Six short scenes that show how Piazza works, for somebody who sees it for the first time. */
import type { Setup } from './messages.ts';

export interface Step {
  readonly text: string;
  /** If set, the step starts a new simulated cluster with this setup. */
  readonly setup?: Setup;
  /** The step's actions. For `write` and `read` without a slave, the owner of the key is asked. */
  readonly acts?: readonly { readonly kind: string; readonly slave?: number }[];
  /** Plays `ms` of simulated time, at this speed. */
  readonly play?: { readonly ms: number; readonly speed: number };
}

export interface GuidedScene {
  readonly title: string;
  readonly steps: readonly Step[];
}

const three = (replication: string, copies: number): Setup => ({
  seed: 1,
  hasFaults: false,
  slaves: 3,
  replication,
  copies,
});

export const scenes: readonly GuidedScene[] = [
  {
    title: 'A write',
    steps: [
      {
        setup: three('successor', 2),
        text: 'Three slaves share 128 partitions, and each partition is a column. The outer ring shows its owner, which answers for its keys. The inner ring shows its replica. A slave keeps what it owns in its table “own”, and its replicas in “previous”.',
      },
      {
        acts: [{ kind: 'write' }],
        text: 'A client writes the key “hello”. Follow the arrows below: the owner sends the write to the replica, and both write it to their disks (squares). The client gets its OK only when both have it.',
      },
    ],
  },
  {
    title: 'A death',
    steps: [
      {
        setup: three('successor', 2),
        text: 'Every key is on two slaves. What happens when one of them is killed?',
      },
      {
        acts: [{ kind: 'crash', slave: 2 }],
        play: { ms: 120, speed: 0.04 },
        text: 'The columns of s2 are hollow: for a moment nobody can answer for its keys. Where s2 was a replica, the owner still answers reads.',
      },
      {
        play: { ms: 440, speed: 0.15 },
        text: 'Half a second later the leases of s2 have run out, so no client can get an old value from it. Its range passes from each successor’s “previous” to its “own”. No data has to move for that.',
      },
      {
        play: { ms: 1_500, speed: 0.3 },
        text: 'Now some keys have one replica too few. So replicate() copies them onward, into the next slave’s “previous”, and the ring closes.',
      },
    ],
  },
  {
    title: 'A slave that slept',
    steps: [
      {
        setup: three('successor', 2),
        text: 'A machine can stand still for some seconds, and not notice. What if it owns keys?',
      },
      {
        acts: [{ kind: 'pause', slave: 1 }],
        play: { ms: 1_500, speed: 0.5 },
        text: 's1 is paused for three seconds. It sends no heartbeats, so it is declared dead, and its keys get new owners. But s1 does not know that.',
      },
      {
        acts: [{ kind: 'read', slave: 1 }],
        text: 'A client asks s1 for one of these keys. As soon as s1 wakes up it could answer with an old value. It does not: its leases have run out, so it refuses (see below).',
      },
    ],
  },
  {
    title: 'Nobody coordinates',
    steps: [
      {
        setup: three('successor', 2),
        text: 'The coordination server decides who owns what. What if it is gone?',
      },
      {
        acts: [{ kind: 'crash-coordination' }],
        play: { ms: 400, speed: 0.2 },
        text: 'It is down for four seconds. The ring shows what it knew last.',
      },
      {
        acts: [{ kind: 'write' }],
        text: 'The slaves go on without it. A write takes the same way as before, and gets its OK.',
      },
    ],
  },
  {
    title: 'Two ways to write',
    steps: [
      {
        setup: three('successor', 3),
        acts: [{ kind: 'write' }],
        text: 'With three replicas and --replication successor, the owner sends the write to both followers at once. The client waits for the slowest disk.',
      },
      {
        setup: three('chain', 3),
        acts: [{ kind: 'write' }],
        text: 'With --replication chain, each slave passes the write on to the next. The client waits for one disk after the other, but then every slave can answer reads.',
      },
    ],
  },
  {
    title: 'All replicas gone',
    steps: [
      {
        setup: three('successor', 2),
        acts: [{ kind: 'write' }],
        text: 'Every key is on two slaves, and “hello” is on s1 and s3. What if both of them die at once?',
      },
      {
        acts: [
          { kind: 'crash', slave: 1 },
          { kind: 'crash', slave: 3 },
        ],
        play: { ms: 1_500, speed: 0.5 },
        text: 's1 and s3 are killed together. For the red partitions no living slave has all of the data.',
      },
      {
        acts: [{ kind: 'read' }],
        text: 'A client that asks for such a key gets an error. It is never told that there is no such key, because that would not be true.',
      },
      {
        acts: [{ kind: 'start', slave: 1 }],
        play: { ms: 2_500, speed: 1 },
        text: 's1 is started again. Its data is still on its disk, so nothing is lost.',
      },
    ],
  },
];
