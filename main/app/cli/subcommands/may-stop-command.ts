import { decideIfHostCanStop, type HostShutdownSafety } from "../../../../contract/logic/host-stop";
import { createMessage } from "../../../../contract/i18n/message";
import { sendCoreRequest, readAssessment, failCommand } from "../context";
import type { CliCommandUsingBackend } from "../definition";
import { nameLevel, addTranslatedText } from "../output";
import { nagiosStatusNames } from "./status-commands";
import { suggestCorrections } from "../suggest";
import { describeSafetyFindings } from "../safety-findings";

/**
 * Maps each result of `may-stop` to a Nagios-style exit code. Code 1 means that action is needed before or right after
 * stopping the host.
 */
const verdictExitCodes: Readonly<Record<HostShutdownSafety, number>> = {
  ok: 0,
  after: 1,
  watch: 1,
  critical: 2,
  unknown: 3,
};

/** Reports whether a host can be stopped safely. Intended for scripts that reboot hosts one at a time. */
export const hostSafeToStopCommand: CliCommandUsingBackend = {
  name: "may-stop",
  arguments: "<host>",
  options: [],
  examples: ["may-stop db-1 && ssh db-1 sudo reboot"],
  access: "inspect",
  run: async (context, [node = ""]) => {
    const { deps, translate } = context;
    const fleet = await sendCoreRequest(context, "fleet:read", undefined);
    if (!fleet.some(({ nodes }) => nodes.includes(node))) {
      const hosts = [...new Set(fleet.flatMap(({ nodes }) => nodes))];
      return failCommand(
        context,
        createMessage("cli/host-unknown", { host: node }),
        ...suggestCorrections(node, hosts),
      );
    }
    const stops = await sendCoreRequest(context, "host:predict", { node, poll: "sample" });
    const assessments = await Promise.all(stops.map((stop) => readAssessment(context, stop)));
    const findings = new Map(assessments.map((one) => [one.clusterId, describeSafetyFindings(context, one)]));
    const verdict = decideIfHostCanStop(stops);
    const status = nagiosStatusNames[verdictExitCodes[verdict]] ?? "";
    context.data({
      status,
      host: node,
      clusters: stops.map(({ clusterId, name, effect, reasons, members, first }) => ({
        name,
        effect,
        reasons: reasons.map(({ reason }) => addTranslatedText(context, reason)),
        findings: findings.get(clusterId),
        first: first.map(({ action, target }) => ({ action, target })),
        members: members.map(({ member, level, outcome, notes = [] }) => ({
          member,
          level,
          outcome: addTranslatedText(context, outcome),
          notes: notes.map((one) => addTranslatedText(context, one)),
        })),
      })),
    });
    deps.out(`EVENKEEL ${status} - ${node}: ${translate(createMessage(`assess/may-stop.${verdict}`))}`);
    for (const { clusterId, name, reasons, members, first } of stops) {
      for (const { action, target } of first)
        deps.out(`${name}: ${translate(createMessage("cli/may-stop.first", { act: `${action}.on`, target }))}`);
      for (const { level, reason } of reasons) deps.out(`[${nameLevel(level)}] ${name}: ${translate(reason)}`);
      for (const { member, level, outcome, notes = [] } of members) {
        deps.out(`[${nameLevel(level)}] ${name}: ${member}: ${translate(outcome)}`);
        for (const note of notes) deps.out(`  ${translate(note)}`);
      }
      const printed = members.flatMap(({ notes = [] }) => notes.map((note) => translate(note)));
      const others = findings.get(clusterId)?.filter(({ text }) => !printed.some((note) => text.includes(note)));
      for (const { level, text } of others ?? []) deps.out(`[${nameLevel(level)}] ${name}: ${text}`);
    }
    deps.out(translate(createMessage("assess/may-stop.by-name")));
    return verdictExitCodes[verdict];
  },
};
