import { Spotlight, spotlight } from "@mantine/spotlight";
import {
  IconArrowsExchange,
  IconFileSearch,
  IconFileText,
  IconPower,
  IconSearch,
  IconServer2,
  IconSettings,
} from "@tabler/icons-react";
import { useEffect, useState, type ReactElement } from "react";
import { saidOf } from "../../contract/logic/findings";
import type { ClusterSummary } from "../../contract/model/assessment";
import { isStale, levelNow } from "../../contract/logic/level";
import { ageStatus, aspects, unknownStatus } from "../../contract/model/status";
import { useActWords } from "../i18n/act-words";
import { useWords } from "../i18n/words";
import { useNow } from "../state/clock";
import { LevelSign } from "../components/level-sign";
import { aspectPages, pages } from "../state/place";
import { go, saveReport, useStore } from "../state/store";
import { matches, worstFirst } from "../views/fleet/fleet-model";

const mostInGroup = 8;

interface Hit {
  readonly id: string;
  readonly label: string;
  readonly about: string;
  /** Additional search terms that match this result. */
  readonly keywords?: string;
  readonly sign: ReactElement;
  readonly go: () => void;
}

/**
 * The Ctrl+K search dialog, which lists suggested actions, clusters, tabs, hosts and findings. It opens each time the
 * `opened` counter changes.
 */
export function Finder({ opened }: { readonly opened: number }): ReactElement {
  const { word } = useWords();
  const [text, setText] = useState("");
  useEffect(() => {
    spotlight.open();
  }, [opened]);
  return (
    <Spotlight.Root query={text} onQueryChange={setText} shortcut={null} size={600} yOffset={96} radius={8}>
      <Spotlight.Search
        placeholder={word("ui/find-or-do")}
        aria-label={word("ui/find-or-do")}
        leftSection={<IconSearch size={18} aria-hidden />}
      />
      <Spotlight.ActionsList>
        <Hits text={text} />
      </Spotlight.ActionsList>
    </Spotlight.Root>
  );
}

/** Lists the search results. Mounted only while the dialog is open, to avoid computing results otherwise. */
function Hits({ text }: { readonly text: string }): ReactElement {
  const { word } = useWords();
  const acts = useActs();
  const places = usePlaces();
  const findings = useFindings();
  const fitting = (hits: readonly Hit[]): readonly Hit[] =>
    hits.filter(({ label, about, keywords = "" }) => matches(text, [label, about, keywords])).slice(0, mostInGroup);
  const groups = [
    { title: word("ui/find.do"), hits: fitting(acts) },
    { title: word("ui/find.go"), hits: fitting(places) },
    { title: word("ui/findings"), hits: text === "" ? [] : fitting(findings) },
  ].filter(({ hits }) => hits.length > 0);
  if (groups.length === 0) return <Spotlight.Empty>{word("ui/find.nothing")}</Spotlight.Empty>;
  return (
    <>
      {groups.map(({ title, hits }) => (
        <Spotlight.ActionsGroup key={title} label={title}>
          {hits.map((hit) => (
            <Spotlight.Action
              key={hit.id}
              onClick={hit.go}
              leftSection={hit.sign}
              label={hit.label}
              description={hit.about}
            />
          ))}
        </Spotlight.ActionsGroup>
      ))}
    </>
  );
}

/**
 * Returns the clusters, most severe first. A cluster with stale data is not shown as healthy and has no suggested
 * action.
 */
function useFleetNow(): readonly ClusterSummary[] {
  const nowMs = useNow();
  const fleet = [...(useStore((state) => state.fleet)?.values() ?? [])];
  return worstFirst(
    fleet.map((one) => (isStale(one, nowMs) ? { ...one, level: levelNow(one, nowMs), act: null } : one)),
  );
}

