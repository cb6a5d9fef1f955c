import type { Language } from "../../../contract/i18n/message";
import { ipcRequests, type EventName, type RequestName } from "../../../contract/ipc/channels";
import { defaultPreferences, type Preferences } from "../../../contract/model/preferences";
import { catalogues } from "../../../main/catalogue";
import { listFleetClusterIds, type GalleryOptions } from "../../gallery/options";
import { recordedHandlers } from "../../gallery/recorded-core";
import { replaceTemporaryPaths } from "../../gallery/recorded-fleet";

export interface RecordedRequest {
  readonly name: RequestName;
  readonly argument: unknown;
}

interface RecordedAnswer {
  readonly reply: unknown;
  readonly events: readonly { readonly name: EventName; readonly payload: unknown }[];
}

const demoMessages: Readonly<Record<Language, Readonly<Record<string, string>>>> = {
  en: {
    "demo/not-recorded": "This needs a real cluster, and the demo has only recordings. To add your own, run: npm start",
    "demo/failed": "The demo could not answer: {{problem}}",
  },
  "zh-CN": {
    "demo/not-recorded": "此操作需要真实集群，而演示只有录制的数据。要添加自己的集群，请运行：npm start",
    "demo/failed": "演示程序未能响应：{{problem}}",
  },
};

const notRecorded: RecordedAnswer = {
  reply: { ok: false, kind: "unavailable", sentence: { code: "demo/not-recorded", facts: {} } },
  events: [],
};

/** Returns a function that answers the window's requests, in JSON. Only the preferences can be changed. */
export function createRecordedBackend(): (request: RecordedRequest) => Promise<string> {
  const clusterIds = listFleetClusterIds("postgresql/primary-killed", false);
  let preferences = defaultPreferences;

  async function answer(name: RequestName, argument: unknown): Promise<RecordedAnswer> {
    const { language } = preferences;
    if (name === "preferences:write") {
      preferences = argument as Preferences;
      return { ...succeed(preferences), events: [{ name: "preferences:changed", payload: preferences }] };
    }
    if (name === "preferences:read") return succeed(preferences);
    if (name === "catalogue:read") return succeed({ ...catalogues[language], ...demoMessages[language] });
    const handler = recordedHandlers[name] as ((taken: unknown, options: GalleryOptions) => unknown) | undefined;
    if (handler === undefined || asksForUnrecordedLog(name, argument)) return notRecorded;
    return succeed(await handler(argument, { clusterIds, language, colours: "light", run: null }));
  }

  return async ({ name, argument }) =>
    replaceTemporaryPaths(JSON.stringify(await answer(name, ipcRequests[name].takes.parse(argument))));
}

function succeed(value: unknown): RecordedAnswer {
  return { reply: { ok: true, value }, events: [] };
}

/** The gallery has one log, of a PostgreSQL failover, which would mislead beside any other cluster. */
function asksForUnrecordedLog(name: RequestName, argument: unknown): boolean {
  return (
    ["logs:read", "logs:read-whole", "log-patterns:read"].includes(name) &&
    (argument as { clusterId: string }).clusterId !== "postgresql/primary-killed"
  );
}
