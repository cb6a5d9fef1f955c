import { getFindingMessage } from "../../contract/logic/findings";
import type { TimelineEvent } from "../../contract/logic/story";
import { useActionLabels } from "./act-words";
import { useTranslator } from "./words";

/** Returns a function that describes an event in one sentence. */
export function useEventText(): (event: TimelineEvent) => string {
  const { word, said, has } = useTranslator();
  const { title } = useActionLabels();
  return (event) => {
    switch (event.kind) {
      case "finding":
        return said(getFindingMessage(event.finding, has));
      case "leads": {
        const { member, role, before } = event;
        if (before === null) return word("ui/took-over", { member, role });
        const facts = { member, role, before: before.member, gap: before.gapMs };
        return word(before.gapMs < 1_000 ? "ui/took-over-from" : "ui/took-over-after", facts);
      }
      case "log":
        return word("ui/logged", { member: event.member, what: event.code });
      case "run": {
        const { run } = event;
        const done = word(run.isAutomatic === true ? "ui/story-automatic" : "ui/story-approved", {
          operator: run.operator,
          act: title(run),
        });
        return `${done}${word("ui/comma")}${word(`ui/run.${run.state}`)}`;
      }
    }
  };
}
