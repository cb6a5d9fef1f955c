import { Badge } from "@mantine/core";
import { IconAlertTriangle, IconCircleCheck, IconCircleX, IconEye, IconHelpCircle } from "@tabler/icons-react";
import type { ReactElement } from "react";
import type { HealthLevel } from "../../../contract/model/health";
import { useTranslator } from "../../i18n/translator";

export const healthLevelColours: Readonly<Record<HealthLevel, string>> = {
  ok: "teal",
  watch: "yellow",
  degraded: "orange",
  critical: "red",
  unknown: "gray",
};
const icons = {
  ok: IconCircleCheck,
  watch: IconEye,
  degraded: IconAlertTriangle,
  critical: IconCircleX,
  unknown: IconHelpCircle,
};

/** Shows a health level with text, an icon and a colour, so that it never depends on colour alone. */
export function HealthLevelBadge({
  level,
  size = "md",
}: {
  readonly level: HealthLevel;
  readonly size?: "sm" | "md" | "lg";
}): ReactElement {
  const { t } = useTranslator();
  const Icon = icons[level];
  return (
    <Badge
      color={healthLevelColours[level]}
      variant={level === "critical" ? "filled" : "light"}
      size={size}
      miw="max-content"
      leftSection={<Icon size={13} aria-hidden />}
    >
      {t(`ui/level.${level}`)}
    </Badge>
  );
}
