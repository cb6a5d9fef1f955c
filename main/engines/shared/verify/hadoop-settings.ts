import { createMessage } from "../../../../contract/i18n/message";
import { parseHttpResponse } from "../../../remote/probe/parse/http-response";
import { ValueUnavailableError, type HttpLogin } from "../../../remote/probe/probe";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import { parseHadoopConfiguration } from "../hadoop/configuration";
import { parseJsonObject } from "../../../remote/probe/parse/json";
import { buildSiteXmlFilterScript } from "../hadoop/site-filter";
import type { SendQuery, SettingChange, SettingSource, SettingValues } from "./api";
import { correctInFile } from "./instructions";
import { filterSettings, locateFile } from "./setting-values";

interface HadoopDaemon {
  readonly member: string;
  readonly node: string;
  readonly kind: string;
  readonly memberConfig: { readonly settings: { readonly configurationDirectory: string; readonly control: string } };
}

/** Only settings with such names leave a host's files. They hold numbers, flags and class names. */
const filePatterns =
  `*replication* *enable *enabled *count *interval* *timeout* *period* *size *threads *threshold* *tolerated *reserved *bandwidth*
*-mb *vcores *-ms *.ms *ratio *attempts *.class hadoop.security.authentication hadoop.security.authorization`.split(
    /\s/,
  );

/** All daemons of a host load the same files, so the settings of another kind of daemon are left out. */
function selectOwnSettings(values: SettingValues, kind: string): SettingValues {
  return filterSettings(values, (name) => kind.endsWith(/^(?:dfs|yarn)\.(\w+node|\w+manager)\./.exec(name)?.[1] ?? ""));
}

export function formatProperty(name: string, value: string): string {
  const text = value.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
  return `<property><name>${name}</name><value>${text}</value></property>`;
}

/** `names` lists the site files, with the service's own last. `login` is null for a daemon whose web server is not asked. */
export function createHadoopSettingSource(
  names: readonly [...string[], string],
  { member, node, kind, memberConfig }: HadoopDaemon,
  login: HttpLogin | null,
  send: SendQuery,
): SettingSource {
  const ownFile = names.at(-1) ?? "";
  const readFile = async (): Promise<SettingValues> => {
    const paths = names.map((name) =>
      locateFile(memberConfig, `${memberConfig.settings.configurationDirectory}/${name}`),
    );
    const script = `${buildSiteXmlFilterScript(filePatterns)}\nif [ -r ${quoteShellArgs(paths.slice(0, 1))} ]; then hx_read "" ${quoteShellArgs(paths)}; else echo unread ${names[0]}; fi`;
    const configuration = parseHadoopConfiguration(await send(node, { kind: "read", script }));
    if (configuration.unread.length > 0)
      throw new ValueUnavailableError(
        createMessage("verify/drift.file-unread", { path: configuration.unread.join(", ") }),
      );
    const values = new Map(configuration.names.map((name) => [name, configuration.setting(name) ?? ""]));
    return filterSettings(selectOwnSettings(values, kind), (_, value) => !value.includes("${"));
  };
  /** The file that the daemon took each value from, such as `core-site.xml` or `hdfs-default.xml`. */
  let resources: SettingValues = new Map();
  const correct = (change: SettingChange) => {
    const usual = /^(dfs|yarn)\./.test(change.setting) || names.length === 1 ? ownFile : "core-site.xml";
    const name = /^[\w-]+-site\.xml$/.exec(resources.get(change.setting) ?? "")?.[0] ?? usual;
    return correctInFile(node, `${memberConfig.settings.configurationDirectory}/${name}`, change, formatProperty);
  };
  if (login === null) return { member, group: kind, readFile, correct };
  return {
    member,
    group: kind,
    readFile,
    correct,
    readRunning: async () => {
      // Newer versions ignore the parameter and go by the Accept header, which also asks for JSON.
      const { status, body } = parseHttpResponse(
        "the settings",
        await send(node, { kind: "http", login, method: "GET", path: "/conf?format=json" }),
      );
      if (status !== 200) throw new ValueUnavailableError(createMessage("probe/answered-status", { status }));
      const properties = parseJsonObject("the settings", body).objects("properties");
      resources = new Map(properties.map((one) => [one.text("key"), one.textOrNull("resource") ?? ""]));
      return selectOwnSettings(
        new Map(properties.map((one) => [one.text("key"), one.textOrNull("value") ?? ""])),
        kind,
      );
    },
  };
}
