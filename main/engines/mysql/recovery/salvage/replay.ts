// Applies a part of a failed source's binary log on one of its replicas.
import { createMessage, type Message } from "../../../../../contract/i18n/message";
import type { Command } from "../../../../remote/ssh/access";
import type { Condition, HostPrerequisite, SecretLookupQuery, Step } from "../../../api/recovery";
import { buildContainerRuntimeCommand, findContainer } from "../../../shared/control/container";
import { parseServiceControl } from "../../../shared/control/service-control";
import { formatPosition, interruptedReplayFile } from "../../model/positions";
import type { ReplicationChannel } from "../../reading/channels";
import { listReplicationFilters } from "../safety/filters";
import { buildMysqlLogin, buildSqlStepCall } from "../../settings";
import type { RunningServer, ServerState } from "../../snapshot";
import { conditions } from "../conditions";
import { buildProgramArgv } from "../host-files";
import { firstEventOffset } from "../log-start";
import { buildChangeSourceStatement, buildReplicaStatement, buildSetStatements } from "../sql";
import { buildSqlStep } from "../steps";
import type { FailedSource, Obstacle } from "./find-missing";
import { buildExportCommand, getSegmentGtids, type LogSegment } from "./scan-log";

/** Beyond these limits, starting the old primary or accepting the loss is the operator's choice. */
const maxReplayBytes = 512 << 20;
const maxSegmentCount = 64;
const replayDeadlineMs = 15 * 60_000;

/**
 * Defines `send`. `$1` has the client's options, one per line. Even with --no-defaults, MySQL reads `.mylogin.cnf`. From 8.1 it
 * sends comments as statements, which the server rejects within a logged CREATE TABLE ... SELECT.
 */
const clientPreamble = `set -f; IFS='
'; read -r MYSQL_PWD; export MYSQL_PWD MYSQL_TEST_LOGIN_FILE=/nonexistent LC_ALL=C; options=$1; client=$(pick mariadb mysql)
send() { "$client" --no-defaults $options --batch --skip-column-names --skip-reconnect --skip-comments --binary-mode --max-allowed-packet=1G "$@"; }`;

/** Exits with 0 unless the client reaches the server with the ID `$2`, and may replay a log there. */
const loginTestScript = `${clientPreamble}
said=$(send --execute='SET SESSION pseudo_thread_id = 1; SELECT @@server_id' 2>&1); echo "$said"; ! echo "$said" | grep -qx "$2"`;

/**
 * `$2` and `$3` are the statements before and after the replay, and `$4` and `$5` its offsets. The server does not count
 * replayed transactions as replicated, so `$6` records how far they got, also after an error; the failed transaction is
 * the last that begins before the error's line. An error's text can quote rows, so only its number is printed.
 */
const replayScript = String.raw`${clientPreamble}
data=$(cat); unpack() { printf '%s\n' "$data" | base64 -d | gzip -d; }; unpack >/dev/null || exit 1
restore=$3; trap 'send --execute="$restore"' EXIT; trap 'exit 1' HUP INT TERM; send --execute="$2" || exit 1
heads() { unpack | sed "$1q" | grep -aEB1 '^#[0-9]+ .* end_log_pos .*[[:space:]](Anonymous_)?GTID[[:space:]]'; } 2>/dev/null
if said=$(unpack | send --init-command='SET lock_wait_timeout = 60' 2>&1 >/dev/null); then error= offset=$5 applied=$(heads '$')
else error=$(printf '%s\n' "$said" | grep -aoE '^ERROR [0-9]+ \(.....\) at line [0-9]+' | tail -n 1); echo "The replay failed. $error" >&2
 case $error in ''|'ERROR 20'*) exit 1;; esac; applied=$(heads "$(echo "$error" | sed 's/.* //')")
 offset=$(printf '# at %s\n%s\n' "$4" "$applied" | sed -n 's/^# at //p' | tail -n 1); applied=$(echo "$applied" | sed '$d'); fi
case $6 in *'<gtids>'*) gtids=$(send --execute='SELECT @@gtid_slave_pos') || exit 1
 gtids=$({ echo "$gtids"; echo "$applied" | sed 's/.*GTID//'; } | grep -oE '[0-9]+-[0-9]+-[0-9]+' | awk -F- '{ last[$1] = $0 } END { for (domain in last) printf "%s%s", (n++ ? "," : ""), last[domain] }');; esac
send --execute="$(printf '%s\n' "$6" | sed "s/'<offset>'/$offset/; s/<gtids>/$gtids/")" && [ -z "$error" ]`;

