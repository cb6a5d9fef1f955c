import { Input, SegmentedControl, Stack, Switch, Tabs, Title } from "@mantine/core";
import type { ReactElement } from "react";
import type { Preferences } from "../../../contract/model/preferences";
import { request } from "../../api";
import { useTranslator } from "../../i18n/translator";
import { navigate, unwrapOrShowError, useStore } from "../../state/store";
import { AlertsView } from "../alerts/alerts-view";
import { DesktopSettings } from "./desktop-settings";
import { HelpSettings } from "./help-settings";
import { HostKeysSettings } from "./host-keys-settings";
import { SavedSecretsSettings } from "./saved-secrets-settings";
import { ServerSettings } from "./server-settings";
import { NeedsRole } from "../../components/needs-role";
import { ThresholdSettings } from "./threshold-settings";
import { ReadOnlySettings } from "./read-only-settings";
import { WholeNumberInput } from "../../components/whole-number-input";

export function SettingsView({ tab }: { readonly tab: "settings" | "alerts" }): ReactElement {
  const { t } = useTranslator();
  return (
    <>
      <Title order={1}>{t("ui/app-settings")}</Title>
      <Tabs value={tab} onChange={(next) => navigate({ kind: next === "alerts" ? next : "settings" })}>
        <Tabs.List mb="md">
          <Tabs.Tab value="settings">{t("ui/app-settings.general")}</Tabs.Tab>
          <Tabs.Tab value="alerts">{t("ui/alerts")}</Tabs.Tab>
        </Tabs.List>
        <Tabs.Panel value={tab}>{tab === "alerts" ? <AlertsView /> : <GeneralSettings />}</Tabs.Panel>
      </Tabs>
    </>
  );
}

function GeneralSettings(): ReactElement {
  const { t } = useTranslator();
  const preferences = useStore((state) => state.preferences);
  const change = (changed: Partial<Preferences>): void =>
    void unwrapOrShowError(request("preferences:write", { ...preferences, ...changed }));
  return (
    <Stack maw={520}>
      <Input.Wrapper label={t("ui/language")} labelElement="div">
        <SegmentedControl
          fullWidth
          aria-label={t("ui/language")}
          value={preferences.language}
          onChange={(value) => change({ language: value === "zh-CN" ? "zh-CN" : "en" })}
          data={[
            { value: "en", label: "English" },
            { value: "zh-CN", label: "简体中文" },
          ]}
        />
      </Input.Wrapper>
      <Input.Wrapper label={t("ui/colours")} labelElement="div">
        <SegmentedControl
          fullWidth
          aria-label={t("ui/colours")}
          value={preferences.colours}
          onChange={(value) => change({ colours: value === "light" || value === "dark" ? value : "system" })}
          data={(["light", "dark", "system"] as const).map((value) => ({ value, label: t(`ui/${value}`) }))}
        />
      </Input.Wrapper>
      <NeedsRole request="preferences:write" showsReason>
        <WholeNumberInput
          label={t("ui/cycle")}
          description={t("ui/cycle.help")}
          min={2}
          max={600}
          value={preferences.cycleSeconds}
          change={(value) => value !== null && change({ cycleSeconds: value })}
          isSavedAtOnce
        />
        <Switch
          label={t("ui/read-only")}
          checked={preferences.readOnly}
          onChange={(event) => change({ readOnly: event.currentTarget.checked })}
        />
        <ReadOnlySettings />
        <Switch
          label={t("ui/by-itself.suspend")}
          description={t("ui/by-itself.suspend-help")}
          checked={preferences.automaticOff === true}
          disabled={preferences.readOnly}
          onChange={(event) => change({ automaticOff: event.currentTarget.checked ? true : undefined })}
        />
      </NeedsRole>
      <DesktopSettings preferences={preferences} change={change} />

      <NeedsRole request="thresholds:write">
        <ThresholdSettings />
      </NeedsRole>
      <ServerSettings />
      <HostKeysSettings />
      <SavedSecretsSettings />
      <HelpSettings />
    </Stack>
  );
}
