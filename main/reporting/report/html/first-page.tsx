import type { ReactElement, ReactNode } from "react";
import { maxFleetStrips } from "../first-page/chart-layout";
import { formatLoss } from "../first-page/figures";
import { fitLists } from "../first-page/fit";
import type { FirstPage, KeyFigure, NumberedEvent, OpenRisk, PageHeading, TonedText } from "../first-page/model";
import { measureWidth } from "../first-page/text-width";
import type { ReportFormatter } from "../formatter";
import { Note, Table, Text, Title, useFormatter } from "./document";
import { Icon, Logo } from "./icons";
import { ClusterChart, FleetChart } from "./period-chart";
import { AnswerList, AnswerMatrix } from "./readiness-parts";

export function FrontPage({ page }: { readonly page: FirstPage }): ReactElement {
  const formatter = useFormatter();
  const { translate } = formatter;
  const { events, risks } = fitLists(page);
  return (
    <header className="first">
      <Heading heading={page} />
      <Middle page={page} marked={events} />
      {events.length > 0 && (
        <>
          <Title
            text={translate("service/incidents")}
            note={describeCut(formatter, events.length, page.events.length)}
          />
          <Events events={events} isFleet={page.isFleet} />
        </>
      )}
      <Title text={translate("service/risks")} note={describeCut(formatter, risks.length, page.risks.length)} />
      {risks.length === 0 ? <Note code="service/risks.none" /> : <Risks risks={risks} />}
      <p className="footnote">{page.footnote}</p>
    </header>
  );
}

/** All incidents and the remaining risks, if the first page had no room for them. */
export function Overflow({ page }: { readonly page: FirstPage }): ReactElement {
  const { translate } = useFormatter();
  const { events, risks } = fitLists(page);
  return (
    <>
      {events.length < page.events.length && (
        <>
          <Title text={translate("report/all-incidents")} />
          <Events events={page.events} isFleet={page.isFleet} />
        </>
      )}
      {risks.length < page.risks.length && (
        <>
          <Title text={translate("report/more-risks")} />
          <Risks risks={page.risks.slice(risks.length)} />
        </>
      )}
    </>
  );
}

function describeCut({ translate }: ReportFormatter, count: number, all: number): string {
  return count < all ? translate("report/most-serious", { count, all }) : "";
}

export function Heading({ heading }: { readonly heading: PageHeading }): ReactElement {
  const { kind, period, title, badge, subtitle, sentence, figures } = heading;
  return (
    <>
      <p className="masthead">
        <b>
          <Logo />
          Evenkeel
        </b>
        <span>
          {kind} · <b>{period}</b>
        </span>
      </p>
      <div className="title">
        <h1>{title}</h1>
        {badge !== "" && <span className="badge">{badge}</span>}
        <span>{subtitle}</span>
      </div>
      <p className="sentence">{sentence}</p>
      <dl className="key-figures">
        {figures.map((figure, at) => (
          <Figure key={at} {...figure} />
        ))}
      </dl>
    </>
  );
}

/** Numbers are set large, and their units small. */
function Figure({ label, text, tone, note }: KeyFigure): ReactElement {
  const parts = text.split(/(\d(?:[\d,.]*\d)?)/);
  const size = parts.length === 1 ? "word" : measureWidth(text) > 16 ? "long" : "number";
  return (
    <div>
      <dt>{label}</dt>
      <dd className={`value ${size} tone-${tone}`}>
        <span>{parts.map((part, at) => (at % 2 === 1 ? <b key={at}>{part}</b> : part))}</span>
      </dd>
      <dd className="note">{note}</dd>
    </div>
  );
}

function Middle({ page, marked }: { readonly page: FirstPage; readonly marked: readonly NumberedEvent[] }): ReactNode {
  const [report] = page.reports;
  if (report === undefined) return null;
  if (!page.hasHistory) return <Readiness page={page} nowMs={report.generatedAt} />;
  return page.isFleet ? <FleetChart page={page} marked={marked} /> : <ClusterChart report={report} marked={marked} />;
}

function Readiness({ page, nowMs }: { readonly page: FirstPage; readonly nowMs: number }): ReactNode {
  const formatter = useFormatter();
  const checked = page.reports.flatMap(({ readiness }) => readiness ?? []);
  const [first] = checked;
  if (first === undefined) return null;
  return (
    <>
      <Title
        text={formatter.translate("readiness/title")}
        note={describeCut(formatter, maxFleetStrips, checked.length)}
      />
      {page.isFleet ? (
        <AnswerMatrix clusters={checked} nowMs={nowMs} maxRows={maxFleetStrips} />
      ) : (
        <AnswerList cluster={first} nowMs={nowMs} hasDetails={false} />
      )}
    </>
  );
}

export function AmountCell({ text, tone }: TonedText): ReactElement {
  return <td className={`amount tone-${tone}`}>{text}</td>;
}

export function EventMark({ number }: Pick<NumberedEvent, "number">): ReactElement {
  return number === null ? <Icon name="planned" /> : <span className="disc">{number}</span>;
}

function Events({ events, isFleet }: Pick<FirstPage, "events" | "isFleet">): ReactElement {
  const formatter = useFormatter();
  const rows = events.map((event, at) => {
    const { kind, fromMs, clusterName, outcome, downtime, loss } = event;
    const what = isFleet ? formatter.translate("service/about", { name: clusterName, text: event.what }) : event.what;
    return (
      <tr key={at}>
        <td className="when">
          <EventMark number={event.number} />
          {formatter.moment(fromMs)}
        </td>
        <td className="what">
          {kind === "planned" ? what : <b>{what}</b>} {outcome}
        </td>
        <AmountCell {...downtime} />
        {loss === null ? <AmountCell text="–" tone="quiet" /> : <AmountCell {...formatLoss(formatter, loss)} />}
      </tr>
    );
  });
  return (
    <table className="lines">
      <thead>
        <tr>
          <th>
            <Text code="report/when" />
          </th>
          <th>
            <Text code="report/happened" />
          </th>
          <th className="amount">
            <Text code="report/figure.downtime" />
          </th>
          <th className="amount">
            <Text code="report/figure.loss" />
          </th>
        </tr>
      </thead>
      <tbody>{rows}</tbody>
    </table>
  );
}

function Risks({ risks }: { readonly risks: readonly OpenRisk[] }): ReactElement {
  return (
    <Table className="lines risks">
      {risks.map(({ level, title, detail, toDo }, at) => (
        <tr key={at}>
          <td className="mark">
            <Icon name={level} />
          </td>
          <td>
            <b>{title}</b> <span className="detail">{detail}</span>
          </td>
          <td className="to-do">{toDo !== "" && <span>{toDo}</span>}</td>
        </tr>
      ))}
    </Table>
  );
}
