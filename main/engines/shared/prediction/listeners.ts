import { createMessage } from "../../../../contract/i18n/message";
import { toRemarks, type RebootRemark } from "../../api/reboot";
import type { PlanLookup } from "../../api/recovery";
import { groupBy } from "../../../../contract/logic/lists";
import { isLoopback } from "../network/loopback";
import { isInContainer, readOnHost, type ServerOnHost } from "../start/server-files/read";

/** An address in a server's saved configuration. An empty host stands for all of the host's addresses. */
export interface SavedListener {
  readonly setting: string;
  readonly host: string;
  readonly port: number;
}

const listeningScript = `awk '$4 == "0A" { print "listens", $2 }' /proc/net/tcp* || echo closed
awk '/32 host LOCAL/ { print "has", last } { last = $2 }' /proc/net/fib_trie`;
/** 127.0.0.0/8, also mapped to IPv6, and ::1, as a little-endian kernel prints them. */
const loopbackPattern = /^(0{16}FFFF0000)?\w{6}7F$|^0{24}01000000$/;

/** Parses a list such as `PLAINTEXT://:9092,CONTROLLER://10.0.0.1:9093`. */
export function parseListenerUrls(setting: string, urls: string | null | undefined): readonly SavedListener[] {
  return [...(urls ?? "").matchAll(/(?<!unixs?):\/\/([^,/]*):(\d+)/g)].map(([, host = "", port]) => ({
    setting,
    host,
    port: Number(port),
  }));
}

function isForeign(host: string, own: readonly (string | undefined)[]): boolean {
  return own.length > 0 && /^[1-9]\d*(\.\d+){3}$/.test(host) && !isLoopback(host) && !own.includes(host);
}

function toKernelHex(address: string): string {
  return Buffer.from(address.split(".").map(Number).reverse()).toString("hex").toUpperCase();
}

/** Finds the saved addresses that would move a server to another port, or out of other hosts' reach. */
export function inspectListeners(
  server: ServerOnHost,
  saved: readonly SavedListener[],
  lookUp: PlanLookup,
): readonly RebootRemark[] {
  const fixed = saved.filter(({ port }) => port > 0);
  // A container has sockets of its own, and its variables override its files.
  if (fixed.length === 0 || isInContainer(server)) return [];
  const text = readOnHost(server, lookUp, listeningScript);
  if (typeof text !== "string") return toRemarks("unread", text.reason);
  // listens 0100007F:0885
  const sockets = [...text.matchAll(/^listens (\w+):(\w+)/gm)].map(([, address = "", port = ""]) => ({
    address,
    isLocal: loopbackPattern.test(address),
    port: parseInt(port, 16),
  }));
  const own = [...text.matchAll(/^has (\S+)/gm)].map(([, address]) => address);
  return groupBy(fixed, ({ port }) => String(port)).flatMap((group) => {
    const [{ setting, host, port }] = group;
    const open = sockets.filter((one) => one.port === port);
    const facts = { member: server.member, setting, host, port: String(port) };
    if (open.length === 0) return toRemarks("returns-changed", createMessage("prediction/boot.other-port", facts));
    // A floating address can be bound while another host has it.
    const foreign = group.find(
      (one) => isForeign(one.host, own) && !open.some(({ address }) => address.endsWith(toKernelHex(one.host))),
    );
    if (foreign !== undefined)
      return toRemarks(
        "start-fails",
        createMessage("prediction/boot.foreign-address", { ...facts, host: foreign.host }),
      );
    const isWithdrawn = group.every((one) => isLoopback(one.host)) && open.some(({ isLocal }) => !isLocal);
    return isWithdrawn ? toRemarks("start-fails", createMessage("prediction/boot.local-only", facts)) : [];
  });
}
