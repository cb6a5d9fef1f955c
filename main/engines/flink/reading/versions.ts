import type { EngineVersionPolicy } from "../../shared/versions";
import type { FlinkSnapshot } from "../model/types";
import { findProcessMember } from "../snapshot";

export const flinkSupportedVersions: EngineVersionPolicy<FlinkSnapshot> = {
  products: { Flink: { reads: ["1.14", "2"], recovers: ["1.14", "2"] } },
  reported: ({ jobManagers, members: [first], version, reportEvidence }) => {
    const reported = jobManagers.flatMap(({ member, answer }) =>
      answer.kind === "value" && answer.value !== null
        ? [{ member, product: "Flink", version: answer.value, evidence: answer.evidence.id }]
        : [],
    );
    if (reported.length > 0 || version === null || first === undefined) return reported;
    return [{ member: first.member, product: "Flink", version, evidence: reportEvidence }];
  },
  isVersionIndependent: (_, target, snapshot) =>
    ["stopped", "hung"].includes(findProcessMember(snapshot, target)?.memberState.kind ?? ""),
};
