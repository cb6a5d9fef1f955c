import { Group, TextInput } from "@mantine/core";
import type { ReactElement } from "react";
import type { ServiceAccess } from "../../contract/model/inventory";
import { useWords } from "../i18n/words";

interface Props {
  readonly value: ServiceAccess;
  readonly change: (value: ServiceAccess) => void;
}

/** What the services of a cluster want of who asks them, folded away because most want nothing. Passwords are asked for when they are needed. */
export function ServiceAccessFields({ value, change }: Props): ReactElement {
  const { word } = useWords();
  return (
    <details>
      <summary>{word("ui/service")}</summary>
      <TextInput
        label={word("ui/service.user")}
        value={value.user}
        onChange={(event) => change({ ...value, user: event.currentTarget.value })}
      />
      <Group grow>
        <TextInput
          label={word("ui/service.cert")}
          value={value.certFile}
          onChange={(event) => change({ ...value, certFile: event.currentTarget.value })}
        />
        <TextInput
          label={word("ui/service.key")}
          value={value.keyFile}
          onChange={(event) => change({ ...value, keyFile: event.currentTarget.value })}
        />
      </Group>
    </details>
  );
}
