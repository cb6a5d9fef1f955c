// The findings about the controller quorum and the cluster's identity.
import { createMessage } from "../../../../contract/i18n/message";
import type { FindingGroup } from "../../api/findings";
import { createDiffersFromMajorityRule } from "../../shared/health/member-rule";
import { checkQuorumLinks, checkLoginLogs, selectRunningControllers } from "./diagnostics/peers";
import { listPossibleActiveControllers } from "../model/quorum";
import { type KafkaServer, listControllers, type KafkaSnapshot } from "../snapshot";
import { serverFindingCodes, cluster } from "./common";

const joinServerNames = (servers: readonly KafkaServer[]): string => servers.map(({ member }) => member).join(", ");

export const quorumFindings = {
  "kafka/NoQuorum": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["some-clients-refused now", "some-clients-refused on-failure"],
    explains: serverFindingCodes,
    checks: [checkQuorumLinks, checkLoginLogs(selectRunningControllers)],
    find: (snapshot) => {
      const controllers = listControllers(snapshot);
      // Check that a majority of controllers is alive instead of trusting the reported leader. A leader keeps its role
      // for several seconds after losing its majority, and indefinitely before Kafka 3.7.
      const voters = snapshot.quorum?.voters ?? [];
      const hasMajority =
        snapshot.quorum !== null &&
        (voters.length === 0 || voters.filter(({ id }) => !snapshot.gone.has(id)).length * 2 > voters.length);
      if (hasMajority || controllers.length === 0) return [];
      const downControllers = controllers.filter(
        ({ memberState }) => memberState.kind === "stopped" || memberState.kind === "hung",
      );
      const seen = {
        subject: cluster,
        facts: { controllers: controllers.length, gone: joinServerNames(downControllers) },
        evidence: controllers.map(({ quorum }) => quorum.evidence.id),
      };
      const unknown = snapshot.quorum === null ? listPossibleActiveControllers(snapshot) : [];
      return unknown.length === 0
        ? [seen]
        : [{ ...seen, unconfirmedReason: createMessage("kafka/controllers-unread", { members: unknown.join(", ") }) }];
    },
  },
  "kafka/OfAnotherCluster": {
    level: "critical",
    kind: "data",
    consequences: ["replication-stops now"],
    checks: "states-its-cause",
    find: createDiffersFromMajorityRule(({ servers }) =>
      servers.flatMap(({ member, served }) =>
        served.kind === "value" ? [{ member, says: served.value.clusterId, evidence: served.evidence.id }] : [],
      ),
    ),
  },
} satisfies FindingGroup<"kafka", KafkaSnapshot>;
