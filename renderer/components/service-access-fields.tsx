import { Group, TextInput } from "@mantine/core";
import type { ReactElement } from "react";
import type { ServiceAccess } from "../../contract/model/inventory";
import { useTranslator } from "../i18n/words";

interface Props {
  readonly value: ServiceAccess;
  readonly change: (value: ServiceAccess) => void;
}

/**
 * Fields for a cluster's service credentials, collapsed because most clusters need none. Passwords are prompted for
 * when needed.
 */
export function ServiceAccessFields({ value, change }: Props): ReactElement {
  const { word } = useTranslator();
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