/** The client logs in as Evenkeel does, which for a socket includes the OS account. */
function buildClientCommand(
  { memberConfig: { settings }, memberState }: RunningServer,
  script: string,
  ...args: readonly string[]
): Command {
  const { socket, host, port, user, peerAccount, control } = settings;
  const container = findContainer(parseServiceControl(control));
  const { tls } = buildMysqlLogin(settings);
  const address =
    container === null
      ? [`--host=${host}`, `--port=${port}`]
      : ["--host=127.0.0.1", `--port=${memberState.state.port}`];
  const options = [
    `--user=${user}`,
    ...(socket === "" ? ["--protocol=tcp", ...address] : [`--socket=${socket}`]),
    ...(tls != null && memberState.state.flavor === "mariadb" ? ["--ssl"] : []),
    ...(tls?.certFile ? [`--ssl-cert=${tls.certFile}`, `--ssl-key=${tls.keyFile}`] : []),
  ];
  const argv = buildProgramArgv(settings, script, [options.join("\n"), ...args]);
  if (container !== null)
    return buildContainerRuntimeCommand(container, "exec", "-i", "-u", "0", container.name, ...argv);
  return { argv, ...(peerAccount !== "" && { runAs: peerAccount }) };
}

function buildPasswordLookup({ node, memberConfig }: RunningServer): SecretLookupQuery {
  return { node, call: { ...buildSqlStepCall(memberConfig, "DO 0"), returnsPassword: true } };
}

export function buildReplayLoginTest(replica: RunningServer): HostPrerequisite {
  const blocker = createMessage("mysql/salvage.login-fails", { member: replica.member, problem: "" });
  const command = buildClientCommand(replica, loginTestScript, replica.memberState.state.serverId);
  return { kind: "logs-in", command, secretInput: buildPasswordLookup(replica), blocker, withoutSecret: blocker };
}

/**
 * Lists the variables that a replay changes, each with its value during and after it. Clients stay locked out. All rows of
 * a statement arrive as one packet, and no replica is connected yet that could acknowledge a commit.
 */
function listReplaySettings({
  flavor,
  isSuperReadOnly,
  compared,
  semiSyncSource,
}: ServerState): readonly (readonly [name: string, during: string, after: string])[] {
  const readOnly =
    flavor === "mysql"
      ? (["super_read_only", "OFF", "ON"] as const)
      : (["read_only", "ON", "NO_LOCK_NO_ADMIN"] as const);
  return [
    ["max_allowed_packet", String(1 << 30), compared.max_allowed_packet ?? "DEFAULT"],
    ...(semiSyncSource?.isEnabled === true ? [[`${semiSyncSource.prefix}_enabled`, "OFF", "ON"] as const] : []),
    ...(isSuperReadOnly === true ? [readOnly] : []),
  ];
}

function buildReplayCommand(
  replica: RunningServer,
  { name, positioning }: ReplicationChannel,
  segment: LogSegment,
): Command {
  const { state } = replica.memberState;
  const set = (column: 1 | 2): readonly string[] =>
    buildSetStatements(Object.fromEntries(listReplaySettings(state).map((row) => [row[0], row[column]])));
  const move = (file: string, offset: number | string): readonly string[] =>
    positioning === "file" ? [buildChangeSourceStatement(state, name, { LOG_FILE: file, LOG_POS: offset })] : [];
  // An applier that has a part of a transaction holds its locks until it is stopped.
  const prepare = [
    buildReplicaStatement(state, "STOP", name),
    ...set(1),
    ...move(interruptedReplayFile, firstEventOffset),
  ];
  const isMariadb = state.flavor === "mariadb";
  const record = [
    ...move(segment.file, "<offset>"),
    // Applying the relay log may have turned the GTIDs off.
    ...(isMariadb && positioning !== "file"
      ? [buildChangeSourceStatement(state, name, { USE_GTID: positioning })]
      : []),
    isMariadb ? "SET GLOBAL gtid_slave_pos = '<gtids>'" : "DO 0",
  ];
  const args = [prepare, set(2), [segment.startBytes], [segment.endBytes], record].map((parts) => parts.join("; "));
  return { ...buildClientCommand(replica, replayScript, ...args), stdin: "" };
}

