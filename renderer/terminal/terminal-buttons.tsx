// The ways to open a terminal. None is shown to a viewer or for a read-only cluster.
import { ActionIcon, Button, Menu } from "@mantine/core";
import { IconChevronDown, IconTerminal2 } from "@tabler/icons-react";
import type { ReactElement } from "react";
import { readSubject } from "../../contract/i18n/facts";
import { getRoleCode, hasLeaderRole } from "../../contract/logic/choose-server";
import { hasRoleTrait } from "../../contract/logic/traits";
import type { RepairCommand } from "../../contract/model/diagnosis";
import type { Finding } from "../../contract/model/health";
import type { ServerChoice } from "../../contract/model/terminal";
import type { Instruction } from "../../contract/model/verification";
import { useTranslator } from "../i18n/translator";
import { useRecoveryRefusal } from "../state/server-link";
import { useStore } from "../state/store";
import { openTerminal } from "./tabs";

/** The others are reached through the panel of the selected server. */
const maxListedServers = 6;

export function TerminalMenu({ clusterId }: { readonly clusterId: string }): ReactElement | null {
  const { t } = useTranslator();
  if (useRecoveryRefusal(clusterId) !== null) return null;
  return (
    <Menu withinPortal={false} withInitialFocusPlaceholder={false} returnFocus={false}>
      <Menu.Target>
        <Button data-control="terminal" variant="default" rightSection={<IconChevronDown size={13} aria-hidden />}>
          {t("terminal/ui.title")}
        </Button>
      </Menu.Target>
      <Menu.Dropdown className="actions-menu">
        <TerminalChoices clusterId={clusterId} />
      </Menu.Dropdown>
    </Menu>
  );
}

function TerminalChoices({ clusterId }: { readonly clusterId: string }): ReactElement {
  const { t } = useTranslator();
  const { members = [], traits } = useStore(({ assessments }) => assessments[clusterId]) ?? {};
  const client = useStore(({ fleet }) => fleet?.get(clusterId)?.client);
  const hasOneLeader = hasLeaderRole(traits) && members.filter((one) => hasRoleTrait(one, "leads")).length === 1;
  const choices: readonly (readonly [string, ServerChoice])[] = [
    ...(hasOneLeader ? [[t("terminal/ui.leader"), { kind: "leader" }] as const] : []),
    ...(members.some((one) => hasRoleTrait(one, "replica"))
      ? [[t("terminal/ui.replica"), { kind: "replica" }] as const]
      : []),
    ...members.slice(0, maxListedServers).map((one) => {
      const label = `${one.member} · ${t(getRoleCode(one) ?? "terminal/role-unknown")}`;
      return [label, { kind: "member", member: one.member }] as const;
    }),
  ];
  return (
    <div className="row" style={{ alignItems: "start" }}>
      {(client === undefined ? [null] : [client, null]).map((name) => (
        <div key={name} role="group" aria-label={name ?? t("terminal/ui.shell")} className="nowrap">
          <Menu.Label>{name ?? t("terminal/ui.shell")}</Menu.Label>
          {choices.map(([label, server]) => (
            <Menu.Item key={label} onClick={() => openTerminal({ clusterId, server, wantsClient: name !== null })}>
              {label}
            </Menu.Item>
          ))}
        </div>
      ))}
    </div>
  );
}

/** The items for the menu of one server. */
export function ServerTerminalItems({
  clusterId,
  member,
}: {
  readonly clusterId: string;
  readonly member: string;
}): ReactElement | null {
  const { t } = useTranslator();
  const client = useStore(({ fleet }) => fleet?.get(clusterId)?.client);
  if (useRecoveryRefusal(clusterId) !== null) return null;
  const open = (wantsClient: boolean): void =>
    openTerminal({ clusterId, server: { kind: "member", member }, wantsClient });
  return (
    <>
      {client !== undefined && (
        <Menu.Item onClick={() => open(true)}>{t("terminal/ui.open-client", { client, member })}</Menu.Item>
      )}
      <Menu.Item onClick={() => open(false)}>{t("terminal/ui.open-shell", { member })}</Menu.Item>
    </>
  );
}

/** Where a printed command goes. Without `clusterId`, that is the cluster on the screen, or else one that has the host. */
export interface CommandPlace {
  readonly clusterId?: string | undefined;
  readonly nodes: readonly string[];
  readonly member?: string | undefined;
  readonly port?: number | undefined;
  readonly wantsClient?: boolean;
}

const filePlaces = /\/place\.(?:set|remove|append|sudoers|launch-set|launch-remove)$/;

/** Returns undefined for the lines of a file. Only the place of a client has a port. */
export function findInstructionPlace({ nodes, place }: Instruction): CommandPlace | undefined {
  if (filePlaces.test(place.code)) return undefined;
  const { port } = readSubject(place.facts);
  return port === undefined ? { nodes } : { nodes, port: Number(port), wantsClient: true };
}

export function findRepairPlace({ node, place }: RepairCommand, { subject }: Finding): CommandPlace | undefined {
  if (place === "elsewhere") return undefined;
  return { nodes: [node], member: "member" in subject ? subject.member : undefined, wantsClient: place === "client" };
}

/** Opens a terminal on the command's host, with the command typed and not sent. Several hosts are offered in a menu. */
export function OpenInTerminal({
  text,
  place,
}: {
  readonly text: string;
  readonly place: CommandPlace;
}): ReactElement | null {
  const { t } = useTranslator();
  const { nodes, member, port, wantsClient = false } = place;
  const clusterId = useStore(({ route, fleet }) => {
    if (place.clusterId !== undefined) return place.clusterId;
    if (route.kind === "cluster") return route.clusterId;
    return [...(fleet?.values() ?? [])].find((row) => row.nodes.includes(nodes[0] ?? ""))?.clusterId;
  });
  const hosts = useStore(({ fleet }) => fleet?.get(clusterId ?? "")?.nodes);
  const known = nodes.filter((node) => hosts?.includes(node));
  const [first] = known;
  if (useRecoveryRefusal(clusterId) !== null || clusterId === undefined || first === undefined) return null;
  const open = (node: string): void => {
    const server = {
      kind: "host",
      node,
      ...(member !== undefined && { member }),
      ...(port !== undefined && { port }),
    } as const;
    openTerminal({ clusterId, server, wantsClient }, text);
    // A dialog would cover the panel and keep the focus. Each of them closes on Escape.
    document
      .querySelector("[role=dialog]")
      ?.dispatchEvent(new KeyboardEvent("keydown", { key: "Escape", bubbles: true }));
  };
  const label = t("terminal/ui.open-here");
  const button = (
    <ActionIcon
      variant="subtle"
      color="gray"
      aria-label={label}
      title={label}
      onClick={known.length === 1 ? () => open(first) : undefined}
    >
      <IconTerminal2 size={15} aria-hidden />
    </ActionIcon>
  );
  if (known.length === 1) return button;
  return (
    <Menu>
      <Menu.Target>{button}</Menu.Target>
      <Menu.Dropdown className="actions-menu">
        {known.map((node) => (
          <Menu.Item key={node} onClick={() => open(node)}>
            {node}
          </Menu.Item>
        ))}
      </Menu.Dropdown>
    </Menu>
  );
}
