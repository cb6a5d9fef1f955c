import { readFacts, type ErrorFacts, getProblemCode } from "../../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { isTimeoutMessage, type MysqlLogin } from "../../../remote/probe/probe";
import type { HostSshClient } from "../../../remote/ssh/access";
import type { DiscoveryContext } from "../../api/discovery";
import { isAccountSwitchRefused } from "../../shared/control/host-access";
import { chooseLoginFailure } from "../../shared/login-failure";
import { tryPlaintextThenTls } from "../../shared/network/tls";
import {
  parseSessions,
  parseStatus,
  sessionsStatements,
  statusStatement,
  type ServerStatus,
} from "../reading/activity";
import { channelStatements, parseChannels, type ReplicationChannel } from "../reading/channels";
import { buildMonitoringGrant } from "./privileges";
import {
  groupMembersStatement,
  parseGroupMembers,
  parseRegisteredReplicas,
  registeredReplicasStatements,
  type GroupMember,
} from "../reading/probes";
import { parseOnlyRow, parseVariables, variablesStatement, type ServerVariables } from "../reading/server-state";
import { buildMysqlLogin, isInContainer, type MysqlSettings } from "../settings";
import type { Installation } from "./inspect-process";

/** What a server says about itself and its peers. Lists are empty if the login may not read them. */
export interface ServerReport {
  readonly variables: ServerVariables;
  readonly status: ServerStatus;
  readonly dataDirectory: string;
  readonly errorLog: string;
  /** Null before MySQL 8.0, and in MariaDB. */
  readonly logServices: string | null;
  readonly channels: readonly ReplicationChannel[];
  readonly replicaHosts: readonly string[];
  readonly groupMembers: readonly GroupMember[];
}

interface LoginResult {
  /** Null if no login was accepted. */
  readonly settings: MysqlSettings | null;
  /** Null if the server could not be queried. */
  readonly report: ServerReport | null;
  readonly problems: readonly Message[];
}

type Attempt = Pick<MysqlSettings, "socket" | "peerAccount" | "user"> & {
  readonly password: NonNullable<MysqlLogin["password"]>;
};

export function getSshAccount(access: HostSshClient): string {
  const state = access.state();
  return state.state === "ready" ? state.account : "";
}

/** Lists the logins to try. Those that need no password come first, and few are tried, because failures can lock an account. */
function listAttempts({ settings, sockets }: Installation, sshAccount: string, givenUser: string): readonly Attempt[] {
  const overSocket = (user: string, peerAccount: string, password: Attempt["password"]): readonly Attempt[] =>
    sockets.map((socket) => ({ socket, user, peerAccount: peerAccount === sshAccount ? "" : peerAccount, password }));
  const user = givenUser || "root";
  const overTcp = (password: Attempt["password"]): Attempt => ({ socket: "", user, peerAccount: "", password });
  const guessed = isInContainer(settings)
    ? overSocket("root", "", "never")
    : [
        ...overSocket(sshAccount, "", "never"),
        ...overSocket("root", "root", "never"),
        // MariaDB gives its own OS account every privilege.
        ...(settings.processName === "mariadbd" ? overSocket(settings.account, settings.account, "never") : []),
        ...overSocket("root", "", "never"),
      ];
  const attempts = [
    ...(givenUser === "" ? guessed : overSocket(user, "", "never")),
    ...(sockets.length === 0 ? [overTcp("never")] : [overTcp("tentative")]),
    ...overSocket(user, "", "required"),
    overTcp("required"),
  ];
  return [...new Map(attempts.map((attempt) => [JSON.stringify(attempt), attempt])).values()];
}

/** The errors of a server that runs but cannot take a login now, whoever asks. */
function isServerUnavailable(reason: Message): boolean {
  return isTimeoutMessage(reason) || ["wire/too-many-clients", "wire/shutting-down"].includes(reason.code);
}

/** Finds a login that the server accepts, preferring one that has the privileges for monitoring. */
export async function logIn(
  access: HostSshClient,
  context: DiscoveryContext,
  installation: Installation,
): Promise<LoginResult> {
  const reasons: Message[] = [];
  let restricted: LoginResult | null = null;
  for (const { password, ...login } of listAttempts(installation, getSshAccount(access), context.given.user)) {
    if (password !== "never" && restricted !== null) break;
    const settings = { ...installation.settings, ...login, usesPassword: password !== "never" };
    try {
      const result = await tryPlaintextThenTls(context, (tls) =>
        queryServer(access.node, context, { ...installation, settings: { ...settings, tls } }, password),
      );
      if (result === null) continue;
      if (result.problems.length === 0) return result;
      restricted ??= result;
    } catch (error) {
      const reason = context.describeReason(error);
      if (isServerUnavailable(reason)) return guessLogin(access, context, installation, reason);
      reasons.push(reason);
      if (reason.code === "wire/password-missing" || (password === "required" && reason.code === "wire/login-refused"))
        break;
    }
  }
  const noLogin = createMessage("mysql/no-login", { node: access.node, port: String(installation.settings.port) });
  return restricted ?? { settings: null, report: null, problems: [explainFailedLogins(reasons) ?? noLogin] };
}

