import { NativeSelect } from "@mantine/core";
import type { ReactElement } from "react";
import { sshClientTypes, sshClientTypeSchema, type SshClientType } from "../../contract/model/inventory";
import { useTranslator } from "../i18n/translator";

/** A drop-down for choosing the SSH client. */
export function SshClientSelect({
  value,
  change,
  isFirst,
}: {
  readonly value: SshClientType;
  /** Whether this is the dialog's first field and gets the initial focus. */
  readonly isFirst: boolean;
  readonly change: (value: SshClientType) => void;
}): ReactElement {
  const { t } = useTranslator();
  return (
    <NativeSelect
      label={t("ui/transport")}
      description={t(`ui/transport.${value}-help`)}
      inputWrapperOrder={["label", "input", "description"]}
      data-autofocus={isFirst || undefined}
      value={value}
      onChange={(event) => change(sshClientTypeSchema.parse(event.currentTarget.value))}
      data={sshClientTypes.map((one) => ({ value: one, label: t(`ui/transport.${one}`) }))}
    />
  );
}
