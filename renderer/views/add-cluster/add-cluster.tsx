import { Alert, Button, Group, Modal, NativeSelect, Stack, Text, TextInput } from "@mantine/core";
import { useDeferredValue, useState, type SubmitEvent, type ReactElement } from "react";
import type {
  AddressToHostMap,
  Discovery,
  Login,
  ServiceLoginCredentials,
  SshClientType,
} from "../../../contract/model/inventory";
import type { Message } from "../../../contract/i18n/message";
import { request } from "../../api";
import { useTranslator } from "../../i18n/translator";
import { RelayCheckbox } from "../../components/relay-checkbox";
import { ServiceCredentialFields } from "../../components/service-access-fields";
import { SshClientSelect } from "../../components/transport-select";
import { useStore } from "../../state/store";
import { DiscoveryOutcome, DiscoveryProgress, useHostSuggestions } from "./add-cluster-outcome";
import { DiscoveredClusterList } from "./found-clusters";
import { WholeNumberInput } from "../../components/whole-number-input";

/**
 * A dialog that discovers a cluster from one host and saves it. The form unmounts on close, so it always opens empty.
 */
export function AddClusterDialog({
  isOpen,
  close,
}: {
  readonly isOpen: boolean;
  readonly close: () => void;
}): ReactElement {
  const { t } = useTranslator();
  // Delay opening the dialog by one render. It is lazily loaded and could otherwise mount already open. Mantine would
  // then not restore the focus on close, because it records the focused element only when a modal changes from closed
  // to open.
  const isShown = useDeferredValue(isOpen, false);
  return (
    <Modal
      opened={isShown}
      onClose={close}
      title={t("ui/add")}
      size="lg"
      closeButtonProps={{ "aria-label": t("ui/close") }}
    >
      <AddClusterForm close={close} />
    </Modal>
  );
}

function AddClusterForm({ close }: { readonly close: () => void }): ReactElement {
  const { t, translateMessage } = useTranslator();
  const hosts = useHostSuggestions();
  const [host, setHost] = useState("");
  const [user, setUser] = useState("");
  const [port, setPort] = useState<number | null>(null);
  const [transport, setTransport] = useState<SshClientType>("auto");
  const [relay, setRelay] = useState(false);
  const [service, setService] = useState<ServiceLoginCredentials>({ user: "", certFile: "", keyFile: "" });
  const [chosenHosts, setChosenHosts] = useState<AddressToHostMap>({});
  const [isRunning, setRunning] = useState(false);
  const [found, setFound] = useState<Discovery | null>(null);
  const [refusal, setRefusal] = useState<Message | null>(null);
  const [isFormFolded, setFormFolded] = useState(false);

  async function find(addressHosts: AddressToHostMap, usesRelay = relay): Promise<void> {
    useStore.setState({ progress: [] });
    setFound(null);
    setRefusal(null);
    setRelay(usesRelay);
    setChosenHosts(addressHosts);
    setRunning(true);
    const login: Login = {
      host: host.trim(),
      ...(user.trim() !== "" && { user: user.trim() }),
      ...(port !== null && { port }),
      ...(transport !== "auto" && { transport }),
      ...(usesRelay && { relay: true }),
    };
    const reply = await request("discovery:start", { discoveryId: crypto.randomUUID(), login, service, addressHosts });
    if (reply.ok) setFound(reply.value);
    else setRefusal(reply.sentence);
    setFormFolded(reply.ok && reply.value.clusters.length > 0 && reply.value.problems.length === 0);
    setRunning(false);
  }

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    if (!isRunning) void find({});
  }

  return (
    <Stack>
      <form onSubmit={submit} hidden={isFormFolded}>
        <Stack>
          <TextInput
            label={t("ui/host")}
            description={t("ui/host-help")}
            value={host}
            onChange={(event) => setHost(event.currentTarget.value)}
            data-autofocus
          />
          {hosts.length > 0 && (
            <NativeSelect
              label={t("ui/pick")}
              value={host}
              onChange={(event) => setHost(event.currentTarget.value)}
              data={["", ...hosts.map(({ alias }) => alias)]}
            />
          )}
          <Group grow>
            <TextInput label={t("ui/user")} value={user} onChange={(event) => setUser(event.currentTarget.value)} />
            <WholeNumberInput label={t("ui/port")} value={port} change={setPort} min={1} max={65535} isOptional />
          </Group>
          <SshClientSelect value={transport} change={setTransport} isFirst={false} />
          <RelayCheckbox value={relay} change={setRelay} />
          <ServiceCredentialFields value={service} change={setService} />
          {found === null && <Text size="xs">{t("discover/ui.scope")}</Text>}
          <Button
            type="submit"
            variant={found !== null && found.clusters.length > 0 ? "default" : "filled"}
            loading={isRunning}
            disabled={host.trim() === ""}
          >
            {t("ui/find")}
          </Button>
        </Stack>
      </form>
      {isRunning && <DiscoveryProgress />}
      {refusal !== null && <Alert color="orange">{translateMessage(refusal)}</Alert>}
      {found !== null && (
        <>
          <DiscoveryOutcome
            found={found}
            emptyHost={found.clusters.length === 0 ? found.tried[0]?.node : undefined}
            hosts={hosts}
            retry={(newHosts) => void find({ ...chosenHosts, ...newHosts })}
            retryWithRelay={() => void find(chosenHosts, true)}
          />
          {found.clusters.some(({ problems }) => problems.length > 0) && (
            <Text size="sm" fw={600}>
              {t("discover/ui.incomplete")}
            </Text>
          )}
          <DiscoveredClusterList clusters={found.clusters} close={close} />
          {isFormFolded && (
            <Button variant="subtle" size="xs" onClick={() => setFormFolded(false)}>
              {t("discover/ui.change-search")}
            </Button>
          )}
        </>
      )}
    </Stack>
  );
}
