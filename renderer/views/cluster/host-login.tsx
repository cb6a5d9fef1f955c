import { Button, Checkbox, Group, Modal, Stack, Text, TextInput } from "@mantine/core";
import { useState, type ReactElement } from "react";
import type { Login, SshLoginUpdate, Node } from "../../../contract/model/inventory";
import { request } from "../../api";
import { useTranslator } from "../../i18n/translator";
import { unwrapOrShowError } from "../../state/store";
import { RelayCheckbox } from "../../components/relay-checkbox";
import { SshClientSelect } from "../../components/transport-select";
import { NeedsRole } from "../../components/needs-role";
import { WholeNumberInput } from "../../components/whole-number-input";

/** A link that opens a dialog for changing a host's SSH user, port, client and relay. */
export function ChangeSshLoginLink({
  clusterId,
  node,
}: {
  readonly clusterId: string;
  readonly node: string;
}): ReactElement {
  const { t } = useTranslator();
  const [nodes, setNodes] = useState<readonly Node[] | null>(null);
  const savedHost = nodes?.find((one) => one.node === node);
  // The table of hosts has one link per host, so the dialog is mounted only after the first click.
  const [wasClicked, setClicked] = useState(false);
  const open = async (): Promise<void> => {
    setClicked(true);
    setNodes(await unwrapOrShowError(request("logins:read", { clusterId })));
  };
  return (
    <>
      <NeedsRole request="logins:change">
        <button
          type="button"
          className="plain-button link small"
          aria-label={t("ui/login.change-of", { node })}
          onClick={() => void open()}
        >
          {t("ui/login.change")}
        </button>
      </NeedsRole>
      {wasClicked && (
        <Modal
          opened={savedHost !== undefined}
          onClose={() => setNodes(null)}
          title={t("ui/login.change-of", { node })}
          closeButtonProps={{ "aria-label": t("ui/close") }}
        >
          {savedHost !== undefined && (
            <LoginForm
              kept={savedHost.login}
              save={async (change, isForAll) => {
                const names = isForAll ? (nodes ?? []).map((one) => one.node) : [node];
                const changed = await unwrapOrShowError(request("logins:change", { clusterId, nodes: names, change }));
                if (changed !== null) setNodes(null);
              }}
            />
          )}
        </Modal>
      )}
    </>
  );
}

function LoginForm({
  kept,
  save,
}: {
  readonly kept: Login;
  readonly save: (change: SshLoginUpdate, isForAll: boolean) => Promise<void>;
}): ReactElement {
  const { t } = useTranslator();
  const [user, setUser] = useState(kept.user ?? "");
  const [port, setPort] = useState(kept.port ?? null);
  const [transport, setTransport] = useState(kept.transport ?? "auto");
  const [relay, setRelay] = useState(kept.relay === true);
  const [isForAll, setForAll] = useState(false);
  const entered = {
    user: user.trim() === "" ? null : user.trim(),
    port,
    transport,
  };
  // Send only the login fields that the user changed. If the change is applied to all hosts, each host then keeps its
  // own values for the other fields.
  const change: SshLoginUpdate = {
    ...(entered.user !== (kept.user ?? null) && { user: entered.user }),
    ...(entered.port !== (kept.port ?? null) && { port: entered.port }),
    ...(entered.transport !== (kept.transport ?? "auto") && { transport }),
    ...(relay !== (kept.relay === true) && { relay }),
  };
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        void save(change, isForAll);
      }}
    >
      <Stack>
        <Text size="sm">{t("ui/login.help", { host: kept.host })}</Text>
        <SshClientSelect value={transport} change={setTransport} isFirst />
        <Group grow>
          <TextInput label={t("ui/user")} value={user} onChange={(event) => setUser(event.currentTarget.value)} />
          <WholeNumberInput label={t("ui/port")} value={port} change={setPort} min={1} max={65535} isOptional />
        </Group>
        <RelayCheckbox value={relay} change={setRelay} />
        <Checkbox
          label={t("ui/login.for-all")}
          description={t("ui/login.for-all-help")}
          checked={isForAll}
          onChange={(event) => setForAll(event.currentTarget.checked)}
        />
        <Button type="submit" disabled={Object.keys(change).length === 0}>
          {t("ui/login.save")}
        </Button>
      </Stack>
    </form>
  );
}
