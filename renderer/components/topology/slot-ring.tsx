import { Alert, Anchor, Card, Group, Stack, Table, Text, Title } from "@mantine/core";
import { memo, useId, type ReactElement } from "react";
import type { SlotMap } from "../../../contract/model/consistency";
import { formatValueWithUnit } from "../../../contract/i18n/format";
import type { MemberHealthAndMetrics } from "../../../contract/model/health";
import { hasRoleTrait } from "../../../contract/logic/traits";
import { useTranslator } from "../../i18n/translator";
import { useOpenEvidenceDrawer } from "../evidence-drawer";
import { MetricValueText } from "../metric-value-text";
import { fillPatternCount, buildSlotRing } from "./slot-ring-model";

const colours = ["blue", "teal", "violet", "yellow", "cyan", "indigo", "lime", "grape"];
const markColours = { unowned: "red", contested: "red", migrating: "yellow", importing: "yellow" } as const;

interface SlotRingProps {
  readonly map: SlotMap;
  readonly members: readonly Pick<MemberHealthAndMetrics, "member" | "role" | "roleTraits">[];
}

/** Shows slot ownership as a ring chart, with a table of the same data. */
export const SlotRing = memo(function SlotRing({ map, members }: SlotRingProps): ReactElement {
  const { t, translateMessage, language } = useTranslator();
  const show = useOpenEvidenceDrawer();
  const id = useId();
  const ring = buildSlotRing(map);
  const [evidence] = map.evidence;
  const isShare = map.isShare === true;
  const membersByName = new Map(members.map((one) => [one.member, one]));
  const readState = (owner: string): "down" | "unread" | "up" => {
    const member = membersByName.get(owner);
    if (member?.role.state !== "known") return "unread";
    return hasRoleTrait(member, "stopped") || hasRoleTrait(member, "hung") ? "down" : "up";
  };
  const getOwnerFill = (owner: string, patternIndex: number): string =>
    ({ down: "var(--critical)", unread: "var(--line2)", up: `url(#${id}-${patternIndex})` })[readState(owner)];
  const formatSlotAmount = (slots: number): string =>
    isShare
      ? formatValueWithUnit(slots / map.slotCount, "ratio", language)
      : formatValueWithUnit(slots, "count", language);
  return (
    <Card withBorder className="card" bg="var(--raised)">
      <Title order={2} size="h4">
        {t(map.name)}
      </Title>
      {!map.complete && (
        <Alert color="orange" mt="xs">
          {t("ui/incomplete")}
        </Alert>
      )}
      <Group align="start" mt="sm" gap="xl" wrap="wrap">
        <svg
          viewBox="-100 -100 200 200"
          width={210}
          height={210}
          role="img"
          aria-label={t(isShare ? "ui/token-ring" : "ui/slot-ring", { owners: ring.owners.length })}
        >
          <defs>
            {Array.from({ length: fillPatternCount }, (_, patternIndex) => (
              <pattern
                key={patternIndex}
                id={`${id}-${patternIndex}`}
                width="6"
                height="6"
                patternUnits="userSpaceOnUse"
                patternTransform={`rotate(${patternIndex * 22.5})`}
              >
                <rect width="6" height="6" fill={`var(--mantine-color-${colours[patternIndex] ?? "blue"}-5)`} />
                {patternIndex > 0 && (
                  <rect width={patternIndex % 4} height="6" fill="var(--mantine-color-body)" opacity="0.45" />
                )}
              </pattern>
            ))}
          </defs>
          {ring.owners.map(({ owner, patternIndex, arcs }) =>
            arcs.map(({ key, path }) => (
              <path
                key={key}
                d={path}
                fill={getOwnerFill(owner, patternIndex)}
                stroke="var(--mantine-color-body)"
                strokeWidth="0.6"
              >
                <title>{owner}</title>
              </path>
            )),
          )}
          {ring.marks.map(({ key, path, state }) => (
            <path key={key} d={path} fill={`var(--mantine-color-${markColours[state]}-6)`}>
              <title>{t(`ui/slots.${state}`)}</title>
            </path>
          ))}
          <text textAnchor="middle" y="4" fontSize="15" fill="var(--mantine-color-text)">
            {formatValueWithUnit(isShare ? ring.owners.length : map.slotCount, "count", language)}
          </text>
          <text textAnchor="middle" y="18" fontSize="9" fill="var(--mantine-color-dimmed)">
            {t(isShare ? "ui/ring-nodes" : "ui/slots")}
          </text>
        </svg>
        <Stack gap="xs" flex={1} miw={320}>
          <Table verticalSpacing={4}>
            <Table.Thead>
              <Table.Tr>
                <Table.Th>{t("ui/owner")}</Table.Th>
                <Table.Th>{t("ui/role")}</Table.Th>
                <Table.Th>{t(isShare ? "ui/ring-share" : "ui/slots")}</Table.Th>
                {!isShare && <Table.Th>{t("ui/slot-ranges")}</Table.Th>}
              </Table.Tr>
            </Table.Thead>
            <Table.Tbody>
              {ring.owners.map(({ owner, patternIndex, slotCount }, at) => (
                <Table.Tr key={owner}>
                  <Table.Th scope="row">
                    <svg width="14" height="14" aria-hidden style={{ verticalAlign: "-2px", marginRight: 6 }}>
                      <rect width="14" height="14" fill={getOwnerFill(owner, patternIndex)} />
                    </svg>
                    {owner}
                  </Table.Th>
                  <Table.Td className={readState(owner) === "down" ? "told" : ""} data-level="critical">
                    <Role role={membersByName.get(owner)?.role} />
                  </Table.Td>
                  <Table.Td>{formatSlotAmount(slotCount)}</Table.Td>
                  {!isShare && (
                    <Table.Td>
                      <Text size="sm" lineClamp={2}>
                        {(map.owners[at]?.ranges ?? [])
                          .map(({ from, to }) => (from === to ? String(from) : `${from}–${to}`))
                          .join(", ")}
                      </Text>
                    </Table.Td>
                  )}
                </Table.Tr>
              ))}
            </Table.Tbody>
          </Table>
          {map.marks.map(({ from, state, says }) => (
            <Text key={`${state} ${from}`} size="sm" fw={600}>
              {t(`ui/slots.${state}`)}: {translateMessage(says)}
            </Text>
          ))}
          {map.whatIf.length > 0 && (
            <details>
              <summary className="small dim">{t("ui/ring.what-if")}</summary>
              {map.whatIf.map(({ change, slotCount }, at) => (
                <Text key={at} size="sm" c="dimmed">
                  {isShare
                    ? t("ui/share-moves", { change: translateMessage(change), share: slotCount / map.slotCount })
                    : t("ui/slots-move", { change: translateMessage(change), count: slotCount })}
                </Text>
              ))}
            </details>
          )}
          {evidence !== undefined && (
            <Anchor component="button" type="button" size="sm" ta="start" onClick={() => show(evidence)}>
              {t("ui/evidence")}
            </Anchor>
          )}
        </Stack>
      </Group>
    </Card>
  );
});

function Role({ role }: { readonly role: MemberHealthAndMetrics["role"] | undefined }): ReactElement {
  const { t } = useTranslator();
  return role === undefined ? <span className="dim">{t("ui/missing")}</span> : <MetricValueText figure={role} />;
}
