import { Button, Checkbox, Modal, NativeSelect, SegmentedControl } from "@mantine/core";
import { memo, useEffect, useState, type ReactElement } from "react";
import type { Assessment } from "../../../contract/model/assessment";
import {
  autoRecoveryKinds,
  autoRecoveryModes,
  defaultMaxLagBytes,
  defaultAutoRecoveryDelaySeconds,
  type AutoRecoveryStatus,
  type AutoRecoveryKind,
} from "../../../contract/model/automatic";
import { formatValueWithUnit } from "../../../contract/i18n/format";
import type { RequestReply } from "../../../contract/ipc/channels";
import {
  findStartCheckOffer,
  isStartCheckUndecided,
  listInstallableMembers,
  listUncheckedMembers,
  shouldOfferStartCheck,
} from "../../../contract/logic/start-check";
import { formatNameList } from "../../../contract/logic/verdicts";
import { request } from "../../api";
import { useActionLabels } from "../../i18n/action-labels";
import { useTranslator } from "../../i18n/translator";
import { Timestamp } from "../../components/time";
import { navigate, unwrapOrShowError, useStore } from "../../state/store";
import { NeedsRole } from "../../components/needs-role";
import { findReadOnlyScope } from "../../../contract/logic/read-only";
import { awaitStartCheck, useAwaitedFailover, useStartCheck } from "./use-start-check";

const noticeChoicesSeconds = [defaultAutoRecoveryDelaySeconds, 10, 30, 60, 300];
const lagChoicesBytes = [0, 2 ** 20, defaultMaxLagBytes, 2 ** 28, 2 ** 30];

function NumberSelect({
  label,
  value,
  presets,
  format,
  onChange,
}: {
  readonly label: string;
  readonly value: number;
  readonly presets: readonly number[];
  readonly format: (value: number) => string;
  readonly onChange: (value: number) => void;
}): ReactElement {
  // The CLI can set a value that is not one of the presets.
  const choices = [...new Set([...presets, value])].sort((one, other) => one - other);
  return (
    <div className="row between wraps" style={{ padding: "6px 0" }}>
      <span>{label}</span>
      <NativeSelect
        size="xs"
        aria-label={label}
        value={value}
        data={choices.map((one) => ({ value: `${one}`, label: format(one) }))}
        onChange={({ currentTarget }) => onChange(Number(currentTarget.value))}
      />
    </div>
  );
}

function MissingStartCheck({
  members,
  isAwaited,
  onInstall,
  onDecline,
}: {
  readonly members: readonly string[];
  /** Whether automatic failover is turned on once the check is installed. */
  readonly isAwaited: boolean;
  readonly onInstall: () => void;
  readonly onDecline: () => void;
}): ReactElement {
  const { t } = useTranslator();
  return (
    <div className="card pad row between wraps">
      <span className="told" data-level="watch" style={{ flex: "1 1 320px" }}>
        {t("recovery/start-check.lacking", { members: formatNameList(members) })}{" "}
        {isAwaited && t("recovery/start-check.turns-on-after")}
      </span>
      <NeedsRole request="recovery:plan">
        <Button size="xs" variant="default" onClick={onInstall}>
          {t("recovery/start-check.install")}
        </Button>
      </NeedsRole>
      <NeedsRole request="start-check:decline">
        <Button size="xs" variant="subtle" onClick={onDecline}>
          {t("recovery/start-check.do-without")}
        </Button>
      </NeedsRole>
    </div>
  );
}

