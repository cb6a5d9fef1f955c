import { createMessage } from "../../../contract/i18n/message";
import type { RequestOutput } from "../../../contract/ipc/channels";
import { redact } from "../../../contract/logic/redact";
import type { Note } from "../../../contract/model/note";
import { getOperatorName } from "../../base/ipc/caller";
import type { IpcRequestHandlers } from "../../base/ipc/dispatch";
import { RequestError } from "../../base/ipc/request-error";
import type { Services } from "../../services";

const maxNotes = 1_000;

export function createNote({ clock, operator }: Pick<Services, "clock" | "operator">, typed: string): Note {
  return { atMs: clock.nowMs(), operator: getOperatorName(operator), text: redact(typed.trim()) };
}

export function requireNoteText(typed: string): void {
  if (typed.trim() === "") throw new RequestError("refused", createMessage("incident/note-empty"));
}

/** The writer must learn that something like a password was removed. */
export function describeChangedNote({ text }: Note, typed: string): RequestOutput<"handover:note"> {
  return text === typed.trim() ? undefined : { savedText: text };
}

/** Creates the handlers for the notes that belong to no incident. */
export function createNoteHandlers(
  deps: Pick<Services, "clock" | "operator" | "notes">,
): Pick<IpcRequestHandlers, `handover:${"list" | "note"}`> {
  return {
    "handover:list": ({ fromMs }) => Promise.resolve(deps.notes.read().filter(({ atMs }) => atMs >= fromMs)),
    "handover:note": async ({ text }) => {
      requireNoteText(text);
      const note = createNote(deps, text);
      await deps.notes.update((all) => [...all, note].slice(-maxNotes));
      return describeChangedNote(note, text);
    },
  };
}
