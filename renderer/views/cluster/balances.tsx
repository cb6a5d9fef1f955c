import { Button } from "@mantine/core";
import { IconChevronDown } from "@tabler/icons-react";
import { useState, type ReactElement } from "react";
import type { Balance, BalancePlan } from "../../../contract/balance";
import type { Figure } from "../../../contract/figure";
import type { Level } from "../../../contract/health";
import { useActWords } from "../../i18n/act-words";
import { useWords } from "../../i18n/words";
import { FigureText } from "../../parts/figure-text";
import { LevelSign } from "../../parts/level-sign";
import { go } from "../../state/store";

interface BalancesProps {
  readonly balances: readonly Balance[];
  readonly clusterId: string;
}

/** How the work is shared out: a line a measure; what is uneven is open, with a bar for each member. */
export function Balances({ balances, clusterId }: BalancesProps): ReactElement {
  const { word } = useWords();
  return (
    <section className="card">
      <h2 style={{ padding: "10px 14px 4px" }}>{word("ui/balance")}</h2>
      <ul className="plain-list findings">
        {balances.map((balance) => (
          <Measure key={balance.measure} balance={balance} clusterId={clusterId} />
        ))}
      </ul>
    </section>
  );
}

const levels: Readonly<Record<Balance["verdict"], Level | null>> = {
  balanced: "ok",
  skewed: "degraded",
  unknown: "unknown",
  "no-goal": null,
};

function amountOf(figure: Figure): number | null {
  return figure.state === "known" && typeof figure.value === "number" ? figure.value : null;
}

function Measure({ balance, clusterId }: { readonly balance: Balance; readonly clusterId: string }): ReactElement {
  const { word } = useWords();
  const level = levels[balance.verdict];
  const [chosen, choose] = useState<boolean | null>(null);
  const isOpen = chosen ?? balance.verdict === "skewed";
  return (
    <li>
      <div className="question">
        {level === null ? <span /> : <LevelSign level={level} />}
        <button
          type="button"
          className="plain-button strong left"
          aria-expanded={isOpen}
          onClick={() => choose(!isOpen)}
        >
          {word(balance.measure)} <IconChevronDown size={12} className="dim" aria-hidden />
        </button>
        <span className="dim small">
          {balance.tolerance === null
            ? word("ui/balance-no-goal")
            : word("ui/balance-goal", { tolerance: balance.tolerance, goal: `ui/goal.${balance.goal}` })}
        </span>
        <span className="row nowrap">
          <span className="dim small">{word("ui/skew")}</span>
          <FigureText figure={balance.skew} />
          {level !== null && (
            <span className="told" data-level={level}>
              {word(`ui/balance.${balance.verdict}`)}
            </span>
          )}
        </span>
      </div>
      {isOpen && <Shares shares={balance.shares} />}
      {balance.plan !== null && <PlanOf plan={balance.plan} clusterId={clusterId} />}
    </li>
  );
}

function Shares({ shares }: Pick<Balance, "shares">): ReactElement {
  const most = Math.max(1, ...shares.map(({ amount }) => amountOf(amount) ?? 0));
  return (
    <div className="shares">
      {shares.map(({ member, amount }) => {
        const value = amountOf(amount);
        return (
          <div key={member}>
            <div className="row between">
              <span className="cut" title={member}>
                {member}
              </span>
              <FigureText figure={amount} />
            </div>
            {value === null ? <div className="hatched" /> : <Bar share={value / most} />}
          </div>
        );
      })}
    </div>
  );
}

function Bar({ share }: { readonly share: number }): ReactElement {
  return (
    <div className="bar" style={{ width: "100%" }} aria-hidden>
      <div style={{ width: `${share * 100}%` }} />
    </div>
  );
}

/** What would move, as data; it is carried out on the recovery page alone, with its plan shown byte for byte. */
function PlanOf({ plan, clusterId }: { readonly plan: BalancePlan; readonly clusterId: string }): ReactElement {
  const { word } = useWords();
  const { title } = useActWords();
  const wanted = { action: plan.action, target: plan.target };
  return (
    <details style={{ marginTop: 8 }}>
      <summary>
        {word("ui/balance-plan", { before: plan.skewBefore, after: plan.skewAfter })}{" "}
        <Button
          variant="default"
          size="compact-sm"
          onClick={() => go({ kind: "cluster", clusterId, page: "recovery", wanted })}
        >
          {title(wanted)}…
        </Button>
      </summary>
      <table className="facts">
        <tbody>
          {plan.moves.map(({ from, to, what, count, bytes }) => (
            <tr key={`${from} ${to} ${what}`}>
              <td>
                {from} → {to}
              </td>
              <td>
                {count} {word(what)}
              </td>
              <td>
                <FigureText figure={bytes} />
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </details>
  );
}
