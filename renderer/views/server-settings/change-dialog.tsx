import { Checkbox, Modal, MultiSelect, TextInput } from "@mantine/core";
import type { ReactElement } from "react";
import { readSubject } from "../../../contract/i18n/facts";
import { requestChange } from "../../../contract/logic/setting-change";
import type { SettingsTable } from "../../../contract/model/server-settings";
import { request } from "../../api";
import { Form, useForm } from "../../components/form";
import { useTranslator } from "../../i18n/translator";
import { navigate } from "../../state/store";
import { findProposedValue, type ShownRow } from "./settings-model";
import { SettingValues } from "./settings-table";

interface ChangeDialogProps {
  readonly clusterId: string;
  readonly table: SettingsTable;
  readonly topic: string;
  readonly row: ShownRow;
  readonly close: () => void;
}

/** Asks for the new value, or says where a setting that Evenkeel does not change is changed. */
export function ChangeDialog(props: ChangeDialogProps): ReactElement {
  const { t } = useTranslator();
  const { row, topic, close } = props;
  const { name, refusal, description } = row;
  const title = t("setting/change.on", { target: topic === "" ? name : `${name} (${topic})` });
  return (
    <Modal opened onClose={close} title={title} size="lg" closeButtonProps={{ "aria-label": t("ui/close") }}>
      <div className="stack">
        {description !== "" && <p className="dim">{description}</p>}
        <div className="row">
          <span className="strong nowrap">{t("setting/present-value")}</span>
          <SettingValues row={row} />
        </div>
        {refusal === null ? (
          <ChangeForm {...props} />
        ) : (
          <p>{t(`setting/refused.${refusal}`, { setting: name, file: "setting/its-file" })}</p>
        )}
      </div>
    </Modal>
  );
}

function ChangeForm({ clusterId, table, topic, row, close }: ChangeDialogProps): ReactElement {
  const { t, translateMessage } = useTranslator();
  const { name: setting, values, takesEffect, difference } = row;
  const [first] = values;
  const form = useForm({
    initial: {
      value: findProposedValue(row) ?? first?.next ?? first?.running ?? "",
      members: [] as string[],
      restarts: takesEffect === "restart",
    },
    draftKey: `setting ${clusterId} ${topic} ${setting}`,
    // The plan is tried here, so that a refused value can be corrected where it was typed.
    submit: async (chosen) => {
      const wanted = requestChange({ setting, topic, ...chosen });
      const reply = await request("recovery:plan", { clusterId, ...wanted });
      if (!reply.ok) return reply;
      const [objection] = reply.value.state === "refused" ? reply.value.objections : [];
      if (objection === undefined) return navigate({ kind: "cluster", clusterId, page: "recovery", wanted });
      const field = readSubject(objection.facts).value !== undefined ? "value" : "";
      return { ok: false, sentence: { ...objection, facts: { ...objection.facts, field } } };
    },
  });
  const advice =
    difference?.acceptance === null && difference.kind === "between-servers" ? difference.correction?.advice : [];
  const members = values.flatMap((one) => one.members).sort();
  return (
    <Form form={form} action={t("setting/review")} cancel={close}>
      {advice !== undefined && advice.length > 0 && <p>{advice.map(translateMessage).join(" ")}</p>}
      <TextInput
        {...form.bind("value")}
        label={t("setting/new-value")}
        data-autofocus
        onFocus={({ currentTarget }) => currentTarget.select()}
        maxLength={4_000}
        spellCheck={false}
      />
      {table.isPerServer && members.length > 1 && (
        <MultiSelect
          label={t("setting/servers")}
          placeholder={form.values.members.length === 0 ? t("setting/all-servers") : ""}
          data={members}
          value={form.values.members}
          onChange={(chosen) => form.change({ members: chosen })}
        />
      )}
      {takesEffect === "restart" && (
        <Checkbox
          label={t("setting/restart-now")}
          description={t("setting/restart-now.help")}
          checked={form.values.restarts}
          onChange={({ currentTarget }) => form.change({ restarts: currentTarget.checked })}
        />
      )}
    </Form>
  );
}
