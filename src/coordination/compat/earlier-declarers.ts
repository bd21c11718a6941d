/**
 * Converts between `Configured` and `Declarers`, the form in which versions up to 0.4 record the servers' files. Until
 * the upgrade is finished, such a version may lead again, so the settings record has both forms.
 *
 * An earlier leader drops `configured`, or leaves it as it was while it changes `declarers`. So `configured` counts only
 * if `declarers` is absent or matches it.
 */
import { versionHas } from '../../common/feature-version.ts';
import type { UsersRecord } from '../journal.ts';
import type { Configured, Declarers } from '../settings/machine-files.ts';
import { merged, usersOfFile } from '../settings/merged-users.ts';
import { loginsOf } from '../settings/users-edit.ts';

/** The fields of the settings record that hold `configured`, in a cluster of this feature version. */
export function storedFormOf(
  configured: Configured | undefined,
  level: number,
): Pick<UsersRecord, 'configured' | 'declarers'> {
  if (configured === undefined) return {};
  return versionHas(level, 'saved-users')
    ? { configured }
    : { configured, declarers: declarersOf(configured) };
}

function declarersOf({ saved, named, machines, files }: Configured): Declarers | undefined {
  if (files.length === 0 && named.length === 0) return undefined;
  const valid = loginsOf(usersOfFile(saved));
  const logins = new Set(files.flatMap(({ declared }) => [...loginsOf(usersOfFile(declared))]));
  return {
    servers: machines.map(({ store, name, start, digest, predatesCommand }) => ({
      store,
      name,
      start,
      digest,
      isOverridden: predatesCommand,
    })),
    configurations: files,
    named,
    retired: [...logins].filter((login) => !valid.has(login)),
    overridden: machines.some((one) => one.predatesCommand) ? files.map(({ digest }) => digest) : [],
  };
}

export function configuredIn(record: UsersRecord | undefined): Configured | undefined {
  if (record?.declarers === undefined) return record?.configured;
  const { configured, declarers, version } = record;
  const isCurrent = configured && JSON.stringify(declarersOf(configured)) === JSON.stringify(declarers);
  return isCurrent === true ? configured : converted(declarers, version);
}

function converted(declarers: Declarers, version: number): Configured {
  const { servers, configurations: files, named, retired, outvoted = [] } = declarers;
  const saved = merged(
    files.map(({ declared }) => declared),
    new Set([...retired, ...outvoted]),
  );
  const valid = [...loginsOf(usersOfFile(saved))];
  const machines = servers.map(({ store, name, start, digest, isOverridden }) => {
    const file = files.find((one) => one.digest === digest);
    const has = loginsOf(usersOfFile(file?.declared));
    const lacks = valid.filter((login) => !has.has(login));
    return { store, name, start, digest, predatesCommand: isOverridden, lacks };
  });
  return { saved, savedAt: version, named, replaced: [], machines, files };
}
