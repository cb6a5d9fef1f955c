// Finds what fills etcd's database. It reads a few key names of each prefix, and no values.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { divideTotal } from "../../../../contract/logic/parts";
import type { Finding } from "../../../../contract/model/health";
import type { LoadReader } from "../../api/load-reader";
import type { PartsReader } from "../../api/totals";
import type { Probe, Reading } from "../../../probe/probe";
import type { CheckResult, Inquiry } from "../../api/investigation";
import { createCause, selectSubject } from "../../shared/investigate/causes";
import { parseGatewayBody } from "../probes";
import { buildEtcdJsonGatewayRequest, getEtcdLogin, type EtcdMemberConfig } from "../settings";
import type { EtcdSnapshot } from "../snapshot";

/** Keys are bytes, and are held as Latin-1 text. */
interface KeyPage {
  /** The number of keys from the first of this page to the end of the store. */
  readonly remainingCount: number;
  readonly keys: readonly { readonly name: string; readonly version: number }[];
}

interface PrefixUse {
  readonly prefix: string;
  readonly count: number;
  readonly writes: number;
}

const maxPrefixes = 80;
const sampleSize = 20;
/** etcd walks its whole index to count a range, so a large store gets fewer requests. */
const maxWalkedKeys = 10_000_000;

export async function checkQuotaHolder(inquiry: Inquiry<EtcdSnapshot>): Promise<CheckResult> {
  const server = selectSubject(inquiry).find(({ isStopped, isReachable }) => isReachable && !isStopped);
  const own = inquiry.snapshot.members.find(({ member }) => member === server?.member);
  if (own?.status.kind !== "value") return {};
  const { dbBytes, dbInUseBytes } = own.status.value;
  if (dbInUseBytes > 0 && dbInUseBytes < dbBytes / 2) {
    const facts = { member: own.member, dbBytes, freeBytes: dbBytes - dbInUseBytes };
    return { causes: [createCause("etcd/cause.free-pages", facts, { repair: null })] };
  }
  const pages = await readPagesOnce(inquiry.finding, own.memberConfig, (probe) => inquiry.read(own.node, probe));
  return "code" in pages ? { unread: [pages] } : describeBusiestPrefix(pages);
}

export const readPrefixes: PartsReader<EtcdSnapshot> = async ({ snapshot, finding, server: { member }, read }) => {
  const own = snapshot.members.find((one) => one.member === member);
  if (own === undefined) return [];
  const title = createMessage("parts/key-writes", { member });
  const pages = await readPagesOnce(finding, own.memberConfig, read);
  if ("code" in pages) return [{ title, reason: pages }];
  const parts = listPrefixes(pages).map(({ prefix, count, writes }) => ({
    name: prefix,
    amount: writes,
    note: createMessage("parts/note.key-count", { count }),
  }));
  return [divideTotal(title, "count", parts)];
};

type Pages = Promise<readonly KeyPage[] | Message>;
const pagesByFinding = new WeakMap<Finding, Pages>();

/** The cause and the parts of a finding share one walk. */
function readPagesOnce(finding: Finding, memberConfig: EtcdMemberConfig, read: LoadReader["read"]): Pages {
  const pages = pagesByFinding.get(finding) ?? readPages((from) => read(createPageProbe(memberConfig, from)));
  pagesByFinding.set(finding, pages);
  return pages;
}

/** Each page starts after the prefix of the one before. */
async function readPages(readPage: (from: string) => Promise<Reading<KeyPage>>): Pages {
  const pages: KeyPage[] = [];
  let from = "\0";
  while (pages.length <= maxPrefixes && pages.length * (pages[0]?.remainingCount ?? 0) <= maxWalkedKeys) {
    const page = await readPage(from);
    if (page.kind !== "value") return page.reason;
    pages.push(page.value);
    if (page.value.keys.length === 0) break;
    from = `${getPrefix(page.value)}\xff`;
  }
  return pages;
}

function listPrefixes(pages: readonly KeyPage[]): readonly PrefixUse[] {
  return pages.slice(0, -1).map((page, at) => measurePrefix(page, pages[at + 1]?.remainingCount ?? 0));
}

/** The sizes of the values are not known, so the cause is only likely. */
function describeBusiestPrefix(pages: readonly KeyPage[]): CheckResult {
  const [busiest] = listPrefixes(pages).toSorted((one, other) => other.writes - one.writes);
  const unreadCount = pages.at(-1)?.remainingCount ?? 0;
  const unread = unreadCount === 0 ? [] : [createMessage("etcd/keys-not-sampled", { count: unreadCount })];
  if (busiest === undefined || busiest.writes < unreadCount) return { unread };
  return { unread, causes: [createCause("etcd/cause.busiest-prefix", { ...busiest }, { certainty: "likely" })] };
}

/** A key's version counts its writes, and each write takes space until it is compacted. */
function measurePrefix(page: KeyPage, followingCount: number): PrefixUse {
  const prefix = getPrefix(page);
  const sample = page.keys.filter(({ name }) => name.startsWith(prefix));
  const count = Math.max(sample.length, page.remainingCount - followingCount);
  const meanVersion = sample.reduce((sum, { version }) => sum + version, 0) / sample.length;
  return { prefix: Buffer.from(prefix, "latin1").toString(), count, writes: Math.round(count * meanVersion) };
}

/** Returns `/registry/events/` for `/registry/events/default/web.17a`, and `job-` for `job-1042`. */
function getPrefix({ keys: [first] }: KeyPage): string {
  return /^\/?[^/]+\/(?:[^/\d][^/]*\/)?|^.\D{0,30}/s.exec(first?.name ?? "")?.[0] ?? "";
}

function createPageProbe(memberConfig: EtcdMemberConfig, from: string): Probe<KeyPage> {
  const body = { key: btoa(from), range_end: btoa("\0"), limit: sampleSize, keys_only: true, serializable: true };
  const request = buildEtcdJsonGatewayRequest(getEtcdLogin(memberConfig), "/v3/kv/range", body);
  return { ask: { ...request, reads: true }, parse: parseKeyPage, deadlineMs: 3_000 };
}

/** `{"header":{…},"kvs":[{"key":"am9iLTE=","create_revision":"2","mod_revision":"9","version":"8"}],"more":true,"count":"40"}` */
function parseKeyPage(text: string): KeyPage {
  const body = parseGatewayBody("a range of keys", text);
  return {
    remainingCount: body.countOrZero("count"),
    keys: body.objects("kvs").map((one) => ({ name: atob(one.text("key")), version: one.count("version") })),
  };
}
