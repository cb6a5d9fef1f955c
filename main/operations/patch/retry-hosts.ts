// A probe that times out is enough for a refusal, so the hosts that a plan would leave out are tried again.
import { isDeepStrictEqual } from "node:util";
import { isTimeoutMessage } from "../../remote/probe/probe";
import type { PatchFacts } from "./collect";
import { draftPatch, type PatchChoices, type PatchDraft } from "./plan";

const maxTrialCount = 5;

/** A host is left out once two trials in a row give the same reasons, none of which is a timeout. */
export async function draftWithRetries(
  collect: (nodes: readonly string[]) => Promise<PatchFacts>,
  nodes: readonly string[],
  choices: PatchChoices,
): Promise<{ readonly facts: PatchFacts; readonly draft: PatchDraft }> {
  let facts = await collect(nodes);
  let earlier: PatchDraft | null = null;
  for (let trialCount = 1; ; trialCount += 1) {
    const draft = draftPatch(facts, choices);
    const doubtful = listDoubtfulHosts(draft, earlier);
    if (doubtful.length === 0 || trialCount === maxTrialCount) return { facts, draft };
    facts = mergeFacts(facts, await collect(doubtful));
    earlier = draft;
  }
}

function listDoubtfulHosts(draft: PatchDraft, earlier: PatchDraft | null): readonly string[] {
  const listCodes = (of: PatchDraft | null, node: string): readonly string[] | undefined =>
    of?.plan.leftOut.find((one) => one.node === node)?.reasons.map(({ message }) => message.code);
  const isConfirmed = (node: string): boolean => isDeepStrictEqual(listCodes(draft, node), listCodes(earlier, node));
  return draft.plan.leftOut
    .filter(({ node, reasons }) => !isConfirmed(node) || reasons.some(({ message }) => isTimeoutMessage(message)))
    .map(({ node }) => node);
}

function mergeFacts(older: PatchFacts, newer: PatchFacts): PatchFacts {
  const isRetried = (node: string): boolean => newer.hosts.some((one) => one.node === node);
  return {
    scene: {
      ...older.scene,
      observed: new Map([...older.scene.observed, ...newer.scene.observed]),
      duties: [...(older.scene.duties ?? []).filter(({ node }) => !isRetried(node)), ...(newer.scene.duties ?? [])],
    },
    hosts: older.hosts.map((host) => {
      const retried = newer.hosts.find(({ node }) => node === host.node);
      return retried === undefined ? host : { ...retried, rack: host.rack };
    }),
  };
}
