import { NativeSelect } from "@mantine/core";
import { memo, useState, type ReactElement } from "react";
import type { Assessment } from "../../../contract/model/assessment";
import { useTranslator } from "../../i18n/translator";

/**
 * Shows the command for practising a recovery on a disposable test cluster. The installed app cannot start such a
 * cluster itself, because it does not include the server software.
 */
export const RecoveryDrillCard = memo(function RecoveryDrillCard({
  recoveries,
  hostCount,
}: Pick<Assessment, "recoveries"> & { readonly hostCount: number }): ReactElement {
  const { t } = useTranslator();
  const [chosen, choose] = useState(recoveries[0]?.action ?? "");
  return (
    <details className="card pad">
      <summary>{t("ui/practise")}</summary>
      <p className="dim" style={{ margin: "6px 0" }}>
        {t("ui/practise.help")}
      </p>
      <div className="row wraps">
        <NativeSelect
          aria-label={t("ui/practise")}
          value={chosen}
          onChange={(event) => choose(event.currentTarget.value)}
          data={recoveries.map(({ action }) => ({ value: action, label: t(action) }))}
        />
        <code className="mono" style={{ userSelect: "all" }}>
          npm run practise {chosen} {hostCount}
        </code>
      </div>
    </details>
  );
});
