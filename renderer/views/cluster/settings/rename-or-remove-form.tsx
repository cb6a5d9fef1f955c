import { Alert, Button, Divider, Group, Stack, Text, TextInput } from "@mantine/core";
import { useEffect, useState, type ReactElement, type SyntheticEvent } from "react";
import type { Message } from "../../../../contract/i18n/message";
import { findOffer } from "../../../../contract/logic/traits";
import type { Remnant } from "../../../../contract/model/remnants";
import { request } from "../../../api";
import { useTranslator } from "../../../i18n/translator";
import { unwrapOrShowError, navigate } from "../../../state/store";

interface Props {
  readonly clusterId: string;
  readonly name: string;
  readonly close: () => void;
}

/** A form for renaming a cluster or removing it from Evenkeel. Removal requires typing the cluster's name. */
export function RenameOrRemoveForm({ clusterId, name, close }: Props): ReactElement {
  const { t, translateMessage } = useTranslator();
  const [next, setNext] = useState(name);
  const [typed, setTyped] = useState("");
  const [remnants, setRemnants] = useState<readonly Remnant[] | "reading">("reading");
  useEffect(() => {
    // The error is shown, and must not keep a cluster from being removed.
    void unwrapOrShowError(request("cluster:list-remnants", { clusterId })).then((found) => setRemnants(found ?? []));
  }, [clusterId]);
  const isReading = remnants === "reading";
  const leavesRemnants = !isReading && remnants.length > 0;
  const [problem, setProblem] = useState<Message | null>(null);
  const rename = async (event: SyntheticEvent): Promise<void> => {
    event.preventDefault();
    const reply = await request("cluster:rename", { clusterId, name: next.trim() });
    if (reply.ok) close();
    else setProblem(reply.sentence);
  };
  const remove = async (): Promise<void> => {
    if ((await unwrapOrShowError(request("cluster:forget", { clusterId }))) === null) return;
    close();
    navigate({ kind: "fleet" });
  };
  return (
    <Stack>
      <form onSubmit={(event) => void rename(event)}>
        <Group align="end">
          <TextInput
            label={t("ui/name")}
            value={next}
            maxLength={80}
            flex={1}
            error={problem && translateMessage(problem)}
            inputWrapperOrder={["label", "error", "input"]}
            onChange={(event) => {
              setNext(event.currentTarget.value);
              setProblem(null);
            }}
          />
          <Button type="submit" disabled={next.trim() === "" || next.trim() === name}>
            {t("ui/correct.rename")}
          </Button>
        </Group>
      </form>
      <Divider />
      <Text size="sm">{t("ui/correct.remove-help")}</Text>
      {isReading && <p className="dim small">{t("recovery/remnants.reading")}</p>}
      {leavesRemnants && <RemnantList clusterId={clusterId} name={name} close={close} remnants={remnants} />}
      <Group align="end">
        <TextInput
          label={t("ui/host-keys.type", { name })}
          value={typed}
          flex={1}
          onChange={(event) => setTyped(event.currentTarget.value)}
        />
        <Button color="red" disabled={typed !== name || isReading} onClick={() => void remove()}>
          {t(leavesRemnants ? "recovery/remnants.leave" : "ui/correct.remove")}
        </Button>
      </Group>
    </Stack>
  );
}

/** Names what would stay on the hosts. Each button leads to the place where that is usually removed. */
function RemnantList({
  clusterId,
  name,
  close,
  remnants,
}: Props & { readonly remnants: readonly Remnant[] }): ReactElement {
  const { t, translateMessage } = useTranslator();
  const review = async ({ kind, subject }: Remnant): Promise<void> => {
    const assessment = kind === "start-check" ? await unwrapOrShowError(request("cluster:read", { clusterId })) : null;
    const action = assessment && findOffer(assessment, "removes-start-check")?.action;
    close();
    const page = kind === "copy" ? "backups" : "recovery";
    navigate({ kind: "cluster", clusterId, page, ...(action && { wanted: { action, target: subject } }) });
  };
  return (
    <Alert color="orange" title={t("recovery/remnants", { name })}>
      <ul className="plain-list">
        {remnants.map((remnant) => (
          <li key={`${remnant.kind} ${remnant.subject}`} className="row between" style={{ padding: "3px 0" }}>
            <span>{translateMessage(remnant.text)}</span>
            {remnant.kind !== "fence" && (
              <Button size="compact-sm" variant="default" flex="none" onClick={() => void review(remnant)}>
                {t("recovery/remnants.review")}
              </Button>
            )}
          </li>
        ))}
      </ul>
    </Alert>
  );
}
