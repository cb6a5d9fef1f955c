import { Alert, Button, Textarea } from "@mantine/core";
import { type ReactElement, useState } from "react";
import { escapeInvisibleChars } from "../../../contract/logic/escape-invisible";
import type { IncidentDetails } from "../../../contract/model/history/incident";
import { request } from "../../api";
import { Timestamp } from "../../components/time";
import { useTranslator } from "../../i18n/translator";
import { unwrapOrShowError } from "../../state/store";
import { NeedsRole } from "../../components/needs-role";
import { useDraft } from "../../state/drafts";

/** The operators' notes, and a field for the next one. */
export function IncidentNotes({
  details: { notes, incidentId },
  reload,
}: {
  readonly details: IncidentDetails;
  readonly reload: () => void;
}): ReactElement {
  const { t } = useTranslator();
  const [draft, setDraft] = useDraft(`note ${incidentId}`);
  const [isSaving, setSaving] = useState(false);
  const [changed, setChanged] = useState<{ readonly savedText: string } | null>(null);
  const save = async (): Promise<void> => {
    setSaving(true);
    const saved = await unwrapOrShowError(request("incident:note", { incidentId, text: draft }));
    setSaving(false);
    if (saved !== null) setDraft("");
    setChanged(saved ?? null);
    reload();
  };
  return (
    <div className="stack tight why">
      {notes.map(({ atMs, operator, text, confirmsRedirect }) => (
        <div key={atMs}>
          <p className="small">
            <span className="strong">{operator}</span>{" "}
            <span className="dim">
              <Timestamp atMs={atMs} />
            </span>
          </p>
          {confirmsRedirect && <p>{t("incident/redirected")}</p>}
          <p className="log-text">{escapeInvisibleChars(text)}</p>
        </div>
      ))}
      {changed !== null && <Alert color="orange">{t("incident/note-changed", changed)}</Alert>}
      <NeedsRole request="incident:note">
        <Textarea
          rows={2}
          maxLength={4_000}
          aria-label={t("ui/incident.note")}
          placeholder={t("ui/incident.note-hint")}
          value={draft}
          onChange={(event) => setDraft(event.currentTarget.value)}
        />
        <div>
          <Button variant="default" loading={isSaving} disabled={draft.trim() === ""} onClick={() => void save()}>
            {t("ui/incident.add-note")}
          </Button>
        </div>
      </NeedsRole>
    </div>
  );
}
