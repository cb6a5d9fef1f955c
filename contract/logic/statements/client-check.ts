// Says what the client check has tried, for the window and the command line.
import { createMessage, type Message } from "../../i18n/message";
import type { CanaryStatus, ClientCheckStatus, QueryStatus } from "../../model/client-check";

/** Returns one line for each depth that is switched on. A line's later messages say why it failed. */
export function describeClientCheck({ connect, canary, query }: ClientCheckStatus): readonly (readonly Message[])[] {
  return [describeConnections(connect), canary ? describeCanary(canary) : [], query ? describeQuery(query) : []].filter(
    (line) => line.length > 0,
  );
}

function describeConnections(connect: ClientCheckStatus["connect"]): readonly Message[] {
  return (["closed", "open", "untried"] as const)
    .filter((kind) => connect[kind].length > 0)
    .map((kind) => createMessage(`access/connect.${kind}`, { members: listBriefly(connect[kind]) }));
}

function listBriefly(members: readonly string[]): string {
  return members.length <= 6 ? members.join(", ") : `${members.slice(0, 5).join(", ")} (+${members.length - 5})`;
}

export function describeCanary({ state, reason, latencyMs, address, lags }: CanaryStatus): readonly Message[] {
  if (state !== "writing") return [createMessage(`access/canary.state.${state}`), ...(reason ? [reason] : [])];
  const code = address === null ? "access/canary.state.writing" : "access/canary.state.writing-through";
  const [slowest] = lags.filter(({ lagMs }) => lagMs !== 0);
  const written = createMessage(code, { tookMs: latencyMs ?? 0, address: address ?? "" });
  if (slowest === undefined)
    return lags.length === 0 ? [written] : [written, createMessage("access/canary.replicated")];
  const { member, lagMs } = slowest;
  const lag = createMessage(lagMs === null ? "access/canary.lag-unknown" : "access/canary.lag", {
    member,
    lagMs: lagMs ?? 0,
  });
  return [written, lag, ...(slowest.reason ? [slowest.reason] : [])];
}

function describeQuery({ state, reason, user, tookMs }: QueryStatus): readonly Message[] {
  return [
    createMessage(`access/query.state.${state}`, { account: user, tookMs: tookMs ?? 0 }),
    ...(reason ? [reason] : []),
  ];
}
