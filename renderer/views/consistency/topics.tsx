import { memo, useMemo, type ReactElement } from "react";
import { kafkaPartitionHealthStates, type KafkaPartitionHealthMap } from "../../../contract/model/consistency";
import { useTranslator } from "../../i18n/translator";
import { DataTable, type DataColumn } from "../../components/data-table";

type Topic = KafkaPartitionHealthMap["topics"][number];

/** A table of topics with their partition counts by state. */
export const TopicTable = memo(function TopicTable({ topics }: Pick<KafkaPartitionHealthMap, "topics">): ReactElement {
  const { t } = useTranslator();
  const columns = useMemo(
    (): readonly DataColumn<Topic>[] => [
      { label: t("ui/name"), value: ({ topic }) => topic },
      { label: t("report/data.partitions"), value: ({ states }) => states.length },
      ...kafkaPartitionHealthStates.map((state, at): DataColumn<Topic> => ({
        label: t(`report/state.${state}`),
        value: ({ states }) => states.split(String(at)).length - 1,
      })),
    ],
    [t],
  );
  return <DataTable title={t("ui/topics")} columns={columns} rows={topics} />;
});
