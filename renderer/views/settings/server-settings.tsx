import { Alert, Button, Group, Stack, Text, TextInput, Title } from "@mantine/core";
import { IconPlugConnected, IconPlugConnectedX } from "@tabler/icons-react";
import { type ReactElement, useState } from "react";
import { serverAddressPattern } from "../../../contract/model/ssh/server";
import { useTranslator } from "../../i18n/translator";
import { chooseServer, useServerLink } from "../../state/server-link";
import { navigate, useStore } from "../../state/store";

export function ServerSettings({ hasTitle = true }: { readonly hasTitle?: boolean }): ReactElement {
  const { t } = useTranslator();
  const link = useServerLink((state) => state.link);
  const [typed, setTyped] = useState("");
  const server = typed.trim();
  const isValid = serverAddressPattern.test(server);
  return (
    <Stack
      gap="xs"
      component="form"
      onSubmit={(event) => {
        event.preventDefault();
        if (isValid) void chooseServer(server);
      }}
    >
      {hasTitle && <Title order={2}>{t("attach/title")}</Title>}
      <Text size="sm">{link === null ? t("attach/help") : t("attach/attached", { server: link.server })}</Text>
      <TextInput
        label={t("attach/address")}
        data-autofocus
        placeholder="alice@ops-1"
        value={typed}
        error={server !== "" && !isValid && t("attach/address-invalid", { server })}
        onChange={(event) => setTyped(event.currentTarget.value)}
      />
      <Group>
        <Button type="submit" disabled={!isValid}>
          {t("attach/attach")}
        </Button>
        {link !== null && (
          <Button variant="default" onClick={() => void chooseServer(null)}>
            {t("attach/detach")}
          </Button>
        )}
      </Group>
    </Stack>
  );
}

/** Names the server on every page. */
export function ServerBadge(): ReactElement | null {
  const { t } = useTranslator();
  const link = useServerLink((state) => state.link);
  if (link === null) return null;
  const { server, identity } = link;
  const Icon = identity === null ? IconPlugConnectedX : IconPlugConnected;
  return (
    <button
      type="button"
      className="to"
      title={server}
      style={{ height: "auto", flexShrink: 0, ...(identity === null && { color: "var(--degraded-text)" }) }}
      onClick={() => navigate({ kind: "settings" })}
    >
      <Icon size={16} aria-hidden style={{ flexShrink: 0 }} />
      <span className="cut left">
        <span className="strong">{server}</span>
        <br />
        {identity === null ? t("attach/not-connected") : t("attach/identity", identity)}
      </span>
    </button>
  );
}

/** Says that the window's data is not current, because its own core has stopped or its server cannot be reached. */
export function BackendNotice(): ReactElement | null {
  const { t, translateMessage } = useTranslator();
  const isCoreRunning = useStore((state) => state.isCoreRunning);
  const link = useServerLink((state) => state.link);
  if (link?.identity !== null) return isCoreRunning ? null : <Alert color="red">{t("ui/core-stopped")}</Alert>;
  const { server, problem } = link;
  if (problem === null) return <Alert color="gray">{t("attach/connecting", { server })}</Alert>;
  return (
    <Alert color="red" title={t("attach/stale")}>
      {translateMessage(problem)}
    </Alert>
  );
}