/** ER_ACCESS_DENIED_NO_PASSWORD_ERROR, with which `auth_socket` and `unix_socket` refuse another OS account. */
const wrongOsAccountErrorCode = "1698";

/** Returns undefined if the remedy is another account: Debian's and Ubuntu's root has no password that could be entered. */
function explainFailedLogins(reasons: readonly Message[]): Message | undefined {
  const sudoRefusal = reasons.find(isAccountSwitchRefused);
  const needsOsRoot = reasons.some(
    ({ facts }) => readFacts<ErrorFacts>(facts).user === "root" && getProblemCode(facts) === wrongOsAccountErrorCode,
  );
  if (sudoRefusal === undefined || !needsOsRoot) return chooseLoginFailure(reasons);
  const curable = ["ssh/sudo-password-missing", "ssh/sudo-password-wrong", "ssh/channel-refused"];
  return curable.includes(sudoRefusal.code) ? sudoRefusal : undefined;
}

/** Returns the most likely login for a server that cannot be asked, so that it can still be added and recovered. */
export function guessLogin(
  access: HostSshClient,
  { given }: DiscoveryContext,
  { settings, sockets: [socket = ""] }: Installation,
  reason: Message,
): LoginResult & { readonly settings: MysqlSettings } {
  const peerAccount = getSshAccount(access) === "root" ? "" : "root";
  const login = given.user === "" ? { socket, peerAccount } : { user: given.user };
  const guess = createMessage("mysql/login-guessed", { node: access.node, user: given.user || "root" });
  return { settings: { ...settings, ...login }, report: null, problems: [reason, guess] };
}

/** MariaDB skips a comment for a version of MySQL from 5.7 on. */
const identityStatement =
  "SELECT CURRENT_USER() AS account, @@datadir AS data_directory, @@log_error AS error_log /*!80011 , @@log_error_services AS log_services */";

/** Returns null if the login reached an anonymous account, or the socket of another server. */
async function queryServer(
  node: string,
  context: DiscoveryContext,
  { settings, hasNeighbours }: Installation,
  password: Attempt["password"],
): Promise<LoginResult | null> {
  // Once the server has accepted the login, use the session that the polls will use.
  const query = (
    [statement, ...fallbackStatements]: readonly [string, ...string[]],
    isFirst = false,
  ): Promise<string> => {
    const login = buildMysqlLogin(settings);
    const first = isFirst ? ({ login: { ...login, password }, endsSession: true } as const) : {};
    return context.call({ kind: "mysql", login, statement, fallbackStatements, ...first });
  };
  const queryIfAllowed = <T>(
    statements: readonly [string, ...string[]],
    parse: (text: string) => T,
  ): Promise<T | null> =>
    query(statements).then(parse, (error: unknown) => {
      if (context.describeReason(error).code === "wire/permission-denied") return null;
      throw error;
    });
  const identity = parseOnlyRow("the server's identity", await query([identityStatement], true));
  const account = identity.text("account");
  if (account.startsWith("@")) return null;
  const variables = parseVariables(await query([variablesStatement]));
  if (hasNeighbours && variables.port !== settings.port) return null;
  const [status, channels, sessions, registered, groupMembers] = await Promise.all([
    query([statusStatement]).then(parseStatus),
    queryIfAllowed(channelStatements, parseChannels),
    queryIfAllowed(sessionsStatements, parseSessions),
    queryIfAllowed(registeredReplicasStatements, parseRegisteredReplicas),
    variables.group === null ? [] : queryIfAllowed([groupMembersStatement], parseGroupMembers),
  ]);
  const report = {
    variables,
    status,
    dataDirectory: identity.text("data_directory").replace(/(.)\/$/, "$1"),
    errorLog: identity.textOrNull("error_log") ?? "",
    logServices: identity.has("log_services") ? identity.textOrNull("log_services") : null,
    channels: channels ?? [],
    replicaHosts: [...(sessions?.binlogReaderHosts ?? []), ...(registered ?? []).map(({ host }) => host)],
    groupMembers: groupMembers ?? [],
  };
  const grant = buildMonitoringGrant(variables, account);
  const isComplete = channels !== null && sessions !== null && groupMembers !== null;
  const problems = isComplete ? [] : [createMessage("mysql/grant-missing", { node, user: settings.user, grant })];
  return { settings, report, problems };
}
