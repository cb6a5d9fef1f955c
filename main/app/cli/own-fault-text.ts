import { describeOwnFault } from "../../../contract/logic/own-faults";
import type { CorruptFile } from "../../../contract/model/corrupt-file";
import { type CommandOutput, joinSentences } from "./context";

export function formatOwnFault({ translate }: CommandOutput, notice: CorruptFile): string {
  const { title, sentence } = describeOwnFault(notice);
  // The notice about a JSON file begins with what its title would say.
  return notice.kind === undefined ? translate(sentence) : joinSentences(translate(title), translate(sentence));
}