function findObstacle(
  { lookUp }: FailedSource,
  replica: RunningServer,
  segments: readonly LogSegment[],
): Message | null {
  const { member, node } = replica;
  if (listReplicationFilters(replica).length > 0) return createMessage("mysql/salvage.filtered", { member });
  const bytes = segments.reduce((sum, { startBytes, endBytes }) => sum + endBytes - startBytes, 0);
  if (bytes > maxReplayBytes || segments.length > maxSegmentCount)
    return createMessage("mysql/salvage.too-large", { bytes });
  const command = buildClientCommand(
    replica,
    "pick mariadb mysql && command -v gzip && command -v base64 && echo found; true",
  );
  const programs = lookUp(node, { ask: { kind: "run", command }, parse: (text) => text.endsWith("found\n") });
  if (programs !== null && programs.kind !== "value") return programs.reason;
  return programs?.value === true ? null : createMessage("mysql/salvage.no-client", { member });
}

/** Plans the replay, which leaves the replica's threads stopped. The last postcondition proves that it is complete. */
export function planReplay(
  failed: FailedSource,
  replica: RunningServer,
  segments: readonly LogSegment[],
): { readonly steps: readonly Step[] } | Obstacle {
  const {
    member,
    node,
    memberState: { state },
  } = replica;
  const { source } = failed;
  const [channel, ...others] = state.channels;
  if (segments.length === 0) return { steps: [] };
  if (channel === undefined || others.length > 0)
    return { obstacle: createMessage("mysql/has-several-sources", { member }) };
  const obstacle = findObstacle(failed, replica, segments);
  if (obstacle !== null) return { obstacle };
  const isAfter = (segment: LogSegment | undefined): Condition =>
    conditions.receivedUpTo({
      member,
      position: formatPosition(segment ? { file: segment.file, offsetBytes: segment.endBytes } : channel.readPosition),
    });
  // MySQL skips a transaction that has arrived since the plan was made. MariaDB would apply it twice.
  const isBefore = ({ runs: [run] }: LogSegment): readonly Condition[] =>
    state.flavor === "mariadb" && run !== undefined
      ? [conditions.lacksGtids({ member, gtids: `${run.origin}${run.first}` })]
      : [];
  const undo = { kind: "needless", reason: createMessage("mysql/no-undo.replayed", { member }) } as const;
  const isSettled = [conditions.receiverStopped(member), conditions.relayLogApplied(member)];
  const stop = buildSqlStep(
    replica,
    createMessage("mysql/step.stop-receiver", { member }),
    [buildReplicaStatement(state, "STOP", channel.name, "IO_THREAD")],
    {
      preconditions: [conditions.runs(member)],
      postconditions: isSettled,
      undo,
    },
  );
  const isByPosition = channel.positioning === "file";
  const replays = segments.map((segment, at): Step => ({
    title: createMessage("mysql/step.replay", {
      member,
      primary: source.member,
      count: segment.count,
      file: segment.file,
    }),
    node,
    effect: {
      kind: "run",
      command: buildReplayCommand(replica, channel, segment),
      essence: `<binary log ${segment.file} of ${source.member}> | <the SQL client>`,
      secretInput: buildPasswordLookup(replica),
      relayedInput: { node: source.node, command: buildExportCommand(source, segment) },
    },
    changes: true,
    deadlineMs: replayDeadlineMs,
    preconditions: [...isSettled, ...(isByPosition ? [isAfter(segments[at - 1])] : isBefore(segment))],
    postconditions: [
      isByPosition ? isAfter(segment) : conditions.hasGtids({ member, gtids: getSegmentGtids(segment) }),
    ],
    undo,
  }));
  return { steps: [stop, ...replays] };
}
