/** What scripts get from their server: its settings, and answers to their commands without keys. */
import { Failure, type Reply } from '../../../common/reply.ts';
import type { CommandSpec } from '../../commands/registry.ts';
import type { PubSub } from '../pubsub/pubsub.ts';
import { isPublish, messageIn } from '../pubsub/transactions.ts';
import { pubsubReply } from '../pubsub/pubsub-command.ts';
import type { Interpreter } from '../scripting/interpreter.ts';
import { keylessReply } from './server-commands.ts';
import type { Client, RoleCommands } from './role.ts';
import type { Session, SessionDeps } from './session.ts';
import { sessionCommandOf } from './session-commands.ts';
import { needsCluster, noCluster } from './standalone.ts';

type Server = SessionDeps & { readonly pubsub: PubSub };
type Role = Pick<RoleCommands<Client>, 'clusterReply'>;

export function serveScripts(scripts: Interpreter, deps: Server, role: Role): void {
  scripts.names = deps.accounts.names;
  scripts.server = (spec, args) => replyInScript(spec, args, deps, role);
  deps.pubsub.scripts.follow(scripts.long);
  deps.settings.follow(({ busyThresholdMs, replicasToWrite = 0 }) => {
    scripts.redisVersion = deps.settings.redisVersion;
    scripts.long.thresholdMs = busyThresholdMs;
    scripts.areWritesLimited = replicasToWrite > 0 || Number(deps.settings.shownOf('maxmemory')) > 0;
  });
}

const notFromScript = new Failure('ERR This Redis command is not allowed from script');

/** Answers the commands without keys that Valkey allows in scripts. PUBLISH only counts its receivers here. */
function replyInScript(
  spec: CommandSpec,
  args: readonly Buffer[],
  deps: Server,
  role: Role,
): Reply | undefined {
  if (isPublish(spec)) return deps.pubsub.receiversOf(messageIn(spec, args));
  if (spec.name === 'pubsub') return pubsubReply(args, deps.pubsub);
  if (deps.standalone !== undefined && needsCluster(spec.name, args)) return noCluster;
  if (spec.name === 'sentinel') return notFromScript;
  // A script's keyless commands read no other field of a session, and their changes to it are discarded.
  const connection = { isForReads: false, database: 0 } as Session;
  if (spec.kind === 'cluster') return role.clusterReply({ connection }, spec, args);
  return sessionCommandOf(spec)?.(args, connection, deps) ?? keylessReply(spec, args, deps);
}
