/** All commands, in the order in which help lists them. */
import { backup } from './backup.ts';
import type { Command } from './command.ts';
import { compare } from './moving/compare.ts';
import { completion } from './completion.ts';
import { remove } from './delete.ts';
import { doctor } from './doctor.ts';
import { drain } from './drain.ts';
import { events } from './events.ts';
import { exportFile } from './export.ts';
import { forfeit } from './forfeit.ts';
import { rescue } from './rescue.ts';
import { forget } from './forget.ts';
import { get } from './get.ts';
import { hotKeys } from './hot-keys.ts';
import { importFile } from './import.ts';
import { keyrange, keyrangeRead } from './keyrange.ts';
import { moveIn } from './moving/move-in.ts';
import { moveOut } from './moving/move-out.ts';
import { put } from './put.ts';
import { restore } from './restore.ts';
import { ring } from './ring.ts';
import { status } from './status.ts';
import { trace } from './trace.ts';
import { veto } from './veto.ts';
import { where } from './where.ts';

export const commands: readonly Command[] = [
  put,
  get,
  remove,
  where,
  status,
  doctor,
  ring,
  keyrange,
  keyrangeRead,
  importFile,
  exportFile,
  restore,
  backup,
  moveIn,
  moveOut,
  compare,
  events,
  trace,
  hotKeys,
  drain,
  forget,
  veto,
  forfeit,
  rescue,
  completion,
];

export const commandNames: readonly string[] = [
  'put',
  'get',
  'delete',
  'where',
  'status',
  'doctor',
  'ring',
  'keyrange',
  'keyrange-read',
  'import',
  'export',
  'restore',
  'backup',
  'move-in',
  'move-out',
  'compare',
  'events',
  'trace',
  'hotkeys',
  'drain',
  'forget',
  'veto',
  'forfeit',
  'force-quorum',
  'completion',
];
