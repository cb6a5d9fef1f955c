import { saidOf } from "../../contract/logic/findings";
import type { Happening } from "../../contract/logic/story";
import { useActWords } from "./act-words";
import { useWords } from "./words";

/** Returns a function that describes an event in one sentence. */
export function useHappeningWords(): (happening: Happening) => string {
  const { word, said, has } = useWords();
  const { title } = useActWords();
  return (happening) => {
    switch (happening.kind) {
      case "finding":
        return said(saidOf(happening.finding, has));
      case "leads": {
        const { member, role, before } = happening;
        if (before === null) return word("ui/took-over", { member, role });
        const facts = { member, role, before: before.member, gap: before.gapMs };
        return word(before.gapMs < 1_000 ? "ui/took-over-from" : "ui/took-over-after", facts);
      }
      case "log":
        return word("ui/logged", { member: happening.member, what: happening.code });
      case "run": {
        const { run } = happening;
        const done = word(run.isAutomatic === true ? "ui/story-automatic" : "ui/story-approved", {
          operator: run.operator,
          act: title(run),
        });
        return `${done}${word("ui/comma")}${word(`ui/run.${run.state}`)}`;
      }
    }
  };
}
