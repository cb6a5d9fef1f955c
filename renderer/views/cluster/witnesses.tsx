import { IconChevronDown } from "@tabler/icons-react";
import type { ReactElement } from "react";
import type { WitnessTable } from "../../../contract/consistency";
import type { Level } from "../../../contract/health";
import { useWords } from "../../i18n/words";
import { FigureText } from "../../parts/figure-text";
import { LevelSign } from "../../parts/level-sign";
import { byVerdict, saidByMost } from "./data-model";

const levels: Readonly<Record<WitnessTable["verdict"], Level>> = {
  holds: "ok",
  broken: "critical",
  unknown: "unknown",
};

/** The same questions put to every member: one line each, and every word of it where they contradict one another. */
export function Witnesses({ tables }: { readonly tables: readonly WitnessTable[] }): ReactElement {
  const { word } = useWords();
  return (
    <section className="card">
      <h2 style={{ padding: "10px 14px 4px" }}>{word("ui/consistency")}</h2>
      <ul className="plain-list findings">
        {byVerdict(tables).map((table) => (
          <Question key={table.claim} table={table} />
        ))}
      </ul>
    </section>
  );
}

function Question({ table }: { readonly table: WitnessTable }): ReactElement {
  const { word, known } = useWords();
  const most = saidByMost(table);
  const text = table.verdict !== "broken" && most !== null ? known(most) : "";
  const heard = table.witnesses.filter(({ says }) => says.state === "known").length;
  return (
    <li>
      <details open={table.verdict === "broken"}>
        <summary className="question">
          <LevelSign level={levels[table.verdict]} />
          <span className="strong">
            {word(table.claim)} <IconChevronDown size={12} className="dim" aria-hidden />
          </span>
          <span className="cut" title={text}>
            {text}
          </span>
          <span className="told nowrap" data-level={levels[table.verdict]}>
            {table.verdict === "unknown"
              ? word("ui/heard-of", { heard, all: table.witnesses.length })
              : word(`ui/verdict.${table.verdict}`)}
          </span>
        </summary>
        <table className="facts">
          <tbody>
            {table.witnesses.map(({ member, says, agrees }) => (
              <tr key={member} className={agrees === false ? "differs" : ""}>
                <th scope="row">{member}</th>
                <td>
                  <FigureText figure={says} />
                </td>
                <td className="nowrap">{word(agrees === null ? "ui/silent" : agrees ? "ui/agrees" : "ui/differs")}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </details>
    </li>
  );
}
