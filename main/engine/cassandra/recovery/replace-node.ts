import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction, Step } from "../../engine";
import { keepDown } from "../../shared/keep-down";
import { controlObjections, layout, nothingToDo } from "../../shared/member-process";
import { controlEffect } from "../../shared/service";
import { controlOf } from "../../shared/service-control";
import { isRemoved } from "../away";
import { loadToldOf } from "../moves";
import { noRing, placeIn, type CassandraSnapshot, type Node, type Place } from "../snapshot";
import { checks, holds } from "./judges";
import { copyMs, identityOf, roomUnread, rowsLost } from "./leaving";
import { besideSeeds, hasRoomRead, keepAside, keptSuffix, storageObjections } from "./own-disks";

/**
 * Replaces a dead node by starting it with empty data directories. It takes over its old tokens and streams its data
 * from the other replicas. The old directories are renamed, not deleted.
 */
export const replaceNode: RecoveryAction<CassandraSnapshot> = {
  action: "cassandra/replace-node",
  risk: "R2",
  answers: ["cassandra/NodeStopped"],
  verifyWithinMs: 300_000,

  objections: ({ ring }) => (ring === null ? [noRing] : []),
  targets: (snapshot) =>
    snapshot.nodes
      .filter(({ standing }) => standing.kind === "stopped")
      .map((node) => ({ target: node.member, objections: objectionsTo(snapshot, node) })),

  plan: (snapshot, target) => {
    const place = placeIn(snapshot, target);
    const node = place?.node ?? null;
    if (place === null || node === null) return nothingToDo;
    const suffix = keptSuffix(node);
    const aside = keepAside(node, suffix);
    const bytes = loadToldOf(snapshot, place);
    const join = startAnew(place, node);
    const lost = rowsLost(snapshot, target);
    return {
      steps: [...keepDown("cassandra", node).steps, ...aside, ...besideSeeds(node, [join])],
      warnings: [
        ...lost,
        bytes === null
          ? sentence("cassandra/warning.copied-back-untold", { member: target })
          : sentence("cassandra/warning.copied-back", { member: target, bytes }),
        ...roomUnread(hasRoomRead(node) ? [] : [target]),
        ...(aside.length === 0
          ? []
          : [sentence("cassandra/warning.kept-aside", { member: target, kept: `*${suffix}` })]),
        sentence("cassandra/warning.repair-after", { member: target }),
      ],
      assumptions: layout("cassandra", snapshot.nodes),
      goal: [...join.postconditions, holds.serves(target)],
      objections: storageObjections(node, bytes),
      ...(lost.length > 0 && { risk: "R3" as const }),
    };
  },
};

function objectionsTo(snapshot: CassandraSnapshot, node: Node): readonly Sentence[] {
  const { member, site } = node;
  const place = placeIn(snapshot, member);
  if (place === null || isRemoved(snapshot, node)) return [sentence("cassandra/has-no-tokens", { member })];
  const control = controlOf(site.settings.control);
  // A systemd system unit is required, because the replace option is passed through a drop-in file.
  const isUnit = control?.kind === "systemd" && control.user === undefined;
  const reasons = [
    // Check the whole ring, because the node's address may have moved to another host that is serving.
    checks.isDown(snapshot, identityOf(place)),
    checks.othersUp(snapshot, { member }),
    checks.copiedElsewhere(snapshot, { member }),
    isUnit ? null : sentence("cassandra/replace-by-hand", { member, option: replaceOption(node) }),
  ];
  return [...reasons.filter((reason) => reason !== null), ...controlObjections("cassandra", node)];
}

/**
 * Builds the JVM option for the replacement. Cassandra applies it only if the node has no data, so leaving it in place
 * is harmless.
 */
function replaceOption({ address }: Node): string {
  return `-Dcassandra.replace_address_first_boot=${address.replace(/:\d+$/, "")}`;
}

/**
 * Starts the unit once with the replace option in JAVA_TOOL_OPTIONS, then waits for the client port, which opens only
 * after streaming finishes. Fails if the process exits first. It checks the sub-state and start time, because a unit
 * generated from an init script stays `active` without a process, and a restart by systemd runs without the option.
 */
const startScript = `unit=$1 drop=/run/systemd/system/$1.d
mkdir -p "$drop" && printf '[Service]\\nEnvironment="JAVA_TOOL_OPTIONS=%s"\\n' "$2" >"$drop/95-evenkeel-replace.conf" || exit 1
systemctl daemon-reload
systemctl start "$unit" && code=0 || code=$?
rm -f "$drop/95-evenkeel-replace.conf"; rmdir "$drop" 2>/dev/null || :
systemctl daemon-reload
[ "$code" = 0 ] || exit "$code"
began=
while :; do
 if now=$(systemctl show -p SubState -p ActiveEnterTimestampMonotonic "$unit"); then
  case $now in *=running*) [ "\${began:=$now}" = "$now" ] || break ;; *) break ;; esac
 fi
 grep -qE ":$3 [0-9A-F]+:0000 0A" /proc/net/tcp /proc/net/tcp6 && exit 0
 sleep 2
done
echo "$unit ended before it had joined; its log says why." >&2; exit 1`;

function startAnew(place: Place, node: Node): Step {
  const { member, site } = node;
  const control = controlOf(site.settings.control);
  const unit = control?.kind === "systemd" ? control.unit : "cassandra.service";
  const port = site.settings.port.toString(16).toUpperCase().padStart(4, "0");
  const options = `${replaceOption(node)} -Dcassandra.auto_bootstrap=true`;
  const { tokens } = place.told;
  const taken = { member, firstToken: tokens[0] ?? "", tokenCount: tokens.length };
  return {
    title: sentence("cassandra/step.replace", { member }),
    node: node.node,
    effect: controlEffect(
      { argv: ["/bin/sh", "-c", startScript, "sh", unit, options, port], runAs: "root" },
      "start",
      control ?? { kind: "systemd", unit },
      site.settings.account,
    ),
    changes: true,
    deadlineMs: copyMs,
    preconditions: [
      holds.stopped(member),
      holds.emptied(member),
      holds.isDown(identityOf(place)),
      holds.othersUp(member),
      holds.copiedElsewhere(member),
    ],
    postconditions: [holds.tokensTaken(taken)],
    undo: { kind: "none", reason: sentence("cassandra/no-undo.started", { member }) },
  };
}
