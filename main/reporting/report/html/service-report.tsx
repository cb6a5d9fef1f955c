import { Fragment } from "react";
import type { ServiceReport } from "../../../../contract/model/alerts";
import type { HealthLevel } from "../../../../contract/model/health";
import type { ReportFormatter } from "../formatter";
import { List, renderDocument } from "./document";

/** Renders the daily or weekly report as the body of a mail. */
export function renderServiceHtml(
  formatter: ReportFormatter,
  { title, subtitle, sections }: Pick<ServiceReport, "title" | "subtitle" | "sections">,
  level: HealthLevel,
): string {
  return renderDocument(
    formatter,
    title,
    <>
      <p className={`answer ${level}`}>{title}</p>
      <p>{subtitle}</p>
      {sections.map(({ heading, lines }) => (
        <Fragment key={heading}>
          <h2>{heading}</h2>
          <List lines={lines} />
        </Fragment>
      ))}
    </>,
  );
}
