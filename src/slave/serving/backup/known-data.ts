/** What a slave knows of the cluster's changes, for the `save` rules of its server. */
import { hasMember } from '../../../common/view.ts';
import type { KnownData } from '../../../redis/frontend/saving/change-count.ts';
import type { State } from '../../state.ts';

export const knownDataOf = ({ host, view, config }: State): KnownData => ({
  view,
  libraries: config.scripts.libraries,
  applied: host.appliedRecords + host.mergedWrites,
  hasAll: view?.configurations.every((one) => hasMember(one, config.self)) !== false,
});
