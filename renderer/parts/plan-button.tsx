import { Button } from "@mantine/core";
import type { ReactElement } from "react";
import type { Assessment } from "../../contract/assessment";
import { useActWords } from "../i18n/act-words";
import { useWords } from "../i18n/words";
import type { Wanted } from "../state/place";
import { go } from "../state/store";
import { useThen } from "./clock";
import { useIsStale } from "./level-sign";

interface PlanButtonProps {
  readonly wanted: Wanted;
  readonly assessment: Assessment;
}

/** Opens the plan of a recovery, or says why it cannot run. Past and stale readings offer nothing. */
export function PlanButton({ wanted: { action, target }, assessment }: PlanButtonProps): ReactElement | null {
  const { word, said } = useWords();
  const { title } = useActWords();
  const isStale = useIsStale(assessment);
  if (useThen().atMs !== undefined || isStale) return null;
  const { clusterId, recoveries } = assessment;
  const offer = recoveries.find((one) => one.action === action);
  const blocker = offer?.objections[0] ?? offer?.targets.find((one) => one.target === target)?.objections[0];
  if (blocker !== undefined)
    return <p className="dim small">{word("ui/not-now-because", { reason: said(blocker) })}</p>;
  const name = `${title({ action, target })}…`;
  return (
    <Button
      variant="default"
      size="compact-sm"
      title={name}
      maw="100%"
      onClick={() => go({ kind: "cluster", clusterId, page: "recovery", wanted: { action, target } })}
    >
      <span className="cut">{name}</span>
    </Button>
  );
}
