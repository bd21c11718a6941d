/**
 * The level of a cluster: what all its servers can read, so that each may write it.
 *
 *     0    a journal that one directory keeps: earlier versions know of no others
 *     1    as the version before
 *     2    databases other than 0, values that are no strings, and functions
 *     3    collections on pages, and scripts that gateways name
 *     4    keys of up to 64 KiB, kept answers of any length, and larger entries
 *
 * During an upgrade the level stays as it was, and one can go back. It rises when the last server is upgraded
 * (`coordination/membership/upgrade.ts`), and never falls. The formats on disk follow it, so that earlier versions leave alone
 * what they would misread.
 */

/** What this version can. */
export const LEVEL = 4;

/** Of a view, or what a program can. Whoever says nothing is of an earlier version. */
export const levelOf = (one: { readonly level?: number } | undefined): number => one?.level ?? 1;
