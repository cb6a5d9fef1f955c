import { Button, TextInput } from "@mantine/core";
import { IconHistory } from "@tabler/icons-react";
import type { ReactElement } from "react";
import { useWords } from "../../i18n/words";
import { useClock } from "../../state/clock";
import { clockTime, fieldTime } from "../../charts/time-model";
import type { Place } from "../../state/place";
import { go, stay } from "../../state/store";

interface MomentBarProps {
  readonly atMs: number;
  /** Returns the route of the same page at another time. */
  readonly look: (atMs: number) => Place;
}

/**
 * The banner of a historical view. It shows the viewed time, with controls to change the time, view all clusters, or
 * return to the live view.
 */
export function MomentBar({ atMs, look }: MomentBarProps): ReactElement {
  const { word, language } = useWords();
  const time = useClock((now) => clockTime(atMs, now, language, false));
  const latest = useClock(fieldTime);
  const here = look(atMs);
  const now: Place =
    here.kind === "cluster" ? { kind: "cluster", clusterId: here.clusterId, page: here.page } : { kind: "fleet" };
  return (
    <div className="then row between wraps" role="status">
      <span className="row strong">
        <IconHistory size={18} aria-hidden />
        {word("ui/as-of", { time })}
      </span>
      <span className="row">
        {here.kind === "cluster" && (
          <Button size="xs" variant="default" onClick={() => go({ kind: "fleet", atMs })}>
            {word("ui/as-of.fleet")}
          </Button>
        )}
        <TextInput
          type="datetime-local"
          size="xs"
          aria-label={word("ui/as-of.choose")}
          value={fieldTime(atMs)}
          max={latest}
          onChange={(event) => {
            const chosen = new Date(event.currentTarget.value).getTime();
            if (chosen <= Date.now()) stay(look(chosen));
          }}
        />
        <Button size="xs" onClick={() => go(now)}>
          {word("ui/as-of.back")}
        </Button>
      </span>
    </div>
  );
}
