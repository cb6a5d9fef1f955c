import { Button, Divider, Group, Stack, Text, TextInput } from "@mantine/core";
import { useState, type ReactElement } from "react";
import { request } from "../../../api";
import { useWords } from "../../../i18n/words";
import { ask, go } from "../../../state/store";

interface Props {
  readonly clusterId: string;
  readonly name: string;
  readonly close: () => void;
}

/** Another name for a cluster, and its end in this console, which takes its typed name. */
export function NameAndEnd({ clusterId, name, close }: Props): ReactElement {
  const { word } = useWords();
  const [next, setNext] = useState(name);
  const [typed, setTyped] = useState("");
  const rename = async (): Promise<void> => {
    // Nothing comes back where it is done, and null where it was refused.
    if ((await ask(request("cluster:rename", { clusterId, name: next.trim() }))) !== null) close();
  };
  const remove = async (): Promise<void> => {
    if ((await ask(request("cluster:forget", { clusterId }))) === null) return;
    close();
    go({ kind: "fleet" });
  };
  return (
    <Stack>
      <Group align="end">
        <TextInput
          label={word("ui/name")}
          value={next}
          maxLength={80}
          flex={1}
          onChange={(event) => setNext(event.currentTarget.value)}
        />
        <Button disabled={next.trim() === "" || next.trim() === name} onClick={() => void rename()}>
          {word("ui/correct.rename")}
        </Button>
      </Group>
      <Divider />
      <Text size="sm">{word("ui/correct.remove-help")}</Text>
      <Group align="end">
        <TextInput
          label={word("ui/host-keys.type", { name })}
          value={typed}
          flex={1}
          onChange={(event) => setTyped(event.currentTarget.value)}
        />
        <Button color="red" disabled={typed !== name} onClick={() => void remove()}>
          {word("ui/correct.remove")}
        </Button>
      </Group>
    </Stack>
  );
}
