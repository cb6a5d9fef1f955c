import { resolve } from "node:path";
import { parseArgs } from "node:util";
import type { Question } from "../../contract/inventory";
import { say } from "../../contract/say";
import { languageSchema, sentence, type Sentence } from "../../contract/sentence";
import { visible } from "../../contract/visible";
import { spokenBy } from "../core/answer";
import { catalogues } from "../core/catalogue";
import { createCore } from "../core/core";
import type { Core, CoreParts } from "../core/port";
import { noKeyStorage } from "../store/secrets";
import { certificates, settings, type ClusterCommand } from "./cluster-commands";
import { commands } from "./commands";
import { ask, clusterNamed, notUnderstood, Stop, type CommandParts, type Context } from "./context";
import { discoverAgain } from "./discover-command";
import { doctor } from "./doctor-command";
import { add, importHosts, logins } from "./host-commands";
import { check, list, mayStop, report } from "./look-commands";
import { answerQuestion } from "./questions";
import { verifyAudit } from "./verify-audit";
import { automatic, maintenance, watch } from "./watch-commands";

const options = {
  name: { type: "string" },
  transport: { type: "string" },
  user: { type: "string" },
  port: { type: "string" },
  "accept-host-key": { type: "string", multiple: true },
  format: { type: "string", default: "html" },
  schema: { type: "string", default: "2" },
  out: { type: "string" },
  since: { type: "string", default: "1d" },
  anonymous: { type: "boolean", default: false },
  language: { type: "string", default: "en" },
  data: { type: "string" },
  "ssh-config": { type: "string" },
  head: { type: "string" },
  as: { type: "string" },
  accept: { type: "boolean", default: false },
  "damage-seen": { type: "boolean", default: false },
  "as-found": { type: "string", multiple: true },
  "accept-certificate": { type: "string", multiple: true },
  reason: { type: "string", default: "" },
  for: { type: "string", default: "1h" },
  end: { type: "boolean", default: false },
  "service-user": { type: "string", default: "" },
  "client-cert": { type: "string", default: "" },
  "client-key": { type: "string", default: "" },
  "host-for": { type: "string", multiple: true },
  add: { type: "string", multiple: true },
  remove: { type: "string", multiple: true },
  "dry-run": { type: "boolean", default: false },
  help: { type: "boolean", short: "h", default: false },
  version: { type: "boolean", default: false },
} as const;

/** Carries out one command line and gives the code it should end with. */
export async function runCommand(argv: readonly string[], given: CommandParts): Promise<number> {
  // What is said quotes hosts and clusters: a line stays one line, whatever they call themselves.
  const parts: CommandParts = {
    ...given,
    out: (line) => given.out(inOneLine(line)),
    err: (line) => given.err(inOneLine(line)),
  };
  const asked = givenLanguage(argv);
  const language = languageSchema.catch("en").parse(asked);
  const tell = (one: Sentence): string => say(catalogues[language], language, one);
  if (language !== asked) {
    parts.out(`EVENKEEL UNKNOWN - ${tell(sentence("cli/language-unknown", { language: asked }))}`);
    return 3;
  }
  const parsed = parse(argv, parts);
  if (parsed === null) return notUnderstood(parts, tell);
  const [command, subject, host] = parsed.positionals;
  if (parsed.values.help || command === "help") {
    given.out(tell(sentence("cli/usage")));
    return 0;
  }
  if (parsed.values.version) {
    parts.out(parts.version);
    return 0;
  }
  if (command === "verify-audit") return verifyAudit(subject ?? "", parsed.values.head ?? null, parts, tell);
  if (command === undefined || !commands.includes(command)) return notUnderstood(parts, tell);
  const savePath = { current: null as string | null };
  const directory = parsed.values.data ?? parts.standardDirectory;
  const core = started(parts, tell, directory, {
    userDataDirectory: directory,
    version: parts.version,
    electron: "none",
    shell: {
      keyStorage: noKeyStorage,
      chooseSavePath: () => Promise.resolve(savePath.current),
      chooseOpenPath: () => Promise.resolve(subject === undefined ? null : resolve(subject)),
      printPdf: parts.printPdf ?? null,
    },
    sshConfigPath: parsed.values["ssh-config"] ?? process.env.EVENKEEL_SSH_CONFIG ?? null,
    interactive: true,
    // The only command that changes a cluster, and that as far as a person allowed it beforehand.
    watch: command === "watch",
    mayRecover: command === "watch",
  });
  if (core === null) return 3;
  const accepted = parsed.values["accept-host-key"] ?? [];
  core.onEvent((name, payload) => {
    if (name === "question:raised") void answerQuestion(core, payload as Question, accepted, parts, tell);
  });
  const context: Context = { core, parts, tell, language, directory };
  try {
    const damages = await ask(context, "damage:read", undefined);
    for (const damage of damages) parts.err(tell(damage.sentence));
    const { values } = parsed;
    const service = { user: values["service-user"], certFile: values["client-cert"], keyFile: values["client-key"] };
    switch (command) {
      case "add":
        return await add(context, subject, values.name, values.transport ?? "auto", service, values);
      case "discover":
        return await discoverAgain(context, subject, {
          add: values.add ?? [],
          remove: values.remove ?? [],
          hostFor: values["host-for"] ?? [],
          user: values.user,
          service,
          isDryRun: values["dry-run"],
        });
      case "settings":
      case "automatic":
      case "certificates":
      case "rename":
      case "remove":
        return await correct(context, command, parsed.positionals.slice(1), parsed.values);
      case "login":
        return await logins(context, subject, host ?? null, parsed.values);
      case "doctor":
        return await doctor(context, subject);
      case "check":
        return await check(context, subject);
      case "watch":
        return await watch(context, parts.untilEnded?.() ?? Promise.resolve());
      case "may-stop":
        return await mayStop(context, subject);
      case "maintenance":
        return await maintenance(context, subject, parsed.values);
      case "report":
        savePath.current = resolve(parsed.values.out ?? `${subject ?? "evenkeel"}.${parsed.values.format}`);
        return await report(context, subject, parsed.values, savePath.current);
      case "import":
        return await importHosts(context, subject, parsed.values.as ?? null, parsed.values.accept);
      default:
        return await list(context, parsed.values["damage-seen"] ? damages : []);
    }
  } catch (error) {
    if (error instanceof Stop) return 3;
    throw error;
  } finally {
    await core.close();
  }
}

