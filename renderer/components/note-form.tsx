import { Alert, Button, Textarea } from "@mantine/core";
import { type ReactElement, useState } from "react";
import type { RequestReply } from "../../contract/ipc/channels";
import { useTranslator } from "../i18n/translator";
import { useDraft } from "../state/drafts";

interface NoteFormProps {
  /** Names the draft, which survives a change of page. */
  readonly draftKey: string;
  readonly send: (text: string) => Promise<RequestReply<"handover:note">>;
  readonly reload: () => void;
}

/** A field for a note. Enter adds it, and Shift+Enter starts a new line. */
export function NoteForm({ draftKey, send, reload }: NoteFormProps): ReactElement {
  const { t, translateMessage } = useTranslator();
  const [draft, setDraft] = useDraft(draftKey);
  const [isSaving, setSaving] = useState(false);
  const [reply, setReply] = useState<RequestReply<"handover:note"> | null>(null);
  const isEmpty = draft.trim() === "";
  const save = async (): Promise<void> => {
    if (isEmpty || isSaving) return;
    setSaving(true);
    const next = await send(draft);
    setSaving(false);
    setReply(next);
    if (next.ok) setDraft("");
    reload();
  };
  return (
    <>
      {reply?.ok === true && reply.value !== undefined && (
        <Alert color="orange">{t("incident/note-changed", reply.value)}</Alert>
      )}
      <div className="row" style={{ alignItems: "start" }}>
        <Textarea
          className="grow"
          autosize
          maxLength={4_000}
          aria-label={t("ui/incident.note")}
          placeholder={t("ui/incident.note-hint")}
          value={draft}
          readOnly={isSaving}
          error={reply?.ok === false && translateMessage(reply.sentence)}
          onChange={(event) => setDraft(event.currentTarget.value)}
          onKeyDown={(event) => {
            // An input method uses Enter to choose its characters.
            if (event.key !== "Enter" || event.shiftKey || event.nativeEvent.isComposing) return;
            event.preventDefault();
            void save();
          }}
        />
        <Button variant="default" loading={isSaving} disabled={isEmpty} onClick={() => void save()}>
          {t("ui/incident.add-note")}
        </Button>
      </div>
    </>
  );
}
