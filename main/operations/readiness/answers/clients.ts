import { createMessage, type Message } from "../../../../contract/i18n/message";
import { hasChangedLeader, hasVerifiedClients } from "../../../../contract/logic/statements/client-redirect";
import type { Cluster } from "../../../../contract/model/inventory";
import type { ClientPath } from "../../../engines/api/parts/clients";
import type { ReadinessFacts } from "../facts";
import {
  createFix,
  createRehearsalFix,
  markNotApplicable,
  formatCommand,
  leaveUnanswered,
  type FoundRisk,
  type Verdict,
} from "./parts";

/** Would clients follow a change of leader? */
export function answerClients(facts: ReadinessFacts): Verdict {
  const { cluster, plans } = facts;
  if (cluster.members.length === 1) return markNotApplicable(createMessage("readiness/one-server"));
  const unread = createMessage("readiness/risk.clients-unchecked");
  if (plans.problem !== undefined) return leaveUnanswered(cluster, unread, [plans.problem]);
  const path = plans.value.clients;
  switch (path.kind) {
    case "by-protocol":
      return markNotApplicable(createMessage("readiness/clients.by-protocol"));
    case "no-address":
      return askForAddress(cluster, path.routers);
    case "untested":
      return leaveUnanswered(cluster, unread, [path.problem]);
    case "misdirected":
      return describeMisdirection(cluster, path.address, path.problem);
    case "fixed":
      return describeFixedAddress(cluster, path);
    case "may-move":
      return judgeMovableAddress(facts, path);
  }
}

function describeRouters(routers: string): readonly Message[] {
  return routers === "" ? [] : [createMessage("readiness/clients.routers", { routers })];
}

function createSettingFix(cluster: Cluster, title: Message, setting: string): FoundRisk["fix"] {
  const command = `${formatCommand("settings", cluster.name)} ${setting}`;
  return createFix(cluster, title, { command, opens: { kind: "tab", tab: "servers" } });
}

function askForAddress(cluster: Cluster, routers: string): Verdict {
  const risk: FoundRisk = {
    identity: "no-address",
    level: "watch",
    problem: createMessage("readiness/risk.no-address"),
    reasons: [...describeRouters(routers), createMessage("readiness/clients.several-hosts")],
    fix: createSettingFix(
      cluster,
      createMessage("readiness/fix.address", { name: cluster.name }),
      "clientHost=ADDRESS",
    ),
  };
  return { answer: "unknown", summary: createMessage("readiness/short.no-address"), risks: [risk] };
}

function describeMisdirection(cluster: Cluster, address: string, problem: Message): Verdict {
  const risk: FoundRisk = {
    identity: [problem.code, address],
    level: "critical",
    problem: createMessage("readiness/risk.misdirected"),
    reasons: [problem],
    fix: createFix(cluster, createMessage("readiness/fix.point", { address }), {
      advice: [{ code: `${problem.code}.remedy`, facts: problem.facts }],
    }),
  };
  return { answer: "no", summary: createMessage("readiness/short.misdirected"), risks: [risk] };
}

function describeFixedAddress(cluster: Cluster, { address, leader }: ClientPath & { kind: "fixed" }): Verdict {
  const title = createMessage("readiness/fix.move-address", { address });
  const risk: FoundRisk = {
    identity: ["fixed", address],
    level: "critical",
    problem: createMessage("readiness/risk.fixed-address"),
    reasons: [createMessage("readiness/clients.fixed", { address, leader })],
    fix: {
      ...createSettingFix(cluster, title, "afterPromotionCommand=COMMAND"),
      advice: [createMessage("readiness/fix.move-address.how")],
    },
  };
  return { answer: "no", summary: createMessage("readiness/short.fixed-address"), risks: [risk] };
}

/** Only a real change of leader shows that the address moves. */
function judgeMovableAddress({ cluster, runs }: ReadinessFacts, path: ClientPath & { kind: "may-move" }): Verdict {
  const { address, routers, hasCommands } = path;
  const details = [
    createMessage("readiness/clients.reaches", { address }),
    ...(hasCommands ? [createMessage("readiness/clients.commands")] : describeRouters(routers)),
  ];
  const [last] = runs.filter(hasChangedLeader).sort((one, other) => other.approvedAt - one.approvedAt);
  if (last !== undefined && hasVerifiedClients(last)) {
    const proof = createMessage("readiness/clients.followed", { at: last.approvedAt });
    const summary = createMessage("readiness/short.yes");
    return { answer: "yes", summary, details: [proof, ...details], atMs: last.approvedAt };
  }
  const risk: FoundRisk = {
    identity: ["untried", address],
    level: "watch",
    problem: createMessage("readiness/risk.address-untried", { address }),
    fix: createRehearsalFix(cluster),
  };
  return { answer: "unknown", summary: createMessage("readiness/short.untried"), details, risks: [risk] };
}
