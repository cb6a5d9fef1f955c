import { Select, Stack, TextInput, Title } from "@mantine/core";
import { useState, type ReactElement } from "react";
import { findLimits, formatLimits, parseLimits } from "../../../contract/logic/thresholds";
import { thresholdNames, type ThresholdName } from "../../../contract/model/thresholds";
import { request } from "../../api";
import { useTranslator } from "../../i18n/translator";
import { unwrapOrShowError, useStore } from "../../state/store";

const maxOptions = 100;

export function ThresholdSettings(): ReactElement {
  const { t } = useTranslator();
  const fleet = useStore((state) => state.fleet);
  const [clusterId, setClusterId] = useState<string | null>(null);
  const clusters = [...(fleet?.values() ?? [])].map((one) => ({ value: one.clusterId, label: one.name }));
  return (
    <Stack mt="xl" gap="xs">
      <Title order={2} size="h3">
        {t("ui/thresholds")}
      </Title>
      <Select
        label={t("ui/thresholds.scope")}
        description={t("ui/thresholds.help")}
        searchable
        limit={maxOptions}
        data={[{ value: "", label: t("assess/threshold-source.all") }, ...clusters]}
        value={clusterId ?? ""}
        onChange={(value) => setClusterId(value || null)}
      />

      {thresholdNames.map((name) => (
        <LimitsInput key={`${clusterId} ${name}`} name={name} clusterId={clusterId} />
      ))}
    </Stack>
  );
}

/** An empty field shows the limits that apply without a setting. */
function LimitsInput({
  name,
  clusterId,
}: {
  readonly name: ThresholdName;
  readonly clusterId: string | null;
}): ReactElement {
  const { t } = useTranslator();
  const { thresholds: settings = [] } = useStore((state) => state.preferences);
  const [draft, setDraft] = useState<string | null>(null);
  const [error, setError] = useState<string | null>(null);
  const own = settings.find((one) => one.name === name && one.clusterId === clusterId);
  const others = settings.filter((one) => one !== own);
  const inherited = formatLimits(name, findLimits(others, name, clusterId).limits);
  const save = async (): Promise<void> => {
    if (draft === null) return;
    const limits = draft.trim() || null;
    const isValid = limits === null || parseLimits(name, limits) !== null;
    setError(isValid ? null : t("assess/threshold.invalid", { threshold: name, text: draft, example: inherited }));
    if (!isValid) return;
    if (await unwrapOrShowError(request("thresholds:write", { name, clusterId, limits }))) setDraft(null);
  };
  return (
    <TextInput
      label={name}
      description={t(`assess/threshold.${name}`)}
      placeholder={inherited}
      error={error}
      value={draft ?? formatLimits(name, own?.limits ?? [])}
      onChange={({ currentTarget }) => setDraft(currentTarget.value)}
      onBlur={() => void save()}
      onKeyDown={({ key }) => key === "Enter" && void save()}
    />
  );
}
