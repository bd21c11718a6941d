/** A paused owner serves no stale data when it wakes. The deep tier has the other protocols. */
import { keepDefaultTimings } from '../../support/processes/patient.ts';
import { DEFAULT_PROTOCOL } from '../../support/protocols.ts';
import { describePausedOwner } from './paused-owner-scene.ts';

keepDefaultTimings();

describePausedOwner(DEFAULT_PROTOCOL);