/** Null when it cannot start, which is then told where a monitoring plugin's first line stands. */
function started(parts: CommandParts, tell: Context["tell"], directory: string, core: CoreParts): Core | null {
  try {
    return createCore(core);
  } catch (error) {
    const reason = spokenBy(error) ?? sentence("cli/not-started", { directory, problem: (error as Error).message });
    parts.out(`EVENKEEL UNKNOWN - ${tell(reason)}`);
    return null;
  }
}

/** Taken before anything else is understood, since what is not understood is to be said in it. */
function givenLanguage(argv: readonly string[]): string {
  return String(parseArgs({ args: [...argv], options, allowPositionals: true, strict: false }).values.language);
}

function parse(
  argv: readonly string[],
  parts: CommandParts,
): ReturnType<typeof parseArgs<{ options: typeof options; allowPositionals: true }>> | null {
  try {
    return parseArgs({ args: [...argv], options, allowPositionals: true });
  } catch (error) {
    parts.err((error as Error).message);
    return null;
  }
}

function inOneLine(text: string): string {
  return visible(text).replaceAll("\n", "\\u{a}");
}

/** What is corrected of a kept cluster; none of it reaches its servers. */
async function correct(
  context: Context,
  command: "settings" | "automatic" | "certificates" | "rename" | "remove",
  [name, ...words]: readonly string[],
  given: {
    readonly "as-found"?: readonly string[];
    readonly "accept-certificate"?: readonly string[];
    readonly reason: string;
  },
): Promise<number> {
  const { parts, tell } = context;
  const [next] = words;
  const fingerprints = given["accept-certificate"] ?? [];
  const lacks =
    (command === "rename" && next === undefined) ||
    (command === "certificates" && fingerprints.length > 0 && given.reason === "");
  if (name === undefined || lacks) return notUnderstood(parts, tell);
  const clusterId = await clusterNamed(context, name);
  const desk: ClusterCommand = {
    clusterId,
    ask: (request, argument) => ask(context, request, argument),
    out: parts.out,
    tell,
  };
  switch (command) {
    case "settings":
      return settings(desk, words, given["as-found"] ?? []);
    case "automatic":
      return automatic(context, clusterId, words);
    case "certificates":
      return certificates(desk, name, fingerprints, given.reason);
    case "rename":
      await ask(context, "cluster:rename", { clusterId, name: next ?? "" });
      parts.out(tell(sentence("cli/renamed", { before: name, name: next ?? "" })));
      return 0;
    case "remove":
      await ask(context, "cluster:forget", { clusterId });
      parts.out(tell(sentence("cli/removed", { name })));
      return 0;
  }
}
