import { describeOwnFault } from "../../../contract/logic/own-faults";
import type { CorruptFile } from "../../../contract/model/corrupt-file";
import { type CommandOutput, joinSentences } from "./context";

export function formatOwnFault({ translate }: CommandOutput, notice: CorruptFile): string {
  const { title, sentence } = describeOwnFault(notice);
  return joinSentences(translate(title), translate(sentence));
}
