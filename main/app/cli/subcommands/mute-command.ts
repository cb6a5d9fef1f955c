import { createMessage } from "../../../../contract/i18n/message";
import { resolveClusterId, sendCoreRequest, UsageError } from "../context";
import type { CliCommandUsingBackend, ParsedCliOptions } from "../definition";
import { parseDurationMs } from "../duration";

const maxMuteDays = 30;

export const muteCommand: CliCommandUsingBackend = {
  name: "mute",
  arguments: "[cluster]",
  options: ["for", "reason", "end"],
  examples: ['mute orders --for 4h --reason "major upgrade"', "mute orders --end", "mute"],
  access: "read",
  run: async (context, [name], options) => {
    const { deps, translate } = context;
    if (name !== undefined) {
      const mute = parseMute(options);
      await sendCoreRequest(context, "cluster:mute", { clusterId: await resolveClusterId(context, name), ...mute });
    } else if ((options.end ?? options.reason ?? options.for) !== undefined)
      throw new UsageError([createMessage("cli/missing-argument", { name: "CLUSTER" })]);

    const fleet = await sendCoreRequest(context, "fleet:read", undefined);
    const mutes = fleet.flatMap(({ name: cluster, mute }) =>
      mute === null ? [] : { cluster, untilMs: mute.untilMs, reason: mute.reason, operator: mute.operator },
    );
    context.data({ mutes });
    if (mutes.length === 0) deps.out(translate(createMessage("cli/mute.none")));
    for (const mute of mutes) deps.out(translate(createMessage("cli/mute.line", mute)));
    return 0;
  },
};

function parseMute(options: ParsedCliOptions): { untilMs: number | null; reason: string } {
  if (options.end) return { untilMs: null, reason: "" };
  const forMs = parseDurationMs("--for", options.for ?? "1h", maxMuteDays, "cli/expected.duration");
  const reason = options.reason?.trim() ?? "";
  if (reason === "") throw new UsageError([createMessage("cli/missing-option", { name: "--reason" })]);
  return { untilMs: Date.now() + forMs, reason };
}