/** Shows a cluster's automatic recovery settings and the log of automatic recoveries, including dry runs. */
export const AutoRecoveryCard = memo(function AutoRecoveryCard({
  clusterId,
  name,
  recoveries,
}: Pick<Assessment, "clusterId" | "name" | "recoveries">): ReactElement | null {
  const { t, translateMessage, language } = useTranslator();
  const { title } = useActionLabels();
  const isOff = useStore(
    ({ preferences, fleet }) =>
      findReadOnlyScope(preferences, fleet?.get(clusterId)) !== null || preferences.automaticOff === true,
  );
  const upcoming = useStore((state) => state.upcoming[clusterId]);
  const { status, decline } = useStartCheck(clusterId);
  const isUndecided = status !== null && isStartCheckUndecided(status);
  const startCheck = status !== null && shouldOfferStartCheck(status) ? findStartCheckOffer({ recoveries }) : null;
  const [wantsStartCheck, setWantsStartCheck] = useState(true);
  const planStartCheck = (): void => {
    if (startCheck !== null) navigate({ kind: "cluster", clusterId, page: "recovery", wanted: startCheck });
  };
  const [automation, setAutomation] = useState<AutoRecoveryStatus | null>(null);
  const [isConfirming, setConfirming] = useState(false);
  const [kindToConfirm, setKindToConfirm] = useState<AutoRecoveryKind>("fail-over");
  const save = (reply: Promise<RequestReply<"automatic:read">>): void =>
    void unwrapOrShowError(reply).then((now) => now && setAutomation(now));
  const allow = (kind: AutoRecoveryKind, mode: (typeof autoRecoveryModes)[number] | null): void =>
    save(request("automatic:allow", { clusterId, kind, mode }));
  const awaitedKind = useAwaitedFailover(({ kind }) => kind);
  const isDecided = status !== null && !isUndecided;
  useEffect(() => {
    if (awaitedKind === null || !isDecided) return;
    useAwaitedFailover.setState({ kind: null });
    const reply = request("automatic:allow", { clusterId, kind: awaitedKind, mode: "on" });
    void unwrapOrShowError(reply).then((now) => now && setAutomation(now));
  }, [clusterId, awaitedKind, isDecided]);
  const installsFirst = startCheck !== null && wantsStartCheck;
  const turnOn = async (): Promise<void> => {
    setConfirming(false);
    if (installsFirst) {
      awaitStartCheck(clusterId, kindToConfirm);
      return planStartCheck();
    }
    if (!isUndecided || (await decline())) allow(kindToConfirm, "on");
  };
  const undecidedLabel = installsFirst ? "recovery/start-check.review" : "recovery/start-check.turn-on-without";
  // Load the automatic recovery settings and log. Reload them whenever a recovery is scheduled, started or cancelled,
  // because that adds a log entry.
  useEffect(
    () => void unwrapOrShowError(request("automatic:read", { clusterId })).then((now) => now && setAutomation(now)),
    [clusterId, upcoming],
  );
  const kinds = autoRecoveryKinds.filter((kind) =>
    // Show the automatic power-off setting if a command for powering off a failed host is configured. Also show the
    // setting if it is already enabled, so that the user can still turn it off after removing the command.
    kind === "power-off"
      ? automation?.allowed[kind] !== undefined || recoveries.some(({ canPowerOff }) => canPowerOff !== undefined)
      : recoveries.some(({ byItself }) => byItself?.kind === kind),
  );
  if (automation === null || kinds.length === 0) return null;
  const modes = kinds.flatMap((kind) => automation.allowed[kind] ?? []);
  const state = modes.length === 0 ? "none" : isOff ? "all-off" : modes.includes("on") ? "some" : "dry";
  const settings = (
    <details className="card pad">
      <summary data-control="automatic">
        {t("ui/by-itself")} <span className="dim">{t(`ui/by-itself.${state}`)}</span>
      </summary>
      <p className="dim" style={{ margin: "8px 0" }}>
        {t("ui/by-itself.help")}
      </p>
      <NeedsRole request="automatic:allow" showsReason>
        {kinds.map((kind) => (
          <div key={kind} className="row between wraps" style={{ padding: "6px 0" }}>
            <span>{t(`ui/by-itself.${kind}`)}</span>
            <SegmentedControl
              size="xs"
              aria-label={t(`ui/by-itself.${kind}`)}
              value={automation.allowed[kind] ?? "off"}
              data={["off", ...autoRecoveryModes].map((value) => ({ value, label: t(`ui/by-itself.mode-${value}`) }))}
              onChange={(value) => {
                const mode = autoRecoveryModes.find((one) => one === value) ?? null;
                useAwaitedFailover.setState({ kind: null });
                if (mode !== "on" || (kind !== "fail-over" && kind !== "power-off")) return allow(kind, mode);
                setKindToConfirm(kind);
                setWantsStartCheck(true);
                setConfirming(true);
              }}
            />
          </div>
        ))}
        <NumberSelect
          label={t("ui/by-itself.notice")}
          value={automation.noticeSeconds}
          presets={noticeChoicesSeconds}
          format={(seconds) => t("ui/by-itself.notice-seconds", { seconds })}
          onChange={(seconds) => save(request("automatic:set-notice", { clusterId, seconds }))}
        />
        {(kinds.includes("fail-over") || kinds.includes("power-off")) && (
          <NumberSelect
            label={t("ui/by-itself.max-lag")}
            value={automation.maxLagBytes}
            presets={lagChoicesBytes}
            format={(bytes) => formatValueWithUnit(bytes, "bytes", language)}
            onChange={(bytes) => save(request("automatic:set-max-lag", { clusterId, bytes }))}
          />
        )}
      </NeedsRole>
      <Modal
        opened={isConfirming}
        onClose={() => setConfirming(false)}
        title={t("ui/auto-failover.confirm", { name })}
        closeButtonProps={{ "aria-label": t("ui/close") }}
      >
        <p>
          {t(kindToConfirm === "power-off" ? "ui/auto-failover.power-off" : "ui/auto-failover.warning", {
            seconds: automation.noticeSeconds,
          })}
        </p>
        {startCheck !== null && (
          <Checkbox
            mt="md"
            label={t("recovery/start-check.choice")}
            description={t("team/start-check.offer")}
            checked={wantsStartCheck}
            onChange={({ currentTarget }) => setWantsStartCheck(currentTarget.checked)}
          />
        )}
        {isUndecided && startCheck === null && (
          <p>{t("recovery/start-check.lacking", { members: formatNameList(listUncheckedMembers(status)) })}</p>
        )}
        <div className="row right" style={{ marginTop: 16 }}>
          <Button variant="default" data-autofocus onClick={() => setConfirming(false)}>
            {t("ui/cancel")}
          </Button>
          <Button onClick={() => void turnOn()}>{t(isUndecided ? undecidedLabel : "ui/auto-failover.turn-on")}</Button>
        </div>
      </Modal>
      {automation.records.length > 0 && (
        <ul className="events named" style={{ marginTop: 8 }}>
          {automation.records.map(({ at, action, target, what, reason }) => (
            <li key={`${at} ${what}`}>
              <span className="dim">
                <Timestamp atMs={at} withSeconds />
              </span>
              <span>
                {title({ action, target })}
                {t("ui/colon")}
                {t(`ui/by-itself.was-${what}`)} {reason !== null && translateMessage(reason)}
              </span>
            </li>
          ))}
        </ul>
      )}
    </details>
  );
  const lacking = listInstallableMembers(status?.members ?? []);
  return (
    <>
      {settings}
      {startCheck !== null && (
        <MissingStartCheck
          members={lacking.map(({ member }) => member)}
          isAwaited={awaitedKind !== null}
          onInstall={planStartCheck}
          onDecline={() => void decline()}
        />
      )}
    </>
  );
});
