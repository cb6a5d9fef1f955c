import { Button, Divider, Group, Stack, Text, TextInput } from "@mantine/core";
import { useState, type ReactElement } from "react";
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
  const { t } = useTranslator();
  const [next, setNext] = useState(name);
  const [typed, setTyped] = useState("");
  const rename = async (): Promise<void> => {
    // Close the dialog if the rename succeeded. `unwrapOrShowError` returns null only on failure.
    if ((await unwrapOrShowError(request("cluster:rename", { clusterId, name: next.trim() }))) !== null) close();
  };
  const remove = async (): Promise<void> => {
    if ((await unwrapOrShowError(request("cluster:forget", { clusterId }))) === null) return;
    close();
    navigate({ kind: "fleet" });
  };
  return (
    <Stack>
      <Group align="end">
        <TextInput
          label={t("ui/name")}
          value={next}
          maxLength={80}
          flex={1}
          onChange={(event) => setNext(event.currentTarget.value)}
        />
        <Button disabled={next.trim() === "" || next.trim() === name} onClick={() => void rename()}>
          {t("ui/correct.rename")}
        </Button>
      </Group>
      <Divider />
      <Text size="sm">{t("ui/correct.remove-help")}</Text>
      <Group align="end">
        <TextInput
          label={t("ui/host-keys.type", { name })}
          value={typed}
          flex={1}
          onChange={(event) => setTyped(event.currentTarget.value)}
        />
        <Button color="red" disabled={typed !== name} onClick={() => void remove()}>
          {t("ui/correct.remove")}
        </Button>
      </Group>
    </Stack>
  );
}
