import { Checkbox } from "@mantine/core";
import type { ReactElement } from "react";
import { useTranslator } from "../i18n/translator";

export function RelayCheckbox(props: {
  readonly value: boolean;
  readonly change: (value: boolean) => void;
}): ReactElement {
  const { t } = useTranslator();
  return (
    <Checkbox
      label={t("ui/relay")}
      description={t("ui/relay-help")}
      checked={props.value}
      onChange={(event) => props.change(event.currentTarget.checked)}
    />
  );
}
