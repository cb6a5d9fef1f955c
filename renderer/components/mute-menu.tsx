import { ActionIcon, Button, Divider, Popover, Stack, TextInput } from "@mantine/core";
import { IconBell, IconBellOff } from "@tabler/icons-react";
import { useState, type ReactElement } from "react";
import type { Mute } from "../../contract/model/mutes";
import { request } from "../api";
import { useWords } from "../i18n/words";
import { ask, useStore } from "../state/store";
import { useClock } from "../state/clock";
import { At } from "./time";
import { clockTime, nextMorning } from "../charts/time-model";

const hourMs = 3_600_000;
const lengths = [1, 8, 24 * 7] as const;

/**
 * A menu for muting a cluster's notifications. Every mute has an end time, and a fixed-length mute also requires a
 * reason.
 */
export function MuteMenu({ clusterId }: { readonly clusterId: string }): ReactElement {
  const { word, language } = useWords();
  const mute = useLasting(useStore(({ fleet }) => fleet?.get(clusterId)?.mute ?? null));
  const [isOpen, setOpen] = useState(false);
  const [reason, setReason] = useState("");
  const morning = useClock((now) => clockTime(nextMorning(now), now, language, false));
  const say = (untilMs: number | null, why: string): void => {
    setOpen(false);
    setReason("");
    void ask(request("cluster:mute", { clusterId, untilMs, reason: why }));
  };
  return (
    <Popover opened={isOpen} onChange={setOpen} trapFocus returnFocus width={300} position="bottom-end">
      <Popover.Target>
        <ActionIcon
          variant="default"
          aria-label={word("ui/mute")}
          title={word("ui/mute")}
          onClick={() => setOpen(!isOpen)}
        >
          {mute === null ? <IconBell size={16} aria-hidden /> : <IconBellOff size={16} aria-hidden />}
        </ActionIcon>
      </Popover.Target>
      <Popover.Dropdown aria-label={word("ui/mute")}>
        <Stack gap="sm">
          {mute !== null && <Button onClick={() => say(null, "")}>{word("ui/unmute")}</Button>}
          <Button variant="default" onClick={() => say(nextMorning(Date.now()), "")}>
            {word("ui/mute-morning", { time: morning })}
          </Button>
          <Divider />
          <TextInput
            label={word("ui/mute-why")}
            value={reason}
            maxLength={200}
            onChange={(event) => setReason(event.currentTarget.value)}
          />
          <div className="row wraps">
            {lengths.map((hours) => (
              <Button
                key={hours}
                variant="default"
                size="xs"
                disabled={reason.trim() === ""}
                onClick={() => say(Date.now() + hours * hourMs, reason.trim())}
              >
                {word("ui/mute-for", { length: hours * hourMs })}
              </Button>
            ))}
          </div>
        </Stack>
      </Popover.Dropdown>
    </Popover>
  );
}

/** Returns the mute while it is active, or null after it expires. */
function useLasting(mute: Mute | null): Mute | null {
  const lasts = useClock((now) => mute !== null && mute.untilMs > now);
  return lasts ? mute : null;
}

/** Shows until when, by whom and why a cluster is muted, so that other operators do not expect a notification. */
export function Muted({ mute: kept }: { readonly mute: Mute | null }): ReactElement | null {
  const { word } = useWords();
  const mute = useLasting(kept);
  if (mute === null) return null;
  const { untilMs, operator, reason } = mute;
  return (
    <p className="row dim">
      <IconBellOff size={16} aria-hidden />
      <span>
        {word("ui/muted")} <At atMs={untilMs} />
        {word("ui/comma")}
        {word("ui/muted-by", { operator })}
        {reason !== "" && `${word("ui/colon")}${reason}`}
      </span>
    </p>
  );
}

/** An icon-only version of the mute notice. */
export function MutedSign({ mute: kept }: { readonly mute: Mute | null }): ReactElement | null {
  const { word, language } = useWords();
  const mute = useLasting(kept);
  const until = useClock((now) => (mute === null ? "" : clockTime(mute.untilMs, now, language, false)));
  if (mute === null) return null;
  const text = `${word("ui/muted")} ${until}`;
  return (
    <span className="row dim" role="img" aria-label={text} title={text}>
      <IconBellOff size={14} aria-hidden />
    </span>
  );
}
