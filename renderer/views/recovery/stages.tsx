import type { ReactElement } from "react";
import { useTranslator } from "../../i18n/translator";

const stages = ["plan", "runs", "proven"] as const;

/** Shows the current stage of a recovery: review, running or verified. */
export function RecoveryStages({ now }: { readonly now: (typeof stages)[number] }): ReactElement {
  const { t } = useTranslator();
  return (
    <ol className="stages">
      {stages.map((stage, at) => (
        <li key={stage} aria-current={stage === now ? "step" : undefined}>
          <span className="number">{at + 1}</span>
          {t(`ui/stage.${stage}`)}
        </li>
      ))}
    </ol>
  );
}
