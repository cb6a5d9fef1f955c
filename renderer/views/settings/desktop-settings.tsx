import { Switch } from "@mantine/core";
import { useEffect, useState, type ReactElement } from "react";
import type { TrayAndAutostartStatus } from "../../../contract/model/desktop";
import type { Preferences } from "../../../contract/model/preferences";
import { request } from "../../api";
import { useTranslator } from "../../i18n/translator";
import { unwrapOrShowError } from "../../state/store";

interface DesktopSettingsProps {
  readonly preferences: Preferences;
  readonly change: (changed: Partial<Preferences>) => void;
}

/** The "Keep monitoring in the background" and "Start at login" switches on the Settings page. */
export function DesktopSettings({ preferences, change }: DesktopSettingsProps): ReactElement {
  const { t } = useTranslator();
  const [desktop, setDesktop] = useState<TrayAndAutostartStatus | null>(null);
  useEffect(() => void unwrapOrShowError(request("desktop:read", undefined)).then(setDesktop), []);
  const setStartAtLogin = async (isOn: boolean): Promise<void> => {
    const changed = await unwrapOrShowError(request("desktop:start-at-login", { isOn }));
    if (changed !== null) setDesktop(changed);
  };
  const startAtLogin = desktop?.startAtLogin ?? "off";
  const startHelp = {
    on: "ui/start-at-login.help",
    off: "ui/start-at-login.help",
    "needs-approval": "ui/start-at-login.needs-approval",
    unavailable: "ui/start-at-login.unavailable",
  }[startAtLogin];
  return (
    <>
      <Switch
        label={t("ui/keep-monitoring")}
        description={t(desktop?.hasTray === false ? "ui/keep-monitoring.no-tray" : "ui/keep-monitoring.help")}
        checked={preferences.quitsOnClose !== true}
        onChange={(event) => change({ quitsOnClose: event.currentTarget.checked ? undefined : true })}
      />
      <Switch
        label={t("ui/start-at-login")}
        description={t(startHelp)}
        checked={startAtLogin === "on" || startAtLogin === "needs-approval"}
        disabled={desktop === null || startAtLogin === "unavailable"}
        onChange={(event) => void setStartAtLogin(event.currentTarget.checked)}
      />
    </>
  );
}
