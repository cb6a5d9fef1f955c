import { Button, Modal, SegmentedControl } from "@mantine/core";
import { useEffect, useState, type ReactElement } from "react";
import type { Assessment } from "../../../contract/model/assessment";
import { automaticKinds, automaticModes, type Automatic, type AutomaticKind } from "../../../contract/model/automatic";
import { request } from "../../api";
import { useActWords } from "../../i18n/act-words";
import { useWords } from "../../i18n/words";
import { At } from "../../components/time";
import { ask, useStore } from "../../state/store";

/** Shows a cluster's automatic recovery settings and the log of automatic recoveries, including dry runs. */
export function ByItselfCard({ assessment }: { readonly assessment: Assessment }): ReactElement | null {
  const { word, said } = useWords();
  const { title } = useActWords();
  const { clusterId, recoveries } = assessment;
  const isOff = useStore(({ preferences }) => preferences.readOnly || preferences.automaticOff === true);
  const upcoming = useStore((state) => state.upcoming[clusterId]);
  const [known, setKnown] = useState<Automatic | null>(null);
  const [isConfirming, setConfirming] = useState(false);
  const allow = (kind: AutomaticKind, mode: (typeof automaticModes)[number] | null): void =>
    void ask(request("automatic:allow", { clusterId, kind, mode })).then((now) => now && setKnown(now));
  // Reload whenever the pending recovery changes, because the same response contains the log.
  useEffect(() => void ask(request("automatic:read", { clusterId })).then(setKnown), [clusterId, upcoming]);
  const kinds = automaticKinds.filter((kind) => recoveries.some(({ byItself }) => byItself?.kind === kind));
  if (known === null || kinds.length === 0) return null;
  const modes = kinds.flatMap((kind) => known.allowed[kind] ?? []);
  const state = modes.length === 0 ? "none" : isOff ? "all-off" : modes.includes("on") ? "some" : "dry";
  return (
    <details className="card pad">
      <summary>
        {word("ui/by-itself")} <span className="dim">{word(`ui/by-itself.${state}`)}</span>
      </summary>
      <p className="dim" style={{ margin: "8px 0" }}>
        {word("ui/by-itself.help")}
      </p>
      {kinds.map((kind) => (
        <div key={kind} className="row between wraps" style={{ padding: "6px 0" }}>
          <span>{word(`ui/by-itself.${kind}`)}</span>
          <SegmentedControl
            size="xs"
            aria-label={word(`ui/by-itself.${kind}`)}
            value={known.allowed[kind] ?? "off"}
            data={["off", ...automaticModes].map((value) => ({ value, label: word(`ui/by-itself.mode-${value}`) }))}
            onChange={(value) => {
              const mode = automaticModes.find((one) => one === value) ?? null;
              if (kind === "fail-over" && mode === "on") setConfirming(true);
              else allow(kind, mode);
            }}
          />
        </div>
      ))}
      <Modal
        opened={isConfirming}
        onClose={() => setConfirming(false)}
        title={word("ui/auto-failover.confirm", { name: assessment.name })}
        closeButtonProps={{ "aria-label": word("ui/close") }}
      >
        <p>{word("ui/auto-failover.warning")}</p>
        <div className="row right" style={{ marginTop: 16 }}>
          <Button variant="default" data-autofocus onClick={() => setConfirming(false)}>
            {word("ui/cancel")}
          </Button>
          <Button
            onClick={() => {
              setConfirming(false);
              allow("fail-over", "on");
            }}
          >
            {word("ui/auto-failover.turn-on")}
          </Button>
        </div>
      </Modal>
      {known.records.length > 0 && (
        <ul className="events named" style={{ marginTop: 8 }}>
          {known.records.map(({ at, action, target, what, reason }) => (
            <li key={`${at} ${what}`}>
              <span className="dim">
                <At atMs={at} withSeconds />
              </span>
              <span>
                {title({ action, target })}
                {word("ui/colon")}
                {word(`ui/by-itself.was-${what}`)} {reason !== null && said(reason)}
              </span>
            </li>
          ))}
        </ul>
      )}
    </details>
  );
}
