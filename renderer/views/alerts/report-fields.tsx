import { Group, NativeSelect } from "@mantine/core";
import type { ReactElement } from "react";
import { getLocalTimeZone } from "../../../contract/i18n/time-zone";
import { type ReportSchedule, reportScheduleDefaults } from "../../../contract/model/alerts";
import { reportFrequencies } from "../../../contract/model/choices";
import { useTranslator } from "../../i18n/translator";

interface ReportFieldsProps {
  readonly schedule: ReportSchedule | undefined;
  readonly change: (schedule: ReportSchedule | undefined) => void;
}

const hours = Array.from({ length: 24 }, (_, hour) => ({
  value: String(hour),
  label: `${String(hour).padStart(2, "0")}:00`,
}));
const targets = [99, 99.5, 99.9, 99.95, 99.99, 99.999];

/** The fields of a channel's daily or weekly report. */
export function ReportFields({ schedule, change }: ReportFieldsProps): ReactElement {
  const { t } = useTranslator();
  return (
    <>
      <NativeSelect
        label={t("ui/schedule")}
        description={t("ui/schedule.help")}
        value={schedule?.frequency ?? "off"}
        data={["off", ...reportFrequencies].map((value) => ({ value, label: t(`ui/schedule.${value}`) }))}
        onChange={({ currentTarget }) => {
          const frequency = reportFrequencies.find((one) => one === currentTarget.value);
          change(frequency && { ...reportScheduleDefaults, timeZone: getLocalTimeZone(), ...schedule, frequency });
        }}
      />
      {schedule !== undefined && (
        <Group grow align="start">
          <NativeSelect
            label={t("ui/schedule.hour")}
            data={hours}
            value={schedule.hour}
            onChange={({ currentTarget }) => change({ ...schedule, hour: Number(currentTarget.value) })}
          />
          <NativeSelect
            label={t("ui/schedule.zone")}
            data={[...new Set(["UTC", ...Intl.supportedValuesOf("timeZone"), schedule.timeZone])]}
            value={schedule.timeZone}
            onChange={({ currentTarget }) => change({ ...schedule, timeZone: currentTarget.value })}
          />
          <NativeSelect
            label={t("ui/schedule.target")}
            data={[...new Set([...targets, schedule.targetPercent])].map((one) => ({
              value: String(one),
              label: `${one}%`,
            }))}
            value={schedule.targetPercent}
            onChange={({ currentTarget }) => change({ ...schedule, targetPercent: Number(currentTarget.value) })}
          />
        </Group>
      )}
    </>
  );
}
