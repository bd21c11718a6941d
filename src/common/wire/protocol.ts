/**
 * The version of the wire protocol between servers.
 *
 * Each build speaks its own version and the previous one, which allows rolling upgrades. A slave states its version
 * when it registers and when it connects to another slave, and both ends then use the lower of their versions. These
 * handshake messages have the same format in all versions, except for fields appended at the end.
 *
 * Raise the version only if an earlier build would misread a new message. CONTRIBUTING.md describes the alternatives.
 */
export const PROTOCOL = 2;

/** Whether two builds with these protocol versions can talk to each other. */
export const haveCommon = (one: number, other: number): boolean => Math.abs(one - other) <= 1;
