/** The command table rows for vector sets, which follow Redis 8.8. */
import { read, type Row, write } from '../row.ts';
import { card, dim, embedding, getAttributes, info, isMember, randomMember, range } from './reading.ts';
import { links, similar } from './searching.ts';
import { add, remove, restore, setAttributes } from './writing.ts';

const SHAPED = { shaped: true };

export const vectorSetCommands: readonly Row[] = [
  write('vadd', add, 'Add a member to a vector set, or replace its vector', { shaped: true, event: 'vadd' }),
  write('vrem', remove, 'Remove a member from a vector set', { shaped: true, event: 'vrem' }),
  write('vsetattr', setAttributes, 'Set or remove the attributes of a member of a vector set', {
    shaped: true,
    event: 'vsetattr',
  }),
  read('vsim', similar, 'Find the members of a vector set that are most similar to a vector', {
    shaped: true,
    remark: 'is exact below 1,000 members, and finds `COUNT` members with any filter',
  }),
  read('vlinks', links, 'List the neighbours of a member of a vector set', {
    shaped: true,
    remark: 'gives one layer with the nearest members, and takes as long as `VSIM`',
  }),
  read('vcard', card, 'Count the members of a vector set'),
  read('vdim', dim, 'Get the dimensions of the vectors in a vector set'),
  read('vemb', embedding, 'Get the vector of a member of a vector set', SHAPED),
  read('vgetattr', getAttributes, 'Get the attributes of a member of a vector set'),
  read('vinfo', info, 'Describe a vector set', SHAPED),
  read('vismember', isMember, 'Whether a vector set has a member', SHAPED),
  read('vrandmember', randomMember, 'Get random members of a vector set'),
  read('vrange', range, 'List the members of a vector set in a range of names'),
  write('v._restore', restore, 'Add stored rows to a vector set', {
    event: 'restore',
    remark: 'only in Piazza, for restores of large vector sets',
  }),
];
