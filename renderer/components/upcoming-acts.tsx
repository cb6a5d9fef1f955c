import { Alert, Button } from "@mantine/core";
import type { ReactElement } from "react";
import type { Upcoming } from "../../contract/model/automatic";
import { formatUnit } from "../../contract/i18n/format";
import { request } from "../api";
import { useActWords } from "../i18n/act-words";
import { useWords } from "../i18n/words";
import { ask, go, useStore } from "../state/store";
import { useClock } from "../state/clock";

/** Shows pending automatic recoveries on every page, so that the user can cancel them. */
export function UpcomingActs(): ReactElement {
  const upcoming = useStore((state) => state.upcoming);
  return (
    <>
      {Object.entries(upcoming).map(
        ([clusterId, one]) => one.mode === "on" && <UpcomingAct key={clusterId} clusterId={clusterId} upcoming={one} />,
      )}
    </>
  );
}

function UpcomingAct({
  clusterId,
  upcoming,
}: {
  readonly clusterId: string;
  readonly upcoming: Upcoming;
}): ReactElement {
  const { word, said } = useWords();
  const { title } = useActWords();
  const name = useStore((state) => state.fleet?.get(clusterId)?.name ?? "");
  return (
    <Alert color="orange" title={`${name}${word("ui/colon")}${title(upcoming)}`}>
      <p>
        {upcoming.heldBy === null ? (
          <In startsAt={upcoming.startsAt} />
        ) : (
          <>
            {word("ui/by-itself.waits")} {said(upcoming.heldBy)}
          </>
        )}
      </p>
      <span className="row wraps" style={{ marginTop: 8 }}>
        <Button onClick={() => void ask(request("automatic:stop", { clusterId }))}>{word("ui/by-itself.stop")}</Button>
        <Button variant="default" onClick={() => go({ kind: "cluster", clusterId, page: "recovery" })}>
          {word("ui/by-itself.look")}
        </Button>
      </span>
    </Alert>
  );
}

/** Counts down to an automatic recovery, which starts at the first poll after the countdown ends. */
function In({ startsAt }: { readonly startsAt: number }): ReactElement {
  const { word, language } = useWords();
  const text = useClock((now) => {
    const leftMs = Math.ceil((startsAt - now) / 1_000) * 1_000;
    return leftMs > 0
      ? word("ui/by-itself.in", { left: formatUnit(leftMs, "duration", language) })
      : word("ui/by-itself.now");
  });
  return <>{text}</>;
}
