// Reads some key names of each prefix, and the sizes of a few values. The values themselves are dropped on arrival.
import type { Message } from "../../../../../contract/i18n/message";
import type { Probe } from "../../../../remote/probe/probe";
import type { LoadReader } from "../../../api/load-reader";
import { parseGatewayBody } from "../../reading/probes";
import { buildEtcdJsonGatewayRequest, getEtcdLogin, type EtcdMemberConfig } from "../../settings";
import {
  chooseMeasuredKeys,
  getPrefix,
  listPrefixes,
  maxPrefixes,
  measurePrefix,
  type Key,
  type KeyPage,
  type PrefixUse,
} from "./key-usage";

export interface KeyUsage {
  readonly prefixes: readonly PrefixUse[];
  /** The keys after the last prefix that was read. */
  readonly unreadCount: number;
}

/** The first page lists a small store whole. */
const pageSizes = { first: 5_000, later: 20 };
/** etcd walks its whole index to count a range, so a large store gets fewer requests. */
const maxWalkedKeys = 10_000_000;
/** The revision, the record's fields and its entry in a page. */
const overheadPerKeyBytes = 50;

export async function readKeyUsage(config: EtcdMemberConfig, read: LoadReader["read"]): Promise<KeyUsage | Message> {
  const pages = await readPages(config, read);
  if ("code" in pages) return pages;
  const prefixes = listPrefixes(pages);
  const sizes = await read(createSizeProbe(config, chooseMeasuredKeys(prefixes)));
  if (sizes.kind !== "value") return sizes.reason;
  const last = pages.at(-1);
  return {
    prefixes: prefixes.map((prefix) => measurePrefix(prefix, sizes.value)),
    unreadCount: last === undefined ? 0 : last.remainingCount - last.keys.length,
  };
}

async function readPages(config: EtcdMemberConfig, read: LoadReader["read"]): Promise<readonly KeyPage[] | Message> {
  const pages: KeyPage[] = [];
  let from = "\0";
  while (pages.length <= maxPrefixes && pages.length * (pages[0]?.remainingCount ?? 0) <= maxWalkedKeys) {
    const page = await read(createPageProbe(config, from, pages.length === 0 ? pageSizes.first : pageSizes.later));
    if (page.kind !== "value") return page.reason;
    pages.push(page.value);
    const last = page.value.keys.at(-1);
    if (last === undefined || page.value.keys.length >= page.value.remainingCount) break;
    from = `${getPrefix(last)}\xff`;
  }
  return pages;
}

function createPageProbe(config: EtcdMemberConfig, from: string, limit: number): Probe<KeyPage> {
  const body = { key: btoa(from), range_end: btoa("\0"), limit, keys_only: true, serializable: true };
  const request = buildEtcdJsonGatewayRequest(getEtcdLogin(config), "/v3/kv/range", body);
  return { ask: { ...request, reads: true }, parse: parseKeyPage, deadlineMs: 3_000, maxBytes: 8 << 20 };
}

/** `{"header":{…},"kvs":[{"key":"am9iLTE=","create_revision":"2","mod_revision":"9","version":"8"}],"more":true,"count":"40"}` */
function parseKeyPage(text: string): KeyPage {
  const body = parseGatewayBody("a range of keys", text);
  return {
    remainingCount: body.countOrZero("count"),
    keys: body.objects("kvs").map((one) => ({ name: atob(one.text("key")), version: one.count("version") })),
  };
}

/** A transaction of reads alone writes nothing, and is served while the NOSPACE alarm is raised. */
function createSizeProbe(config: EtcdMemberConfig, keys: readonly Key[]): Probe<ReadonlyMap<string, number>> {
  const success = keys.map(({ name }) => ({ request_range: { key: btoa(name), serializable: true } }));
  const request = buildEtcdJsonGatewayRequest(getEtcdLogin(config), "/v3/kv/txn", { success });
  return {
    ask: { ...request, reads: true },
    condense: replaceValuesWithSizes,
    parse: parseSizes,
    deadlineMs: 5_000,
    maxBytes: 32 << 20,
  };
}

export function replaceValuesWithSizes(text: string): string {
  return text.replace(/"value": ?"([^"]*)"/g, (_, value: string) => `"bytes":"${Buffer.byteLength(value, "base64")}"`);
}

/** `{"header":{…},"succeeded":true,"responses":[{"response_range":{"kvs":[{"key":"am9iLTE=","bytes":"2000"}],"count":"1"}}]}` */
function parseSizes(text: string): ReadonlyMap<string, number> {
  const responses = parseGatewayBody("the sizes of values", text).objects("responses");
  const entries = responses.flatMap((one) => one.object("response_range").objects("kvs"));
  return new Map(
    entries.map((one) => {
      const name = atob(one.text("key"));
      return [name, name.length + one.countOrZero("bytes") + overheadPerKeyBytes];
    }),
  );
}
