// Finds the setting behind a NumberFormatException, which names only the value.
import { explainExit } from "../../../../contract/logic/exit-cause";
import type { Probe } from "../../../remote/probe/probe";
import type { Check, CheckResult, Inquiry, InvestigatedServer } from "../../api/investigation";
import { checkEach, createCause, quoteLine, type ServerSelector } from "../investigate/causes";
import { listHostPaths } from "../investigate/path-state";

interface SettingPlace {
  readonly path: string;
  readonly line: string;
}

const rejectedValuePattern = /NumberFormatException: For input string: "([^"]{1,100})"/;

export function checkRejectedNumber<S>(select: ServerSelector<S>): Check<S> {
  return (inquiry) => checkEach(select(inquiry), (server) => checkServer(inquiry, server));
}

async function checkServer({ read, readLog }: Inquiry<unknown>, server: InvestigatedServer): Promise<CheckResult> {
  const error = explainExit(await readLog(server)).lines.findLast(({ text }) => rejectedValuePattern.test(text));
  const value = rejectedValuePattern.exec(error?.text ?? "")?.[1];
  const paths = listHostPaths(server, server.files.configuration);
  if (error === undefined || value === undefined || paths.length === 0) return {};

  const { member, node } = server;
  const places = await read(node, createValueProbe(value, paths));
  if (places.kind !== "value") return { unread: [places.reason] };
  const [place, other] = places.value;
  if (place === undefined || other !== undefined) return {};
  const rest = { quotes: [quoteLine(error)] };
  return { causes: [createCause("investigate/not-a-number", { member, node, ...place }, rest)] };
}

/** Finds the value in XML, properties and YAML. Only the place leaves the host, as in `/etc/hadoop/conf/hdfs-site.xml:12`. */
export function createValueProbe(value: string, paths: readonly string[]): Probe<readonly SettingPlace[]> {
  const literal = value.replace(/[.[\\*^$+?(){}|]/g, "\\$&");
  const pattern = `<value> *${literal} *</value>|^[^#]*[=:] *${literal} *$`;
  const script = 'grep -snE -e "$0" -- "$@" /dev/null | cut -d: -f1,2';
  return {
    ask: { kind: "run", command: { argv: ["/bin/sh", "-c", script, pattern, ...paths] } },
    parse: (text) => [...text.matchAll(/^(\/.*):(\d+)$/gm)].map(([, path = "", line = ""]) => ({ path, line })),
  };
}
