import { NativeSelect, SimpleGrid, Title } from "@mantine/core";
import type { ReactElement } from "react";
import {
  hostImportColumnTypes,
  type ImportColumnMapping,
  type HostImportColumnType,
  type ImportColumn,
} from "../../../contract/model/hosts";
import { escapeInvisibleChars } from "../../../contract/logic/escape-invisible";
import { useTranslator } from "../../i18n/translator";

interface ImportColumnsProps {
  readonly columns: readonly ImportColumn[];
  readonly change: (columns: readonly ImportColumnMapping[]) => void;
}

/** Shows the detected meaning of each column in an imported table, and lets the user correct it. */
export function ImportColumnMapper({ columns, change }: ImportColumnsProps): ReactElement | null {
  const { t } = useTranslator();
  if (columns.length === 0) return null;
  // Assigns a field, such as address or SSH user, to a column of the imported table. Any other column that had this
  // field is set to "ignore".
  const choose = (changed: number, chosen: HostImportColumnType): void =>
    change(
      columns.map(({ meaning }, index) => ({
        column: String(index + 1),
        meaning: index === changed ? chosen : meaning === chosen ? "ignore" : meaning,
      })),
    );
  return (
    <section aria-label={t("ui/import.columns")}>
      <Title order={3} size="h5" mb={4}>
        {t("ui/import.columns")}
      </Title>
      <SimpleGrid cols={5} spacing="xs" style={{ overflowWrap: "anywhere" }}>
        {columns.map(({ heading, meaning, example }, index) =>
          heading === "" && example === "" ? null : (
            <NativeSelect
              key={index}
              label={escapeInvisibleChars(heading) || t("ui/import.column", { number: index + 1 })}
              description={escapeInvisibleChars(example)}
              inputWrapperOrder={["label", "input", "description"]}
              data={hostImportColumnTypes.map((value) => ({ value, label: t(`ui/import.meaning.${value}`) }))}
              value={meaning}
              onChange={(event) => choose(index, hostImportColumnTypes[event.currentTarget.selectedIndex] ?? meaning)}
            />
          ),
        )}
      </SimpleGrid>
    </section>
  );
}
