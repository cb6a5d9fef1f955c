import { Button, Menu } from "@mantine/core";
import { IconCheck, IconChevronDown, IconChevronUp, IconColumns3 } from "@tabler/icons-react";
import { memo, useState, type CSSProperties, type ReactElement } from "react";
import type { Assessment } from "../../../contract/model/assessment";
import type { Figure } from "../../../contract/model/figure";
import { useWords } from "../../i18n/words";
import { FigureText } from "../../components/figure-text";
import { LevelSign } from "../../components/level-sign";
import { useUnchanged } from "../../state/use-unchanged";
import {
  columnsOf,
  isUse,
  limitBeside,
  ordered,
  serverRows,
  standardColumns,
  type Order,
  type ServerRow,
} from "./servers-model";
import { useKeptColumns } from "./kept-columns";

/** A sortable table with one row per member and user-selectable columns. */
export function Servers({ assessment }: { readonly assessment: Assessment }): ReactElement {
  const { word } = useWords();
  const rows = serverRows(assessment);
  const all = useUnchanged(columnsOf(rows));
  const [columns, keepColumns] = useKeptColumns(assessment.engine, all, standardColumns);
  const [order, setOrder] = useState<Order | null>(null);
  const turn = (column: string | null): void =>
    setOrder(order?.column === column && !order.isFalling ? { column, isFalling: true } : { column, isFalling: false });
  const style = {
    "--columns": `minmax(130px, 1.3fr) minmax(90px, 1fr) ${columns.map(() => "minmax(96px, 1fr)").join(" ")}`,
    minWidth: 240 + columns.length * 106,
  } as CSSProperties;
  return (
    <section className="card">
      <div className="row between" style={{ padding: "10px 14px 4px" }}>
        <h2>{word("ui/servers")}</h2>
        <ColumnChoice all={all} chosen={columns} choose={keepColumns} />
      </div>
      <div className="scrolls" tabIndex={0} role="group" aria-label={word("ui/servers")}>
        <div className="rows" role="table" aria-label={word("ui/servers")} style={style}>
          <div className="head" role="row">
            <Heading column={null} label={word("ui/server")} order={order} turn={turn} />
            <span role="columnheader">{word("ui/role")}</span>
            {columns.map((name) => (
              <Heading key={name} column={name} label={word(name)} order={order} turn={turn} />
            ))}
          </div>
          {ordered(rows, order).map((row) => (
            <Row key={row.member} row={row} columns={columns} />
          ))}
        </div>
      </div>
    </section>
  );
}

function Heading(parts: {
  readonly column: string | null;
  readonly label: string;
  readonly order: Order | null;
  readonly turn: (column: string | null) => void;
}): ReactElement {
  const { column, label, order, turn } = parts;
  const isOrdered = order !== null && order.column === column;
  const Sign = order?.isFalling === true ? IconChevronDown : IconChevronUp;
  return (
    <span role="columnheader" aria-sort={isOrdered ? (order.isFalling ? "descending" : "ascending") : "none"}>
      <button type="button" className="plain-button" onClick={() => turn(column)}>
        {label}
        {isOrdered && <Sign size={12} aria-hidden />}
      </button>
    </span>
  );
}

/** A member's row. If none of its metrics could be read, the reason is shown once across all columns. */
function Row({ row, columns }: { readonly row: ServerRow; readonly columns: readonly string[] }): ReactElement {
  const { said } = useWords();
  return (
    <div role="row">
      <span role="rowheader" className="row">
        <LevelSign level={row.level} />
        <span className="strong cut" title={row.member}>
          {row.member}
        </span>
      </span>
      <span role="cell">
        <FigureText figure={row.role} />
      </span>
      {row.silent !== null ? (
        <span role="cell" className="dim cut" style={{ gridColumn: "3 / -1" }} title={said(row.silent)}>
          {said(row.silent)}
        </span>
      ) : (
        columns.map((name) => (
          <span key={name} role="cell">
            <Cell figure={row.figures.get(name)} isUse={isUse(name)} limit={limitBeside(name, row)} />
          </span>
        ))
      )}
    </div>
  );
}

const nearlyFull = 0.8;
const full = 0.95;

/** A metric cell. Utilisation metrics and metrics with a limit also get a usage bar. */
function Cell(parts: {
  readonly figure: Figure | undefined;
  readonly isUse: boolean;
  readonly limit: number | null;
}): ReactElement | null {
  const { figure, isUse: isShare, limit } = parts;
  if (figure === undefined) return null;
  const value = figure.state === "known" && typeof figure.value === "number" ? figure.value : null;
  const share = value === null ? null : limit !== null ? value / limit : isShare ? value : null;
  if (share === null) return <FigureText figure={figure} />;
  const level = share >= full ? "critical" : share >= nearlyFull ? "watch" : undefined;
  return (
    <span className="row">
      <span className="bar" aria-hidden>
        <div data-level={level} style={{ width: `${Math.min(100, share * 100)}%` }} />
      </span>
      <FigureText figure={figure} />
    </span>
  );
}

interface ColumnChoiceProps {
  readonly all: readonly string[];
  readonly chosen: readonly string[];
  readonly choose: (columns: readonly string[]) => void;
}

const ColumnChoice = memo(function ColumnChoice(parts: ColumnChoiceProps): ReactElement {
  const { word } = useWords();
  const { all, chosen, choose } = parts;
  return (
    <Menu closeOnItemClick={false}>
      <Menu.Target>
        <Button variant="subtle" size="compact-sm" leftSection={<IconColumns3 size={14} aria-hidden />}>
          {word("ui/columns", { shown: chosen.length, all: all.length })}
        </Button>
      </Menu.Target>
      <Menu.Dropdown mah={420} style={{ overflowY: "auto" }}>
        {all.map((name) => {
          const isChosen = chosen.includes(name);
          return (
            <Menu.Item
              key={name}
              role="menuitemcheckbox"
              aria-checked={isChosen}
              leftSection={<IconCheck size={14} aria-hidden style={{ visibility: isChosen ? "visible" : "hidden" }} />}
              onClick={() => choose(all.filter((one) => (one === name ? !isChosen : chosen.includes(one))))}
            >
              {word(name)}
            </Menu.Item>
          );
        })}
      </Menu.Dropdown>
    </Menu>
  );
});
