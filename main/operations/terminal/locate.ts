// Finds where a terminal goes, in the core that polls the cluster.
import { setTimeout as pause } from "node:timers/promises";
import { createMessage, type Message } from "../../../contract/i18n/message";
import { chooseByRole, getRoleCode, hasLeaderRole } from "../../../contract/logic/choose-server";
import { formatNameList } from "../../../contract/logic/verdicts";
import type { Assessment } from "../../../contract/model/assessment";
import type { Cluster, Member } from "../../../contract/model/inventory";
import type { ClientLaunch, ServerChoice, TerminalRequest } from "../../../contract/model/terminal";
import { getOperatorName } from "../../base/ipc/caller";
import type { IpcRequestHandlers } from "../../base/ipc/dispatch";
import { RequestError } from "../../base/ipc/request-error";
import type { ClientProgram } from "../../engines/api/client-program";
import type { ConnectionsAndCredentials } from "../../fleet/credentials/connections";
import { buildMemberConfig } from "../../fleet/inventory/gather";
import { getSavedLogins } from "../../fleet/inventory/logins";
import type { SharedHandlerFunctions } from "../../fleet/inventory/request-helpers";
import type { Services } from "../../services";
import { findWorkingPassword } from "./own-login";

type LocateDeps = Services & Pick<ConnectionsAndCredentials, "resolve" | "passwords">;

/** A terminal is needed most while other hosts hang, so a named server does not wait for them. */
const maxRoleWaitMs = 3_000;

export function createLocateHandlers(
  deps: LocateDeps,
  { getCluster }: SharedHandlerFunctions,
): Pick<IpcRequestHandlers, "terminal:locate" | "terminal:record"> {
  /** Returns null if no new poll has ended in time. */
  async function readRoles({ clusterId, server }: TerminalRequest): Promise<Assessment | null> {
    const reading = deps.monitor.refresh(clusterId).then(() => deps.monitor.latest(clusterId));
    const isNamed = server.kind === "member" || server.kind === "host";
    const hasPolled = deps.monitor.latest(clusterId) !== null;
    return isNamed && hasPolled ? Promise.race([reading, pause(maxRoleWaitMs, null, { ref: false })]) : reading;
  }

  async function describeLaunch(clusterId: string, node: string, program: ClientProgram): Promise<ClientLaunch> {
    const { programs, args, environment = {}, enter = [], runAs = null, password = null } = program;
    const isAsked = password !== null && (await findWorkingPassword(deps, clusterId, node, password.login)) !== null;
    return { programs, args, environment, enter, runAs, password: isAsked ? password : null };
  }

  return {
    "terminal:locate": async (request) => {
      const { clusterId, server, wantsClient } = request;
      const cluster = getCluster(clusterId);
      const readOnly = deps.runner.explainReadOnly(clusterId);
      if (readOnly !== null) refuse(createMessage("terminal/read-only", { name: cluster.name }));
      const findClient = (member: Member): ClientProgram | null =>
        deps
          .getEngineForCluster(cluster)
          .open((engine) => engine.clients?.describeProgram?.(buildMemberConfig(engine, member)) ?? null);
      deps.fleet.syncLogins();
      const assessment = await readRoles(request);
      const chosen = chooseMember(cluster, assessment, server, wantsClient ? findClient : null);
      if ("code" in chosen) return refuse(chosen);
      const { member, node } = chosen;
      const program = wantsClient
        ? (findClient(chosen) ?? refuse(createMessage("terminal/no-client", { member })))
        : null;
      const { hostName, port, jumps } = await deps.resolve(
        getSavedLogins(deps.inventory.read()).get(node) ?? { host: node },
      );
      return {
        heading: {
          clusterName: cluster.name,
          environment: cluster.environment ?? null,
          member,
          node,
          role: getRoleCode(assessment?.members.find((one) => one.member === member)),
          client: program?.name ?? null,
          isRecovering: deps.runner.isRecoveryActive(clusterId),
        },
        address: { host: hostName, port, jumps: jumps.map((one) => formatHop(one.hostName, one.port)) },
        launch: program && (await describeLaunch(clusterId, node, program)),
      };
    },
    "terminal:record": async ({ clusterId, member, client }) => {
      const cluster = getCluster(clusterId);
      if (!cluster.members.some((one) => one.member === member)) refuse(describeUnknownMember(cluster, member));
      const facts = { operator: getOperatorName(deps.operator), member };
      const message =
        client === null
          ? createMessage("terminal/opened-shell", facts)
          : createMessage("terminal/opened-client", { ...facts, client });
      deps.past.noteChange(clusterId, { kind: "terminal", member, message });
      await deps.past.flush();
    },
  };
}

function formatHop(host: string, port: number): string {
  return `${host.includes(":") ? `[${host}]` : host}:${port}`;
}

/** `findClient` is null if a shell is wanted. */
export function chooseMember(
  cluster: Pick<Cluster, "name" | "members">,
  assessment: Pick<Assessment, "members" | "traits"> | null,
  choice: ServerChoice,
  findClient: ((member: Member) => Pick<ClientProgram, "port"> | null) | null,
): Member | Message {
  const { members } = cluster;
  if (choice.kind === "member") {
    const named = members.find(({ member }) => member === choice.member);
    return named ?? chooseOnHost(cluster, { kind: "host", node: choice.member }, findClient);
  }
  if (choice.kind === "host") return chooseOnHost(cluster, choice, findClient);
  const withClient = new Set(members.filter((one) => findClient?.(one) != null).map(({ member }) => member));
  const servers = (assessment?.members ?? []).filter(({ member }) => withClient.size === 0 || withClient.has(member));
  const byDefault = hasLeaderRole(assessment?.traits) ? "leader" : "any";
  const chosen = chooseByRole(servers, choice.kind === "default" ? byDefault : choice.kind);
  if ("code" in chosen) return chosen;
  return members.find(({ member }) => member === chosen.member) ?? describeUnknownMember(cluster, chosen.member);
}

/** A shell is the same for all servers of a host, but a client must reach the right one. */
function chooseOnHost(
  cluster: Pick<Cluster, "name" | "members">,
  { node, member, port }: Extract<ServerChoice, { kind: "host" }>,
  findClient: Parameters<typeof chooseMember>[3],
): Member | Message {
  const onHost = cluster.members.filter((one) => one.node === node);
  const [first] = onHost;
  if (first === undefined) return describeUnknownMember(cluster, node);
  const meant = onHost.find((one) => (port === undefined ? one.member === member : findClient?.(one)?.port === port));
  if (meant !== undefined || findClient === null) return meant ?? first;
  const candidates = onHost.filter((one) => findClient(one) !== null);
  if (candidates.length <= 1) return candidates[0] ?? first;
  return createMessage("terminal/several-on-host", {
    node,
    members: formatNameList(candidates.map((one) => one.member)),
  });
}

function describeUnknownMember({ name, members }: Pick<Cluster, "name" | "members">, member: string): Message {
  const names = formatNameList(members.map((one) => one.member));
  return createMessage("terminal/server-unknown", { name, member, members: names });
}

function refuse(reason: Message): never {
  throw new RequestError("refused", reason);
}
