// Every feature that speaks of losing a host must give the same answer.
import { expect, it } from "vitest";
import { decideIfHostCanStop, listHostImpacts, rateLosses } from "../../../../contract/logic/host-stop";
import { getMostSevereLevel } from "../../../../contract/logic/level";
import { hasRoleTrait } from "../../../../contract/logic/traits";
import { listHarms } from "../../../../main/operations/patch/harm";
import { assessReadiness } from "../../../../main/operations/readiness/assess";
import { describeHostStop } from "../../../../main/operations/readiness/host-stop";
import { predictLoss, summarizeLoss } from "../../../../main/operations/readiness/loss";
import { findLimitingTolerance } from "../../../../contract/model/tolerance";
import { buildCaseFacts, recordedScene } from "../../../../tools/gallery/example-readiness";
import { listRecordedClusterIds } from "../../../../tools/gallery/recorded-fleet";
import { nowMs } from "./facts";

const verdictsByEffect = {
  none: ["ok", "after"],
  failover: ["after", "watch"],
  "needs-operator": ["after", "watch"],
  unknown: ["unknown"],
  stops: ["critical"],
};

it.each(listRecordedClusterIds())("%s", (clusterId) => {
  const facts = buildCaseFacts(clusterId, nowMs);
  const { assessment } = facts;
  const { losses, answers } = assessReadiness(facts);
  const spare = findLimitingTolerance(assessment.tolerances)?.tolerates ?? null;
  const ofHosts = losses.filter(({ domain }) => domain.kind === "host");

  for (const {
    domain: { name: node },
    effect,
  } of ofHosts) {
    const stop = describeHostStop(recordedScene, facts, node);
    const verdict = decideIfHostCanStop([stop]);
    expect(predictLoss(recordedScene, facts, new Set([node])).effect, `readiness lose ${node}`).toBe(effect);
    expect(verdictsByEffect[effect], `may-stop ${node}`).toContain(verdict);
    if (stop.first.length === 0)
      expect(listHarms(recordedScene, facts, [node]).length === 0, `plan for ${node}`).toBe(verdict === "ok");

    const running = assessment.members.filter((one) => one.node === node && !hasRoleTrait(one, "stopped"));
    const onHealthPage = running.map(
      ({ member }) => listHostImpacts(assessment, node).find((one) => one.member === member) ?? { level: "unknown" },
    );
    if (stop.reasons.length === 0)
      expect(getMostSevereLevel(onHealthPage), `Health page of ${node}`).toBe(rateLosses([stop]));
    const isRead = running.every((one) => one.role.state === "known" && !hasRoleTrait(one, "hung"));
    if (spare > 0 && isRead) expect(["none", "failover"], `${node} within the redundancy`).toContain(effect);
  }

  const isSurvived = ofHosts.every(({ effect }) => effect === "none" || effect === "failover");
  const isServing = !summarizeLoss(facts, predictLoss(recordedScene, facts, new Set())).isImpaired;
  if (spare !== null && spare <= 0 && isServing) expect(isSurvived, "no redundancy").toBe(false);
  const { answer } = answers.find(({ question }) => question === "host-loss");
  if (isSurvived && isServing && assessment.level !== "critical") expect(answer).toBe("yes");
  if (answer === "yes") {
    expect(isSurvived).toBe(true);
    expect(spare).toBeGreaterThan(0);
  }
});
