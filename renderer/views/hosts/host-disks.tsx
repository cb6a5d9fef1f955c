import type { ReactElement } from "react";
import { describeDiskGrowth, diskHeadings } from "../../../contract/logic/disks";
import { escapeInvisibleChars } from "../../../contract/logic/escape-invisible";
import type { Disk } from "../../../contract/model/disk";
import { formatCompactValue } from "../../charts/axis-model";
import { UsageBar } from "../../components/usage-bar";
import { useTranslator } from "../../i18n/translator";

export function HostDisks({ disks }: { readonly disks: readonly Disk[] }): ReactElement {
  const { t, translateMessage, language } = useTranslator();
  return (
    <section className="card" aria-label={t("assess/disks")}>
      <div className="card-head">
        <h2>{t("assess/disks")}</h2>
      </div>
      <table className="facts">
        <thead>
          <tr>
            {diskHeadings.map((code) => (
              <th key={code}>{t(code)}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {disks.map((disk) => (
            <tr key={disk.mountedOn}>
              <td className="mono" style={{ overflowWrap: "anywhere" }}>
                {escapeInvisibleChars(disk.mountedOn)}
              </td>
              <td>
                <span className="row number">
                  <UsageBar share={disk.usedRatio} width={90} />
                  {formatCompactValue(disk.usedRatio, "ratio", language)}
                </span>
              </td>
              <td className="number">{formatCompactValue(disk.sizeBytes, "bytes", language)}</td>
              <td className={typeof disk.growth === "string" ? "dim" : undefined}>
                {translateMessage(describeDiskGrowth(disk))}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}
