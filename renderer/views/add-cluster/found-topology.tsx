import { Group, Loader, Text } from "@mantine/core";
import { useEffect, useState, type ReactElement } from "react";
import type { RequestReply } from "../../../contract/ipc/channels";
import { buildTopology } from "../../../contract/logic/build-topology";
import type { DiscoveredCluster } from "../../../contract/model/inventory";
import { request } from "../../api";
import { TopologyDiagram } from "../../components/topology/topology";
import { useTranslator } from "../../i18n/translator";

/** Draws a cluster that is not saved yet as its Health tab will, from one poll. */
export function DiscoveredTopology({ cluster }: { readonly cluster: DiscoveredCluster }): ReactElement {
  const { t, translateMessage } = useTranslator();
  const [reply, setReply] = useState<RequestReply<"discovery:preview"> | null>(null);
  useEffect(() => {
    let isCurrent = true;
    void request("discovery:preview", { cluster }).then((response) => isCurrent && setReply(response));
    return () => void (isCurrent = false);
  }, [cluster]);
  if (reply === null)
    return (
      <Group gap="xs" mih={80} justify="center">
        <Loader size="xs" />
        <Text size="sm">{t("discover/ui.reading-roles")}</Text>
      </Group>
    );
  if (!reply.ok) return <Text size="sm">{translateMessage(reply.sentence)}</Text>;
  return <TopologyDiagram topology={buildTopology(reply.value)} members={reply.value.members} />;
}
