import { Alert, Button, Group, Modal, MultiSelect, NativeSelect, Stack, Switch, Text, TextInput } from "@mantine/core";
import { useState, type ReactElement } from "react";
import {
  alertChannelKinds,
  channelNameSchema,
  requiredSecretsByChannelKind,
  type AlertChannel,
  type AlertChannelKind,
  type AlertChannelStatus,
  canReceiveReports,
} from "../../../contract/model/alerts";
import { alertLevels } from "../../../contract/model/choices";
import { environments } from "../../../contract/model/choices";
import type { MessageCode, Message } from "../../../contract/i18n/message";
import { request } from "../../api";
import { useTranslator } from "../../i18n/translator";
import { useStore } from "../../state/store";
import { ReportFields } from "./report-fields";
import { WholeNumberInput } from "../../components/whole-number-input";

interface ChannelFormProps {
  readonly channel: AlertChannel;
  readonly isNew: boolean;
  /** Called with the updated channels, or with null if nothing was saved. */
  readonly onClose: (saved: readonly AlertChannelStatus[] | null) => void;
}

const urlLabels: Partial<Record<AlertChannelKind, MessageCode>> = {
  email: "alerts/field.url.email",
  pagerduty: "alerts/field.url.pagerduty",
};

export function AlertChannelForm({ channel, isNew, onClose }: ChannelFormProps): ReactElement {
  const { t, translateMessage } = useTranslator();
  const fleet = useStore((state) => state.fleet);
  const [draft, setDraft] = useState(channel);
  const [recipients, setRecipients] = useState(channel.to.join(", "));
  const [problem, setProblem] = useState<Message | null>(null);
  const change = (changed: Partial<AlertChannel>): void => setDraft({ ...draft, ...changed });
  const clusterChoices = [
    ...[...(fleet?.values() ?? [])].map(({ clusterId, name }) => ({ value: clusterId, label: name })),
    ...draft.clusterIds
      .filter((id) => fleet?.has(id) !== true)
      .map((value) => ({ value, label: t("alerts/removed-cluster") })),
  ];
  const isEmail = draft.kind === "email";
  const needs = requiredSecretsByChannelKind[draft.kind];
  const isNameValid = channelNameSchema.safeParse(draft.name).success;
  const save = async (): Promise<void> => {
    // Before saving, clear the fields that the selected channel type does not use. They are hidden, but may still hold
    // values entered for another type.
    const saved = {
      ...draft,
      key: needs.key === "unused" ? "" : draft.key,
      report: canReceiveReports(draft.kind) ? draft.report : undefined,
      from: isEmail ? draft.from : "",
      to: isEmail ? recipients.split(/[\s,;，；]+/).filter(Boolean) : [],
    };
    const reply = await request("alerts:save", { channel: saved, replace: !isNew });
    if (reply.ok) onClose(reply.value);
    else setProblem(reply.sentence);
  };
  const renderText = (
    field: "url" | "key" | "proxy" | "from",
    label: MessageCode,
    isRequired: boolean,
  ): ReactElement => (
    <TextInput
      label={t(label)}
      required={isRequired}
      spellCheck={false}
      value={draft[field]}
      onChange={(event) => change({ [field]: event.currentTarget.value.trim() })}
    />
  );
  return (
    <Modal
      opened
      size="lg"
      title={isNew ? t("alerts/add") : channel.name}
      closeButtonProps={{ "aria-label": t("ui/close") }}
      closeOnClickOutside={false}
      onClose={() => onClose(null)}
    >
      <form
        onSubmit={(event) => {
          event.preventDefault();
          void save();
        }}
      >
        <Stack gap="xs">
          <Group grow align="start">
            <TextInput
              label={t("alerts/field.name")}
              required
              data-autofocus
              disabled={!isNew}
              error={draft.name !== "" && !isNameValid && t("alerts/field.name-invalid")}
              value={draft.name}
              onChange={(event) => change({ name: event.currentTarget.value })}
            />
            <NativeSelect
              label={t("alerts/field.kind")}
              disabled={!isNew}
              data={alertChannelKinds.map((value) => ({ value, label: t(`alerts/kind.${value}`) }))}
              value={draft.kind}
              onChange={(event) => change({ kind: alertChannelKinds[event.currentTarget.selectedIndex] ?? draft.kind })}
            />
          </Group>
          <Text size="sm">{t("alerts/field.secret-help")}</Text>
          {renderText("url", urlLabels[draft.kind] ?? "alerts/field.url", needs.url === "required")}
          {needs.key !== "unused" &&
            renderText(
              "key",
              draft.kind === "pagerduty" ? "alerts/field.key.pagerduty" : "alerts/field.key",
              needs.key === "required",
            )}
          {isEmail && (
            <Group grow>
              {renderText("from", "alerts/field.from", true)}
              <TextInput
                label={t("alerts/field.to")}
                required
                value={recipients}
                onChange={(event) => setRecipients(event.currentTarget.value)}
              />
            </Group>
          )}
          {renderText("proxy", "alerts/field.proxy", false)}
          <Group grow align="start">
            <MultiSelect
              label={t("alerts/field.clusters")}
              searchable
              data={clusterChoices}
              value={draft.clusterIds}
              onChange={(clusterIds) => change({ clusterIds })}
            />
            <MultiSelect
              label={t("alerts/field.environments")}
              data={environments.map((value) => ({ value, label: t(`ui/environment.${value}`) }))}
              value={draft.environments}
              onChange={(chosen) => change({ environments: environments.filter((one) => chosen.includes(one)) })}
            />
          </Group>
          <Group grow align="start">
            <NativeSelect
              label={t("alerts/field.minLevel")}
              data={alertLevels.map((value) => ({ value, label: t(`ui/level.${value}`) }))}
              value={draft.minLevel}
              onChange={(event) =>
                change({ minLevel: alertLevels[event.currentTarget.selectedIndex] ?? draft.minLevel })
              }
            />
            <WholeNumberInput
              label={t("alerts/field.heartbeat")}
              min={0}
              max={10_080}
              value={draft.heartbeatMinutes}
              change={(value) => change({ heartbeatMinutes: value ?? 0 })}
              isOptional
            />
          </Group>
          <Switch
            label={t("alerts/field.ignoresQuietHours")}
            checked={draft.ignoresQuietHours}
            onChange={(event) => change({ ignoresQuietHours: event.currentTarget.checked })}
          />
          {canReceiveReports(draft.kind) && (
            <ReportFields schedule={draft.report} change={(report) => change({ report })} />
          )}
          {problem !== null && <Alert color="orange">{translateMessage(problem)}</Alert>}
          <Group justify="end">
            <Button variant="default" onClick={() => onClose(null)}>
              {t("alerts/cancel")}
            </Button>
            <Button type="submit" disabled={!isNameValid}>
              {t("alerts/save")}
            </Button>
          </Group>
        </Stack>
      </form>
    </Modal>
  );
}
