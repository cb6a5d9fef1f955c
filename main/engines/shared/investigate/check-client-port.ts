import { readFacts } from "../../../../contract/i18n/facts";
import type { ClosedPortFacts } from "../../../../contract/model/finding-facts";
import type { Check } from "../../api/investigation";
import { isLoopback } from "../network/loopback";
import { checkEach, createCause, selectSubject } from "./causes";
import { createListenersProbe, isInContainer } from "./check-link";
import { createNameProbe } from "./check-master-address";

/** Finds why other hosts cannot connect to a server that answers on its own host. */
export const checkClientPort: Check<unknown> = (inquiry) =>
  checkEach(selectSubject(inquiry), async (server) => {
    const { member, node } = server;
    const { host = "", port = "", setting = "" } = readFacts<ClosedPortFacts>(inquiry.finding.facts);
    const facts = { member, node, host, port, setting };
    if (isInContainer(server)) return {};
    const listeners = await inquiry.read(node, createListenersProbe(Number(port)));
    if (listeners.kind !== "value") return { unread: [listeners.reason] };
    // Without the host's name, this cause is the same for all servers behind one firewall.
    if (listeners.value === "all") return { causes: [createCause("access/listens-on-all", { member, node, port })] };
    if (listeners.value !== "loopback") return { causes: [createCause(`access/listens-on-${listeners.value}`, facts)] };
    const resolved = await inquiry.read(node, createNameProbe(host));
    const address = resolved.kind === "value" ? (resolved.value ?? "") : "";
    const code = isLoopback(address) ? "access/name-is-loopback" : "investigate/master.on-loopback";
    return { causes: [createCause(code, { ...facts, address }, { origin: member })] };
  });
