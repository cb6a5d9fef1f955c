import { Group, TextInput } from "@mantine/core";
import type { ReactElement } from "react";
import type { ServiceLoginCredentials } from "../../contract/model/inventory";
import { useTranslator } from "../i18n/translator";

interface Props {
  readonly value: ServiceLoginCredentials;
  readonly change: (value: ServiceLoginCredentials) => void;
}

/**
 * Fields for a cluster's service credentials, collapsed because most clusters need none. Passwords are prompted for
 * when needed.
 */
export function ServiceCredentialFields({ value, change }: Props): ReactElement {
  const { t } = useTranslator();
  return (
    <details>
      <summary>{t("ui/service")}</summary>
      <TextInput
        label={t("ui/service.user")}
        value={value.user}
        onChange={(event) => change({ ...value, user: event.currentTarget.value })}
      />
      <Group grow>
        <TextInput
          label={t("ui/service.cert")}
          value={value.certFile}
          onChange={(event) => change({ ...value, certFile: event.currentTarget.value })}
        />
        <TextInput
          label={t("ui/service.key")}
          value={value.keyFile}
          onChange={(event) => change({ ...value, keyFile: event.currentTarget.value })}
        />
      </Group>
    </details>
  );
}
