/**
 * The version of the protocol between the programs of a cluster. All of them speak the same one.
 *
 * Each handshake states the version, and a program that meets another version refuses it and changes nothing. So no
 * code behind a handshake needs to know a version. CONTRIBUTING.md says when to raise it.
 */

/** Piazza 0.5 and earlier state 1 or 2, and would take 3 for their own. */
export const PROTOCOL = 6;
