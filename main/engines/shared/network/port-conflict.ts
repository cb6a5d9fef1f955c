// Says what keeps a server that has exited from opening its port.
import { explainExit } from "../../../../contract/logic/exit-cause";
import { splitIntoRuns } from "../../../../contract/logic/log-entries";
import type { Cause } from "../../../../contract/model/diagnosis";
import type { LogLine } from "../../../../contract/model/logs";
import { ParseError, type Probe, type Reading } from "../../../remote/probe/probe";
import { loadScript } from "../../../remote/ssh/script";
import type { Check, CheckResult, Inquiry, InvestigatedServer } from "../../api/investigation";
import { findContainer } from "../control/container";
import { parseServiceControl } from "../control/service-control";
import { checkEach, createCause, hasCause, quoteLine, selectSubject, type ServerSelector } from "../investigate/causes";
import { formatKernelPort } from "../investigate/check-link";
import type { ServerEngineId } from "../messages";

interface PortHolder {
  readonly account: string;
  /** Null if the login may not see the process. */
  readonly process: { readonly pid: number; readonly program: string } | null;
}

interface FailedBind {
  readonly port: number;
  /** True if the address belongs to no interface of the host, so that the port is not at fault. */
  readonly isAddressForeign: boolean;
  readonly line: LogLine;
}

const script = loadScript(new URL("./port-holder.sh", import.meta.url));

/** Run it before `checkExit`, which still gives the general cause if this proves none. */
export function checkPortConflict<S>(engine: ServerEngineId, select: ServerSelector<S> = selectSubject): Check<S> {
  return (inquiry) => checkEach(select(inquiry), (server) => checkServer(engine, inquiry, server));
}

/**
 * Another program on its port keeps a server that has exited from counting as stopped, so its finding is only that it cannot be
 * read. Any other unreadable server may hold the port itself.
 */
export async function checkDisplacedServer(
  inquiry: Inquiry<unknown>,
  server: InvestigatedServer,
): Promise<CheckResult> {
  const [prefix, reason] = inquiry.finding.reason?.code.split("/") ?? [];
  if (reason !== "port-without-process") return {};
  const engine = prefix as ServerEngineId;
  const found = await checkServer(engine, inquiry, server);
  if (hasCause(found)) return found;
  const facts = { member: server.member, node: server.node };
  return { ...found, causes: [createCause(`${engine}/cause.port-probably-taken`, facts, { certainty: "likely" })] };
}

async function checkServer(
  engine: ServerEngineId,
  inquiry: Inquiry<unknown>,
  server: InvestigatedServer,
): Promise<CheckResult> {
  // A container may have ports and addresses of its own.
  if (findContainer(parseServiceControl(server.control)) !== null) return {};
  const log = await inquiry.readLog(server);
  const errors = explainExit(log).lines.filter(({ explanation }) => explanation?.code === `${engine}/log.port-in-use`);
  const bind = errors.length === 0 ? null : findFailedBind(log.lines, errors);
  if (bind === null) return {};

  const facts = { member: server.member, node: server.node, port: String(bind.port) };
  const rest: Partial<Cause> = { quotes: [quoteLine(bind.line)] };
  if (bind.isAddressForeign) return { causes: [createCause(`${engine}/cause.address-foreign`, facts, rest)] };
  const holder = await readPortHolder(inquiry, server.node, bind.port);
  if (holder.kind !== "value") return { unread: [holder.reason] };
  if (holder.value === null) return { causes: [createCause(`${engine}/cause.port-was-taken`, facts, rest)] };

  const { account, process } = holder.value;
  const code =
    process === null ? (`${engine}/cause.port-taken-by-account` as const) : (`${engine}/cause.port-taken` as const);
  const repair = { code: `${engine}/cause.port-taken.remedy`, facts };
  return { causes: [createCause(code, { ...facts, account, ...process }, { ...rest, repair, recoveries: [] })] };
}

/**
 * The port is in the error, or in a line beside it:
 * ```
 * KafkaException: Socket server failed to bind to m3:9092: Address already in use.
 * java.net.BindException: Problem binding to [0.0.0.0:9866] java.net.BindException: Address already in use
 * java.net.BindException: Port in use: 0.0.0.0:9870
 * # Warning: Could not create server TCP listening socket 0.0.0.0:6379: bind: Address already in use
 * ConfigurationException: /10.0.0.31:7000 is in use by another process.
 * java.net.BindException: Could not start rest endpoint on any port in port range 8081
 * INFO [main:NIOServerCnxnFactory@660] - binding to port 0.0.0.0/0.0.0.0:2181
 * HINT:  Is another postmaster already running on port 5432? If not, wait a few seconds and retry.
 * [ERROR] Do you already have another mysqld server running on port: 3306 ?
 * C | etcdmain: listen tcp 10.0.0.1:2380: bind: address already in use
 * ERROR: Couldn't start a service on '0.0.0.0:8008', please check your `restapi.listen` configuration
 * ```
 */
const portPatterns = [
  /(?:bind(?:ing)? to(?: port)?|Port in use:|listening socket|listen tcp|start a service on) \S{0,300}:(\d{1,5})\b/,
  /:(\d{1,5}) is in use by another process/,
  /(?:in port range|Failed to bind port|Port already in use:|already running on port|server running on port:) (\d{1,5})(?![\d,-])/,
];

function findFailedBind(log: readonly LogLine[], errors: readonly LogLine[]): FailedBind | null {
  const run = splitIntoRuns(log).find((lines) => errors.some((error) => lines.includes(error))) ?? [];
  const findPort = ({ text }: LogLine): string | undefined =>
    portPatterns.map((pattern) => pattern.exec(text)?.[1]).find((port) => port !== undefined);
  const line = run.findLast((one) => findPort(one) !== undefined);
  if (line === undefined) return null;
  const following = run.slice(run.indexOf(line));
  // A port below 1024 is refused to an ordinary account with the same exception.
  if (following.some(({ text }) => /(?:Exception|bind): Permission denied/.test(text))) return null;
  const isAddressForeign = [...errors, ...following].some(({ text }) => /cannot assign requested address/i.test(text));
  return { port: Number(findPort(line)), isAddressForeign, line };
}

/** Only root sees every process. Any login sees who owns the socket. */
async function readPortHolder(
  { read }: Inquiry<unknown>,
  node: string,
  port: number,
): Promise<Reading<PortHolder | null>> {
  const argv = ["/bin/sh", "-c", script, "sh", formatKernelPort(port)] as const;
  const createProbe = (rest: { readonly runAs?: string }): Probe<PortHolder | null> => ({
    ask: { kind: "run", command: { argv, ...rest } },
    parse: parsePortHolder,
  });
  const asRoot = await read(node, createProbe({ runAs: "root" }));
  return asRoot.kind === "value" ? asRoot : read(node, createProbe({}));
}

/**
 * Returns null if nothing listens.
 * ```
 * account www-data
 * process 812 nginx
 * read
 * ```
 */
function parsePortHolder(text: string): PortHolder | null {
  if (!/^read$/m.test(text)) throw new ParseError("the listening sockets", text);
  const account = /^account (.+)$/m.exec(text)?.[1];
  if (account === undefined) return null;
  const [, pid, program] = /^process (\d+) (.+)$/m.exec(text) ?? [];
  return { account, process: program === undefined ? null : { pid: Number(pid), program } };
}
