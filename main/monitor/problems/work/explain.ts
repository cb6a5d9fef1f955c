// Applies declared work to the findings. A window or a planned stop stands for some of them, and others stay as expected.
import { mayBeOutage } from "../../../../contract/logic/findings";
import type { Finding } from "../../../../contract/model/health";
import { followsFromPlatformOutage } from "../platform-outage";
import type { Scene } from "../scene";
import { describePlatformRun, describeStop, setAsideForStop } from "./planned-stop";
import { isFault } from "./proof";
import { describeMaintenance, findCoveringWindow, workRules, type Expectation } from "./rules";
import { describeWindows } from "./windows";

interface Explained {
  readonly counted: readonly Finding[];
  readonly setAside: readonly Finding[];
}

export function explainByWork(findings: readonly Finding[], scene: Scene): Explained {
  const stop = describeStop(findings, scene);
  const setAside: Finding[] = [];
  const others: Finding[] = [];
  for (const finding of findings) {
    const covered = setAsideForWindow(finding, scene) ?? (stop && setAsideForStop(finding, stop, findings, scene));
    if (covered === undefined) others.push(finding);
    else setAside.push(covered);
  }

  const marked = others.map((one) => markExpected(one, findExpectation(one, others, scene)));
  const counted = [
    ...(stop === undefined ? [] : [stop]),
    ...marked.map((one) => markExpected(one, inheritFromParts(one, marked, scene))),
    ...describeWindows(scene.windows, setAside, scene.assessment),
    ...describePlatformRun(scene),
  ];
  return { counted, setAside };
}

function setAsideForWindow(finding: Finding, scene: Scene): Finding | undefined {
  const window = findCoveringWindow(finding, scene);
  return window === undefined || isFault(finding, scene)
    ? undefined
    : markExpected(finding, describeMaintenance(window));
}

function findExpectation(finding: Finding, others: readonly Finding[], scene: Scene): Expectation {
  if (isFault(finding, scene)) return undefined;
  return workRules.reduce<Expectation>((found, rule) => found ?? rule(finding, others, scene), undefined);
}

/** The summary of a cluster whose servers are all down is expected if each outage in it is. */
function inheritFromParts(summary: Finding, all: readonly Finding[], scene: Scene): Expectation {
  if (summary.code !== "platform/Outage") return undefined;
  const parts = all.filter((one) => mayBeOutage(one) && followsFromPlatformOutage(summary, one, scene));
  return parts.every(({ expected }) => expected !== undefined) ? parts[0]?.expected : undefined;
}

function markExpected(finding: Finding, expected: Expectation): Finding {
  return expected === undefined ? finding : { ...finding, expected };
}
