// The standbys' login is lost with their data directories, and a backup has only the hash of its password.
import { createMessage, type Message } from "../../../../../../contract/i18n/message";
import { createWarning } from "../../../../../../contract/model/warning";
import { loadScript } from "../../../../../remote/ssh/script";
import type { PartialRecoveryPlan } from "../../../../api/plan-parts";
import type { RebuildOrder, RestoredServer } from "../../../../api/rebuild";
import type { PlanLookup, Step } from "../../../../api/recovery";
import { formatConninfo } from "../../reading/conninfo";
import type { PostgresClusterSnapshot, PostgresServerSnapshot } from "../../snapshot";
import { buildCommandAsPostgresUser } from "../../reading/tools";
import { conditions } from "../conditions";

type Role = RestoredServer["replicationRoles"][number];

const setLoginScript = loadScript(new URL("./set-login.sh", import.meta.url));
/** A line of the file is `host:port:database:user:password`. */
const passfileScript = `awk -F : -v user="$1" '!/^#/ && ($4 == user || $4 == "*") { print "listed" }' "$(getent passwd "$(id -u)" | cut -d : -f 6)/.pgpass" 2>/dev/null; :`;

/** A password is replaced only if some standby would have none, and never a superuser's. */
export function planReplicationLogin(
  { servers }: PostgresClusterSnapshot,
  leader: PostgresServerSnapshot,
  { followers, restored, replicationUser }: RebuildOrder,
  lookUp: PlanLookup,
): PartialRecoveryPlan {
  if (followers.length === 0 || (restored.hasLogin && replicationUser === undefined)) return {};
  const role = chooseRole(restored.replicationRoles, replicationUser);
  if ("code" in role) return { blockers: [role] };
  const lacking = servers.filter((one) => followers.includes(one.member) && !hasPassfileEntry(one, role, lookUp));
  const facts = { role: role.name, member: leader.member, members: lacking.map(({ member }) => member).join(", ") };
  if (lacking.length === 0) return { steps: [buildLoginStep(leader, restored, role, false)] };
  const warning = role.isSuperuser
    ? createWarning("postgresql/warning.no-replication-password", ["replication-stops unchecked"], facts)
    : createWarning("postgresql/warning.new-replication-password", [], facts);
  return { steps: [buildLoginStep(leader, restored, role, !role.isSuperuser)], warnings: [warning] };
}

function chooseRole(roles: readonly Role[], wanted: string | undefined): Role | Message {
  const ordinary = roles.filter(({ isSuperuser }) => !isSuperuser);
  const usual = ordinary.length > 0 ? ordinary : roles;
  const [only, another] = wanted === undefined ? usual : roles.filter(({ name }) => name === wanted);
  if (only !== undefined && another === undefined) return only;
  return createMessage("postgresql/choose-replication-role", { roles: usual.map(({ name }) => name).join(", ") });
}

function hasPassfileEntry({ node, memberConfig }: PostgresServerSnapshot, role: Role, lookUp: PlanLookup): boolean {
  const command = buildCommandAsPostgresUser(
    memberConfig,
    ["/bin/sh", "-c", passfileScript, "sh", role.name],
    "stopped",
  );
  const reading = lookUp(node, { ask: { kind: "run", command }, parse: (text) => text.includes("listed") });
  return reading?.kind === "value" && reading.value;
}

/** The login goes into the copy. No reading shows it there, so the exit code decides. */
function buildLoginStep(
  { member, node, memberConfig }: PostgresServerSnapshot,
  { files: { dataDirectory, configFile, account } }: RestoredServer,
  role: Role,
  setsPassword: boolean,
): Step {
  const { binDirectory } = memberConfig.settings;
  const connection = formatConninfo([["user", role.name]]).replace(/['\\]/g, "$&$&");
  const quotedRole = setsPassword ? `"${role.name.replaceAll('"', '""')}"` : "";
  const argv = [
    "/bin/sh",
    "-c",
    setLoginScript,
    "sh",
    binDirectory,
    dataDirectory,
    configFile,
    connection,
    quotedRole,
  ] as const;
  const title = setsPassword ? "postgresql/step.set-replication-password" : "postgresql/step.save-replication-login";
  return {
    title: createMessage(title, { member, role: role.name }),
    node,
    effect: {
      kind: "run",
      command: { argv, runAs: account },
      essence: `${setsPassword ? `ALTER ROLE ${quotedRole} PASSWORD <a new one>; ` : ""}<save the login of ${role.name}>`,
    },
    changes: false,
    deadlineMs: 120_000,
    preconditions: [conditions.stopped(member)],
    postconditions: [],
    undo: { kind: "needless", reason: createMessage("postgresql/no-undo.login-saved") },
  };
}
