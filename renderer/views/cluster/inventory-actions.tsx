// The buttons of the findings that are settled by changing what Evenkeel has saved, and not the cluster.
import { Button, Group, Loader, Modal, Stack, Text } from "@mantine/core";
import { useEffect, useState, type ReactElement, type ReactNode } from "react";
import { getNamedNode, readFacts, getNamedMember } from "../../../contract/i18n/facts";
import type { RequestName } from "../../../contract/ipc/channels";
import { failoverUnfinishedCode } from "../../../contract/logic/findings";
import type { WordingFacts, ContradictionFacts } from "../../../contract/model/finding-facts";
import type { Finding } from "../../../contract/model/health";
import type { Login } from "../../../contract/model/inventory";
import type { HostKeys } from "../../../contract/model/ssh/host-keys";
import { request } from "../../api";
import { NeedsRole } from "../../components/needs-role";
import { useTranslator } from "../../i18n/translator";
import { unwrapOrShowError, useStore } from "../../state/store";
import { RediscoveryForm, UnmonitoredMemberActions } from "../add-cluster/discover-again";
import { ReplaceHostKeyForm } from "../settings/host-keys-settings";

interface FindingProps {
  readonly clusterId: string;
  readonly finding: Finding;
}

interface HostProps {
  readonly clusterId: string;
  readonly node: string;
}

/** After a wrong or missing answer, Evenkeel stops asking for these secrets. */
const suspendedPromptCodes = [
  "wire/password-missing",
  "ssh/passphrase-wrong",
  "ssh/passphrase-missing",
  "ssh/password-stopped",
];

export function InventoryActions({ clusterId, finding }: FindingProps): ReactElement {
  const { code, subject, facts, reason } = finding;
  if (suspendedPromptCodes.includes(reason?.code ?? "")) return <AskAgain clusterId={clusterId} />;
  if (code === "discover/SettingsContradicted") return <SettleSettings clusterId={clusterId} finding={finding} />;
  if (code === failoverUnfinishedCode)
    return <RetireHost clusterId={clusterId} node={getNamedNode(facts) ?? ""} isUnfenced />;
  if (subject.kind === "node" && readFacts<WordingFacts>(facts).remedy === "discover/remedy.retire")
    return <RetireHost clusterId={clusterId} node={subject.node} />;
  if (subject.kind === "node" && readFacts<WordingFacts>(facts).remedy === "discover/remedy.host-key")
    return <ReviewHostKey clusterId={clusterId} node={subject.node} />;
  return <UnmonitoredMemberActions clusterId={clusterId} code={code} />;
}

function AskAgain({ clusterId }: { readonly clusterId: string }): ReactElement {
  const { t } = useTranslator();
  const ask = async (): Promise<void> => {
    if ((await unwrapOrShowError(request("logins:ask-again", undefined))) === null) return;
    await unwrapOrShowError(request("cluster:refresh", { clusterId }));
  };
  return (
    <NeedsRole request="logins:ask-again">
      <Button variant="default" size="xs" mt={6} onClick={() => void ask()}>
        {t("ui/logins.ask-again")}
      </Button>
    </NeedsRole>
  );
}

interface DialogButtonProps {
  readonly title: string;
  readonly needs: RequestName;
  readonly children: (close: () => void) => ReactNode;
}

function DialogButton({ title, needs, children }: DialogButtonProps): ReactElement {
  const { t } = useTranslator();
  const [isOpen, setOpen] = useState(false);
  const close = (): void => setOpen(false);
  return (
    <>
      <NeedsRole request={needs}>
        <Button variant="default" size="xs" mt={6} onClick={() => setOpen(true)}>
          {title}…
        </Button>
      </NeedsRole>
      <Modal opened={isOpen} onClose={close} title={title} size="lg" closeButtonProps={{ "aria-label": t("ui/close") }}>
        {isOpen && children(close)}
      </Modal>
    </>
  );
}

function SettleSettings({ clusterId, finding: { facts } }: FindingProps): ReactElement {
  const { t } = useTranslator();
  const entered = (readFacts<ContradictionFacts>(facts).entered ?? "").split(" ").filter(Boolean);
  const takeServerValues = (): void => {
    const change = Object.fromEntries(entered.map((name) => [name, null]));
    void unwrapOrShowError(request("settings:change", { clusterId, members: [getNamedMember(facts) ?? ""], change }));
  };
  return (
    <Group gap="xs">
      {entered.length > 0 && (
        <NeedsRole request="settings:change">
          <Button variant="default" size="xs" mt={6} onClick={takeServerValues}>
            {t("discover/ui.take-found")}
          </Button>
        </NeedsRole>
      )}
      <DialogButton
        title={t(entered.length > 0 ? "discover/ui.keep-entered" : "discover/ui.take-found")}
        needs="discovery:apply"
      >
        {(close) => <RediscoveryForm clusterId={clusterId} mode="again" close={close} settles />}
      </DialogButton>
    </Group>
  );
}

export function RetireHost({
  clusterId,
  node,
  isUnfenced = false,
}: HostProps & { readonly isUnfenced?: boolean }): ReactElement {
  const { t } = useTranslator();
  const members = useStore((state) => state.assessments[clusterId]?.members);
  const retired = (members ?? []).filter((one) => one.node === node).map(({ member }) => member);
  return (
    <DialogButton title={t(isUnfenced ? "ui/checklist.gone" : "discover/ui.retire", { node })} needs="discovery:apply">
      {(close) => (
        <RediscoveryForm clusterId={clusterId} mode="again" close={close} retired={retired} isUnfenced={isUnfenced} />
      )}
    </DialogButton>
  );
}

function ReviewHostKey(host: HostProps): ReactElement {
  const { t } = useTranslator();
  return (
    <DialogButton title={t("discover/ui.review-key", { node: host.node })} needs="host-key:replace">
      {(close) => <HostKeyReview {...host} close={close} />}
    </DialogButton>
  );
}

interface LoginAndKeys {
  readonly login: Login;
  readonly keys: HostKeys;
}

/** The saved login may have a port of its own, and known_hosts has another entry for each port. */
async function readHostKeys({ clusterId, node }: HostProps): Promise<LoginAndKeys | "failed"> {
  const nodes = await unwrapOrShowError(request("logins:read", { clusterId }));
  const login = nodes?.find((one) => one.node === node)?.login;
  if (login === undefined) return "failed";
  const keys = await unwrapOrShowError(request("host-key:read", { login }));
  return keys === null ? "failed" : { login, keys };
}

function HostKeyReview({ clusterId, node, close }: HostProps & { readonly close: () => void }): ReactElement {
  const { t } = useTranslator();
  const [read, setRead] = useState<LoginAndKeys | "failed" | "reading">("reading");
  useEffect(() => void readHostKeys({ clusterId, node }).then(setRead), [clusterId, node]);
  const finish = (): void => {
    close();
    void unwrapOrShowError(request("cluster:refresh", { clusterId }));
  };
  return (
    <Stack>
      <Text size="sm">{t("ui/host-keys.help")}</Text>
      {read === "reading" && <Loader size="sm" />}
      {typeof read === "object" && <ReplaceHostKeyForm {...read} replaced={finish} />}
    </Stack>
  );
}
