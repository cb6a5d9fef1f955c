import { createMessage } from "../../../../contract/i18n/message";
import { getActionAndTargetLabels } from "../../../recovery/runner/describe-run";
import { resolveClusterId, sendCoreRequest } from "../context";
import type { CliCommandUsingBackend } from "../definition";

export const cancelCommand: CliCommandUsingBackend = {
  name: "cancel",
  arguments: "<cluster>",
  options: [],
  examples: ["cancel orders", "--server ops-1 cancel orders"],
  access: "plan",
  run: async (context, [name = ""]) => {
    const clusterId = await resolveClusterId(context, name);
    const { upcoming } = await sendCoreRequest(context, "automatic:read", { clusterId });
    if (upcoming !== null) await sendCoreRequest(context, "automatic:stop", { clusterId });
    context.data({ cancelled: upcoming && { action: upcoming.action, target: upcoming.target } });
    const message =
      upcoming === null
        ? createMessage("attach/nothing-to-cancel", { name })
        : createMessage("attach/cancelled", getActionAndTargetLabels(upcoming));
    context.deps.out(context.translate(message));
    return upcoming === null ? 1 : 0;
  },
};
