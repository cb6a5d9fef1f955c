import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../engine";
import { followsArchive, isLeftOutOf, solePrimary, type Server, type ServersSnapshot } from "../snapshot";
import { objectionsToHistory } from "../strangers";
import { canBeAttested, holds, layoutOf, mayBePrimary } from "./judges";
import {
  findModel,
  joiningOf,
  objectionsToDelay,
  objectionsToChangeFiles,
  objectionsToJoin,
  objectionsToSlot,
  objectionsToStart,
  slotWarnings,
} from "./joining";
import { chooseRewindLogin, copyFromPrimary, rewindToPrimary } from "./renew-steps";
import { checkProgram, listRewindBlockers, warnOfRewindLogin } from "./rewind-checks";
import { checkpoint, provideSlot, startServer, stopServer, dropLeftSlots } from "./steps";
import { nothingToDo } from "../../shared/member-process";

/**
 * pg_rewind has `--config-file` since PostgreSQL 15. Older versions cannot find a configuration file outside the data
 * directory, which is Debian's layout.
 */
const configFileSince = 150_000;

/**
 * Uses pg_rewind to rejoin a server that has diverged from the primary, typically a former primary. Transactions that
 * exist only on that server are discarded.
 */
export const rewind = renewal("postgresql/rewind-to-primary");
/** Rebuilds a server with pg_basebackup when a rewind is not possible. The old data is kept next to the new copy. */
export const rebuild = renewal("postgresql/rebuild-from-primary");

function renewal(
  action: "postgresql/rewind-to-primary" | "postgresql/rebuild-from-primary",
): RecoveryAction<ServersSnapshot> {
  const rewinds = action === "postgresql/rewind-to-primary";
  return {
    action,
    risk: "R3",
    answers: ["postgresql/ServerStopped", "postgresql/StandbyNotStreaming", "postgresql/TimelineDiffers"],
    verifyWithinMs: 120_000,

    objections: (snapshot) => [...objectionsToJoin(snapshot), ...objectionsToSource(snapshot)],
    targets: (snapshot) =>
      snapshot.servers
        .filter((server) => mayNeedIt(snapshot, server))
        .map((server) => ({
          target: server.member,
          objections: [
            ...objectionsToChangeFiles(server),
            ...objectionsToStart(server),
            ...objectionsToDelay(server),
            ...objectionsToLogin(snapshot, server),
            ...checkProgram(server, rewinds ? "pg_rewind" : "pg_basebackup"),
            ...(rewinds ? objectionsToRewind(snapshot, server) : checkTablespaces(snapshot, server)),
          ],
        })),

    plan: (snapshot, targetName) => {
      const joining = joiningOf(snapshot, targetName);
      if (joining === null) return nothingToDo;
      const { primary, target, slot, joined } = joining;
      const { member } = target;
      const isPrimary = [holds.solePrimary(primary.member)];
      return {
        steps: [
          ...(target.standing.kind === "standby" ? [stopServer(target, isPrimary, isPrimary)] : []),
          ...provideSlot(primary, slot),
          // Until the first checkpoint after a promotion, pg_rewind 13 to 15 sees the old timeline on both servers and
          // reports that no rewind is required.
          ...(rewinds ? [checkpoint(primary)] : []),
          rewinds ? rewindToPrimary(joining) : copyFromPrimary(joining),
          startServer(target, isPrimary, joined),
          ...(rewinds ? dropLeftSlots(snapshot, target) : []),
        ],
        warnings: [
          sentence(rewinds ? "postgresql/warning.rewinds" : "postgresql/warning.rebuilds", {
            member,
            primary: primary.member,
            user: chooseRewindLogin(joining).user,
            account: target.site.settings.account,
          }),
          ...(rewinds ? [...warnOfRewindLogin(joining), ...slotWarnings(snapshot, target)] : []),
        ],
        assumptions: layoutOf(snapshot),
        goal: [...isPrimary, ...joined],
      };
    },
  };
}

/** pg_basebackup refuses a tablespace directory that is not empty, and only the data directory is set aside. */
function checkTablespaces(snapshot: ServersSnapshot, { member }: Server): readonly Sentence[] {
  const tablespaces = solePrimary(snapshot)?.tablespaces;
  if (tablespaces?.kind !== "value" || tablespaces.value.length === 0) return [];
  return [sentence("postgresql/rebuild-has-tablespaces", { member, tablespaces: tablespaces.value.join(", ") })];
}

function objectionsToLogin(snapshot: ServersSnapshot, server: Server): readonly Sentence[] {
  const primary = solePrimary(snapshot);
  const isOnlyModel = primary !== null && findModel(snapshot, primary) === server;
  return isOnlyModel && findModel(snapshot, primary, server) === undefined
    ? [sentence("postgresql/no-connection-to-copy")]
    : [];
}

/**
 * Blocks the action if another reachable server's role is unknown. That server may be the real primary, so no data
 * should be discarded yet.
 */
function objectionsToSource({ servers }: ServersSnapshot): readonly Sentence[] {
  const others = servers.filter(
    (server) => server.standing.kind !== "primary" && mayBePrimary(server) && !canBeAttested(server),
  );
  const members = others.map(({ member }) => member).join(", ");
  return others.length === 0 ? [] : [sentence("postgresql/may-be-primary", { members })];
}

/** Returns true if the server is confirmed stopped, or is a standby that is not streaming from the primary. */
function mayNeedIt(snapshot: ServersSnapshot, { standing }: Server): boolean {
  const primary = solePrimary(snapshot);
  if (standing.kind === "stopped") return true;
  if (standing.kind !== "standby" || followsArchive(standing.state)) return false;
  return primary !== null && isLeftOutOf(standing.state, primary.standing.state);
}

function objectionsToRewind(snapshot: ServersSnapshot, server: Server): readonly Sentence[] {
  const { member, site } = server;
  const { configFile, dataDirectory } = site.settings;
  const primary = solePrimary(snapshot);
  const joining = joiningOf(snapshot, member);
  const version = primary?.standing.state.versionNumber ?? 0;
  const findsNone = configFile !== "" && !configFile.startsWith(`${dataDirectory}/`) && version < configFileSince;
  return [
    ...(primary === null ? [] : objectionsToHistory(primary, server)),
    ...(findsNone ? [sentence("postgresql/rewind-finds-no-configuration", { member, configFile })] : []),
    ...objectionsToSlot(snapshot, server),
    ...(joining === null ? [] : listRewindBlockers(joining)),
  ];
}
