import type { Diagnosis } from "../../contract/model/diagnosis";
import type { ControlAnswer } from "../ipc/control-protocol";

/** A client before 0.2.0 shows every cause as proved, so it gets none that is only likely. */
export function adaptToEarlierClient(answer: ControlAnswer): ControlAnswer {
  const keepProved = (key: string, value: unknown): unknown =>
    key === "causes" && Array.isArray(value)
      ? (value as Diagnosis["causes"]).filter(({ certainty }) => certainty !== "likely")
      : value;
  return { ...answer, reply: JSON.parse(JSON.stringify(answer.reply, keepProved)) as ControlAnswer["reply"] };
}
