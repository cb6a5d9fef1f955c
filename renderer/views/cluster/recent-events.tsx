import { Alert } from "@mantine/core";
import type { ReactElement } from "react";
import { readFacts } from "../../../contract/i18n/facts";
import { getFindingMessage } from "../../../contract/logic/findings";
import type { Assessment } from "../../../contract/model/assessment";
import type { WordingFacts } from "../../../contract/model/finding-facts";
import { useTranslator } from "../../i18n/translator";

/** Lists the crashes that have ended by themselves. They leave the cluster healthy, so they stand below its banner. */
export function RecentEvents({ events = [] }: Pick<Assessment, "events">): ReactElement {
  const { t, translateMessage, has } = useTranslator();
  return (
    <>
      {events.map((event) => (
        <Alert
          key={JSON.stringify(event.subject)}
          color="orange"
          role="status"
          title={translateMessage(getFindingMessage(event, has))}
        >
          {t(readFacts<WordingFacts>(event.facts).advice ?? "")}
        </Alert>
      ))}
    </>
  );
}