/** Returns search results for all findings except each cluster's worst, which is already shown with the cluster. */
function useFindings(): readonly Hit[] {
  const { said, has } = useWords();
  return useFleetNow().flatMap(({ clusterId, name, consequences, otherFindings }) =>
    [...consequences, ...otherFindings].map((finding, at): Hit => ({
      id: `finding ${clusterId} ${at}`,
      label: said(saidOf(finding, has)),
      about: name,
      sign: <LevelSign level={finding.level} />,
      go: () => go({ kind: "cluster", clusterId, page: "overview" }),
    })),
  );
}

function useActs(): readonly Hit[] {
  const { word } = useWords();
  const { title } = useActWords();
  return useFleetNow().flatMap(({ clusterId, name, act }) =>
    act === null
      ? []
      : [
          {
            id: `act ${clusterId}`,
            label: `${title(act)}…`,
            about: word("ui/find.act-of", { name }),
            sign: <IconArrowsExchange size={16} aria-hidden />,
            go: () => go({ kind: "cluster", clusterId, page: "recovery", wanted: act }),
          },
        ],
  );
}

function usePlaces(): readonly Hit[] {
  const { word, said, has } = useWords();
  const fleet = useFleetNow();
  const nowMs = useNow();
  const place = useStore((state) => state.place);
  const clusters = fleet.map(({ clusterId, name, level, worstFinding }): Hit => ({
    id: clusterId,
    label: name,
    about: worstFinding === null ? "" : said(saidOf(worstFinding, has)),
    sign: <LevelSign level={level} />,
    go: () => go({ kind: "cluster", clusterId, page: "overview" }),
  }));
  const tabs = fleet.flatMap((cluster) =>
    pages.map((page): Hit => {
      const aspect = aspects.find((one) => aspectPages[one] === page);
      const status = ageStatus(cluster.status ?? unknownStatus, cluster, nowMs);
      return {
        id: `${page} ${cluster.clusterId}`,
        label: word("ui/find.tab-of", { tab: `ui/page-of.${page}`, name: cluster.name }),
        about: "",
        keywords: word(`ui/find.words.${page}`),
        sign: aspect === undefined ? <IconFileSearch size={16} aria-hidden /> : <LevelSign level={status[aspect]} />,
        go: () => go({ kind: "cluster", clusterId: cluster.clusterId, page }),
      };
    }),
  );
  // The tabs of the open cluster come first.
  const isOpen = ({ id }: Hit): boolean => place.kind === "cluster" && id.endsWith(` ${place.clusterId}`);
  const reports = fleet.map(({ clusterId, name }): Hit => ({
    id: `report ${clusterId}`,
    label: word("ui/find.report-of", { name }),
    about: "",
    sign: <IconFileText size={16} aria-hidden />,
    go: () => void saveReport(clusterId, "html"),
  }));
  const hosts = fleet.flatMap(({ clusterId, name, nodes }) =>
    nodes.map((node): Hit => ({
      id: `host ${clusterId} ${node}`,
      label: node,
      about: word("ui/find.host-of", { name }),
      sign: <IconServer2 size={16} aria-hidden />,
      go: () => go({ kind: "cluster", clusterId, page: "servers" }),
    })),
  );
  const nodes = [...new Set(fleet.flatMap((one) => one.nodes))];
  const stops = nodes.map((node): Hit => ({
    id: `stop ${node}`,
    label: word("ui/stop-host.of", { node }),
    about: "",
    keywords: word("ui/maintenance"),
    sign: <IconPower size={16} aria-hidden />,
    go: () => go({ kind: "host", node }),
  }));
  const allHosts: Hit = {
    id: "hosts",
    label: word("ui/hosts.all"),
    about: "",
    sign: <IconServer2 size={16} aria-hidden />,
    go: () => go({ kind: "hosts" }),
  };
  const settings: Hit = {
    id: "settings",
    label: word("ui/settings"),
    about: "",
    sign: <IconSettings size={16} aria-hidden />,
    go: () => go({ kind: "settings" }),
  };
  return [
    ...clusters,
    ...tabs.filter(isOpen),
    ...tabs.filter((hit) => !isOpen(hit)),
    ...hosts,
    ...stops,
    ...reports,
    allHosts,
    settings,
  ];
}
