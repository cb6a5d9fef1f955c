import { Button } from "@mantine/core";
import { useState, type ReactElement } from "react";
import { listRecoveryOptionErrors } from "../../../contract/logic/recovery-options";
import type { Assessment } from "../../../contract/model/assessment";
import type { RecoveryOptionValues } from "../../../contract/model/recovery";
import { RecoveryOptionFields } from "../../components/option-fields";
import { useActionLabels } from "../../i18n/action-labels";
import { useTranslator } from "../../i18n/translator";
import type { RecoveryActionAndTarget } from "../../state/route";

interface RefusedPlanOptionsProps {
  readonly requested: RecoveryActionAndTarget;
  readonly assessment: Assessment;
  readonly plan: (requested: RecoveryActionAndTarget) => Promise<void>;
}

/** Asks for the options of a recovery whose plan was refused, because an option may be the reason. */
export function RefusedPlanOptions({ requested, assessment, plan }: RefusedPlanOptionsProps): ReactElement | null {
  const { t } = useTranslator();
  const { title } = useActionLabels();
  const [values, setValues] = useState<RecoveryOptionValues>(requested.options ?? {});
  const [isPlanning, setPlanning] = useState(false);
  const { options = [], textOptions = [] } = assessment.recoveries.find((one) => one.action === requested.action) ?? {};
  if (options.length + textOptions.length === 0) return null;
  const planAgain = (): void => {
    setPlanning(true);
    void plan({ ...requested, options: values }).finally(() => setPlanning(false));
  };
  return (
    <section className="card pad stack" aria-label={t("ui/plan-options")}>
      <h2>{title(requested)}</h2>
      <RecoveryOptionFields options={options} textOptions={textOptions} values={values} change={setValues} />
      <div>
        <Button
          loading={isPlanning}
          disabled={listRecoveryOptionErrors(options, values, textOptions).length > 0}
          onClick={planAgain}
        >
          {t("ui/plan-options.retry")}
        </Button>
      </div>
    </section>
  );
}
