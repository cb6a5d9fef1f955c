import { createMessage } from "../../../contract/i18n/message";
import { getDismissalCode, getFindingMessage } from "../../../contract/logic/findings";
import { failCommand, resolveClusterId, sendCoreRequest } from "../context";
import type { CliCommandUsingBackend } from "../definition";
import { isKnownMessageCode } from "../output";

/** The `dismiss` command, which lists the findings that can be dismissed, or dismisses those whose codes are given. */
export const dismissCommand: CliCommandUsingBackend = {
  name: "dismiss",
  arguments: "<cluster> [code...]",
  options: [],
  examples: ["dismiss streams", "dismiss streams 87e9ca5a@1797526639"],
  access: "read",
  run: async (context, [name = "", ...codes]) => {
    const { deps, translate } = context;
    const clusterId = await resolveClusterId(context, name);
    await sendCoreRequest(context, "cluster:refresh", { clusterId });
    const { findings } =
      (await sendCoreRequest(context, "cluster:read", { clusterId })) ??
      failCommand(context, createMessage("request/nothing-read-yet", { cluster: name }));
    const open = findings.flatMap((finding) => {
      const dismissalCode = getDismissalCode(finding);
      const text = translate(getFindingMessage(finding, isKnownMessageCode));
      return dismissalCode === null ? [] : [{ dismissalCode, code: finding.code, text }];
    });
    const unknown = codes.find((code) => !open.some(({ dismissalCode }) => dismissalCode === code));
    if (unknown !== undefined)
      return failCommand(context, createMessage("cli/dismiss.unknown", { name, code: unknown }));
    const isDismissed = codes.length > 0;
    if (isDismissed) await sendCoreRequest(context, "finding:dismiss", { clusterId, codes });
    const shown = open.filter(({ dismissalCode }) => !isDismissed || codes.includes(dismissalCode));
    context.data({ findings: shown, isDismissed });
    if (shown.length === 0) deps.out(translate(createMessage("request/nothing-to-dismiss", { name })));
    for (const { dismissalCode, text } of shown)
      deps.out(isDismissed ? translate(createMessage("cli/dismiss.done", { text })) : `${dismissalCode}\t${text}`);
    return 0;
  },
};
