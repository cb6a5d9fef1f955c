import { createMessage } from "../../../../contract/i18n/message";
import { resolveClusterId, sendCoreRequest } from "../context";
import type { CliCommandUsingBackend } from "../definition";
import { addGuideTexts, printGuide } from "../guide-text";
import { addTranslatedText, printTable } from "../output";

export const driftCommand: CliCommandUsingBackend = {
  name: "drift",
  arguments: "[cluster]",
  assumesOnlyCluster: true,
  options: [],
  examples: ["drift orders"],
  access: "inspect",
  promptsForSecrets: true,
  run: async (context, [cluster = ""]) => {
    const { deps, translate } = context;
    const clusterId = await resolveClusterId(context, cluster);
    const report = await sendCoreRequest(context, "drift:read", { clusterId, isFresh: true });
    const { entries, gaps, serverCount } = report;
    const count = entries.filter(({ acceptance }) => acceptance === null).length;
    const code = count > 0 ? 1 : serverCount === 0 || gaps.length > 0 ? 3 : 0;
    const status = { 0: "OK", 1: "WARNING", 3: "UNKNOWN" }[code];
    context.data({
      status,
      cluster,
      ...report,
      entries: entries.map((entry) => ({
        ...entry,
        details: entry.details.map((one) => addTranslatedText(context, one)),
        correction: entry.correction && addGuideTexts(context, entry.correction),
      })),
      gaps: gaps.map((gap) => ({ ...gap, reason: addTranslatedText(context, gap.reason) })),
    });
    deps.out(
      `EVENKEEL ${status} - ${cluster}: ${translate(createMessage("verify/drift.summary", { count, serverCount, acceptedCount: entries.length - count }))}`,
    );
    printTable(
      context,
      entries.map((entry) => [
        entry.code,
        translate(
          createMessage(
            entry.acceptance === null ? `verify/consequence.${entry.consequence}` : "verify/drift.accepted",
          ),
        ),
        entry.setting,
        entry.details.map(translate).join("; "),
      ]),
    );
    for (const { member, source, reason } of gaps)
      deps.out(`${translate(createMessage(`verify/drift.gap.${source}`, { member }))} ${translate(reason)}`);
    for (const entry of entries) {
      if (entry.acceptance !== null || entry.correction === undefined) continue;
      deps.out("");
      deps.out(`${entry.code}  ${entry.setting}`);
      printGuide(context, entry.correction);
    }
    return code;
  },
};
