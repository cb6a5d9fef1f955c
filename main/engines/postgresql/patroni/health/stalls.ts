import type { FindingGroup } from "../../../api/findings";
import { describeStandbyFindings } from "../../server/health/findings";
import { synchronousChecks, topology } from "./diagnostics";
import { findReplicaSilence } from "../model/silent-replica";
import type { PatroniSnapshot } from "../snapshot";
import { createMemberRule } from "./rule";

/**
 * Detects a broken replication link while both servers respond. Patroni lists such a replica as streaming, and keeps it
 * synchronous, until `wal_sender_timeout`. `StandbySilent` needs an SQL login.
 */
export const stalledReplicationFindings = {
  "patroni/CommitsWaiting": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    checks: synchronousChecks,
    find: createMemberRule(({ server, hungCommitCount: waiting }) =>
      waiting === 0 ? null : { facts: { waiting }, of: server.kind === "value" ? "server" : "postmaster" },
    ),
  },
  "patroni/StandbySilent": {
    ...describeStandbyFindings(topology).StandbySilent,
    find: createMemberRule((member, snapshot) => {
      const silence = findReplicaSilence(snapshot, member);
      return silence === null ? null : { facts: { ...silence }, of: "server" };
    }),
  },
} satisfies FindingGroup<"patroni", PatroniSnapshot>;
