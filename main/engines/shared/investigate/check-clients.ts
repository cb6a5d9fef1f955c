// Finds the client host that holds a server's connections. It asks the kernel, so it works while the server admits nobody.
import { readFacts } from "../../../../contract/i18n/facts";
import type { MessageCode } from "../../../../contract/i18n/message";
import { rankBy, sumBy } from "../../../../contract/logic/activity";
import { groupBy } from "../../../../contract/logic/lists";
import type { Cause } from "../../../../contract/model/diagnosis";
import type { OpenFileFacts } from "../../../../contract/model/finding-facts";
import type { ConnectionHolderFacts } from "../../../../contract/model/message-facts";
import { loadScript } from "../../../remote/ssh/script";
import type { CheckResult, Inquiry, InvestigatedServer } from "../../api/investigation";
import { findContainer } from "../control/container";
import { parseServiceControl } from "../control/service-control";
import { checkEach, createCause, selectSubject } from "./causes";
import { formatKernelPort } from "./check-link";

export interface ClientHost {
  readonly address: string;
  readonly count: number;
}

/** A client is named by its address, or as `account@host`. */
export interface ConnectionHolder {
  readonly name: string;
  readonly count: number;
}

/** A client that holds less of the connections would free too few by closing its own. */
const minHolderShare = 1 / 3;
const script = loadScript(new URL("./count-clients.sh", import.meta.url));

/** `repair` gets the finding's facts and `address`. A container's sockets are not visible on its host. */
export async function checkClientHosts(
  { read, finding }: Inquiry<unknown>,
  { member, node, control }: InvestigatedServer,
  port: number,
  repair: MessageCode = "investigate/client-hosts.remedy",
): Promise<CheckResult> {
  if (findContainer(parseServiceControl(control)) !== null) return {};
  const command = { argv: ["/bin/sh", "-c", script, "sh", formatKernelPort(port)] } as const;
  const reading = await read(node, { ask: { kind: "run", command }, parse: parseClientHosts });
  if (reading.kind !== "value") return { unread: [reading.reason] };
  const holders = reading.value.map(({ address, count }) => ({ name: address, count }));
  return blameConnectionHolder(member, holders, ({ name: address, count }, total) => {
    const facts = { member, address, count, total, hostCount: holders.length } satisfies ConnectionHolderFacts;
    // Without the finding's facts, the cause is the same for every finding that has it, and stands once.
    return createCause("investigate/client-hosts", facts, {
      repair: { code: repair, facts: { ...finding.facts, ...facts } },
    });
  });
}

/** Blames a client only if it stands out. An application that runs on many hosts is known by its account, as `app@*`. */
export function blameConnectionHolder(
  member: string,
  holders: readonly ConnectionHolder[],
  describe: (holder: ConnectionHolder, total: number) => Cause,
): CheckResult {
  const [largest] = rankBy(holders, ({ count }) => count);
  if (largest === undefined) return {};
  const total = sumBy(holders, ({ count }) => count);
  const accounts = groupBy(holders, nameAccount).map((same) => ({
    name: nameAccount(same[0]),
    count: sumBy(same, ({ count }) => count),
  }));
  const main = [largest, ...rankBy(accounts, ({ count }) => count)].find(
    ({ count }) => count >= minHolderShare * total,
  );
  if (main !== undefined) return { causes: [describe(main, total)] };
  const facts = { member, total, clientCount: holders.length, count: largest.count };
  return { causes: [createCause("investigate/connections-spread", facts)] };
}

export function nameAccount({ name }: Pick<ConnectionHolder, "name">): string {
  return name.replace(/@[^@]*$/, "@*");
}

/** For a finding with the fact `maxFiles`. A client that holds half of that limit would use up a higher one too. */
export function checkFileHolder(inquiry: Inquiry<unknown>): Promise<CheckResult> {
  const minCount = (readFacts<OpenFileFacts>(inquiry.finding.facts).maxFiles ?? NaN) / 2;
  return checkEach(selectSubject(inquiry), async (server) => {
    if (server.port == null) return {};
    const found = await checkClientHosts(inquiry, server, server.port, "investigate/client-hosts.take-files.remedy");
    return {
      ...found,
      causes: (found.causes ?? []).filter(
        ({ message: { facts } }) =>
          readFacts<ConnectionHolderFacts>(facts).address !== undefined &&
          (readFacts<ConnectionHolderFacts>(facts).count ?? NaN) >= minCount,
      ),
    };
  });
}

/** Parses lines such as `212 0F004D0A`. */
export function parseClientHosts(text: string): readonly ClientHost[] {
  const rows = [...text.matchAll(/^(\d+) ([0-9A-F]+)$/gm)];
  return rows.map(([, count, hex = ""]) => ({ address: parseKernelAddress(hex), count: Number(count) }));
}

/** Returns 10.77.0.15 for `0F004D0A`. Each group of four bytes is reversed. */
export function parseKernelAddress(hex: string): string {
  const words = hex.replace(/^0{16}FFFF0000/, "").match(/.{8}/g) ?? [];
  const bytes = words.flatMap((word) => (word.match(/../g) ?? []).toReversed());
  return bytes.length === 4
    ? bytes.map((byte) => Number.parseInt(byte, 16)).join(".")
    : new URL(`http://[${bytes.join("").replace(/.{4}(?!$)/g, "$&:")}]`).hostname.slice(1, -1);
}
