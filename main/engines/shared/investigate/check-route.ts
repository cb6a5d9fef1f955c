// Tells a missing route from a firewall, which look the same to a connection.
import type { Cause } from "../../../../contract/model/diagnosis";
import { loadScript } from "../../../remote/ssh/script";
import type { Inquiry, InvestigatedServer } from "../../api/investigation";
import { createCause } from "./causes";

type Route =
  | { readonly kind: "found"; readonly source: string; readonly destination: string }
  | { readonly kind: "missing" | "unknown" };

export interface RouteCheck {
  readonly missing?: Cause;
  /** True if the address is proved to be one of the peer's host. */
  readonly isPeerAddress?: boolean;
}

const script = loadScript(new URL("./look-up-route.sh", import.meta.url));

/** The answer needs a route too, so `to` is asked for its way back. */
export async function checkRoutes(
  inquiry: Inquiry<unknown>,
  from: InvestigatedServer,
  host: string,
  to: InvestigatedServer | undefined,
): Promise<RouteCheck> {
  const out = await readRoute(inquiry, from, host);
  if (out.kind === "missing") return { missing: describeMissingRoute(from, to?.node ?? host) };
  if (out.kind !== "found" || to?.isReachable !== true) return {};
  const back = await readRoute(inquiry, to, out.source);
  if (back.kind === "missing") return { missing: describeMissingRoute(to, from.node) };
  return { isPeerAddress: back.kind === "found" && back.source === out.destination };
}

async function readRoute({ read }: Inquiry<unknown>, { node }: InvestigatedServer, host: string): Promise<Route> {
  const command = { argv: ["/bin/sh", "-c", script, "sh", host] } as const;
  const reading = await read(node, { ask: { kind: "run", command }, parse: parseRoute });
  return reading.kind === "value" ? reading.value : { kind: "unknown" };
}

/**
 * The four errors are those of no route at all, and of the types `unreachable`, `blackhole` and `prohibit`:
 * ```
 * 10.0.0.2 dev eth0 src 10.0.0.1 uid 0
 * RTNETLINK answers: No route to host
 * ```
 */
function parseRoute(text: string): Route {
  const [, destination = "", source] = /^(\S+) .*\bsrc ([\da-f.:]+)/m.exec(text) ?? [];
  if (source !== undefined) return { kind: "found", source, destination };
  const isMissing =
    /RTNETLINK answers: (?:Network is unreachable|No route to host|Invalid argument|Permission denied)/.test(text);
  return { kind: isMissing ? "missing" : "unknown" };
}

function describeMissingRoute({ member, node }: InvestigatedServer, host: string): Cause {
  return createCause("investigate/route-missing", { member, node, host }, { origin: member, recoveries: [] });
}
