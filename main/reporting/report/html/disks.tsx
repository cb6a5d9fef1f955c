import type { ReactNode } from "react";
import { formatValueWithUnit } from "../../../../contract/i18n/format";
import { describeDiskGrowth, diskHeadings } from "../../../../contract/logic/disks";
import type { Assessment } from "../../../../contract/model/assessment";
import { Section, Table, Text, useFormatter } from "./document";

/** The hosts' disks and when they fill. A summary has only those that grow. */
export function Disks(props: { readonly assessment: Assessment; readonly isSummary: boolean }): ReactNode {
  const { translate, language } = useFormatter();
  const rows = props.assessment.nodes
    .flatMap(({ node, disks = [] }) => disks.map((disk) => ({ node, disk })))
    .filter(({ disk }) => !props.isSummary || typeof disk.growth !== "string");
  if (rows.length === 0) return null;
  return (
    <Section title="assess/disks">
      <Table headers={[translate("assess/disk.host"), ...diskHeadings.map((code) => translate(code))]}>
        {rows.map(({ node, disk }) => (
          <tr key={`${node} ${disk.mountedOn}`}>
            <td>{node}</td>
            <td>{disk.mountedOn}</td>
            <td>{formatValueWithUnit(disk.usedRatio, "ratio", language)}</td>
            <td>{formatValueWithUnit(disk.sizeBytes, "bytes", language)}</td>
            <td>
              <Text {...describeDiskGrowth(disk)} />
            </td>
          </tr>
        ))}
      </Table>
    </Section>
  );
}
