import type { HttpLogin } from "../../remote/probe/probe";
import type { MemberConfig, SettingFields } from "../api/member";
import { getTlsOptions, tlsSettings } from "../shared/network/tls";
import type { ProcessMatcher } from "../shared/process/process-liveness";

export const products = {
  elasticsearch: {
    name: "Elasticsearch",
    mainClass: "org.elasticsearch.bootstrap.Elasticsearch",
    superuser: "elastic",
  },
  opensearch: { name: "OpenSearch", mainClass: "org.opensearch.bootstrap.OpenSearch", superuser: "admin" },
} as const;
export type Product = keyof typeof products;

/** The settings of one node, filled in by discovery. Lists are separated by commas. */
export const searchSettings = {
  product: { kind: "text", default: "elasticsearch" },
  /** The HTTP address, as seen from the node's host. */
  host: { kind: "text", default: "127.0.0.1" },
  port: { kind: "number", default: 9200 },
  ...tlsSettings,
  /** Empty if the node requires no login. */
  user: { kind: "text", default: "" },
  /** The next four stand in for what a stopped node cannot report. */
  name: { kind: "text", default: "" },
  nodeId: { kind: "text", default: "" },
  roles: { kind: "text", default: "master,data" },
  transportAddress: { kind: "text", default: "" },
  /** The first of the node's data paths. */
  dataDirectory: { kind: "text", default: "" },
  configFile: { kind: "text", default: "" },
  account: { kind: "text", default: "elasticsearch" },
  control: { kind: "text", default: "" },
  logFile: { kind: "text", default: "" },
  dismissedFindings: { kind: "text", default: "" },
} as const satisfies SettingFields;

export type SearchMemberConfig = MemberConfig<typeof searchSettings>;
type Settings = SearchMemberConfig["settings"];

export function getProduct({ product }: Pick<Settings, "product">): Product {
  return product === "opensearch" ? product : "elasticsearch";
}

export type Access = Pick<Settings, "product" | "host" | "port" | "user" | keyof typeof tlsSettings>;

export function buildLogin(access: Access): HttpLogin {
  const { host, port, user } = access;
  return {
    service: products[getProduct(access)].name,
    target: { kind: "tcp", host, port },
    tls: getTlsOptions(access),
    ...(user !== "" && { account: { user, by: "basic" } }),
  };
}

export function buildProcessMatcher({ settings }: SearchMemberConfig): ProcessMatcher {
  return { name: "java", words: [products[getProduct(settings)].mainClass], control: settings.control };
}
