import { expect, it } from "vitest";
import { formatMessage, listUnfilledPlaceholders } from "../../../../contract/i18n/format-message";
import { catalogues } from "../../../../main/catalogue";
import { engines } from "../../../../tools/setup/all-engines";
import { correctOverride } from "../../../../main/engines/postgresql/server/verify/corrections";
import { correctDirective } from "../../../../main/engines/redis/server/verify/directives";
import { correctInFile, formatPropertyLine, formatYamlLine } from "../../../../main/engines/shared/verify/instructions";
import { addCorrection, correctByPlan } from "../../../../main/monitor/verify/correction";
import { listDrift } from "../../../../main/monitor/verify/drift";

const getRules = (engine: string) => engines.find(({ id }) => id === engine).open((one) => one.verify.settings);

/** Server `a` leads. A value of `RUNNING>NEXT` also gives the file's, and an empty one is absent. Returns the advice and the steps of each entry. */
async function advise(engine: string, setting: string, values: readonly string[], hasLeader = true) {
  const servers = values.map((text, at) => {
    const [value, next] = text.split(">");
    return {
      member: "abcd"[at],
      group: "",
      isLeader: hasLeader && at === 0,
      isFromFile: false,
      values: new Map(value === "" ? [] : [[setting, value]]),
      atRestart: new Map(next === undefined ? [] : [[setting, next]]),
    };
  });
  const rules = getRules(engine);
  const correct = (member, change) => Promise.resolve(correctInFile(member, "/etc/conf", change, formatPropertyLine));
  const entries = await Promise.all(listDrift(servers, rules, []).map((one) => addCorrection(one, rules, correct)));
  return entries.map(({ correction: { advice, steps } }) => {
    for (const message of [...advice, ...steps.map(({ place }) => place)]) {
      expect(listUnfilledPlaceholders(catalogues.en, message)).toEqual([]);
      expect(formatMessage(catalogues["zh-CN"], "zh-CN", message)).not.toContain("verify/");
    }
    return [advice[0].code.split(".")[1], ...steps.map(({ nodes, text }) => `${nodes} ${text}`)].join(" ");
  });
}

it.each([
  ["postgresql", "work_mem", ["4MB", "4MB", "8MB"], ["majority c work_mem=4MB"]],
  ["postgresql", "work_mem", ["8MB", "4MB", "4MB"], ["leader b,c work_mem=8MB"]],
  ["postgresql", "work_mem", ["4MB", "4MB>8MB"], ["running b work_mem=4MB"]],
  ["postgresql", "fsync", ["off", "off", "on"], ["safer a,b fsync=on"]],
  ["postgresql", "fsync", ["on", "off>off"], ["leader b fsync=on"]],
  ["postgresql", "fsync", ["off>on", "off"], ["safer"]],
  ["postgresql", "synchronous_commit", ["off", "on", "local"], ["unsafe"]],
  ["postgresql", "ssl", ["off", "off", "on"], ["security"]],
  ["postgresql", "ssl", ["on", "on", "off"], ["majority c ssl=on"]],
  ["postgresql", "recovery_min_apply_delay", ["0", "0", "1h"], ["uncopied"]],
  ["postgresql", "log_line_prefix", ["a\nb", "a\nb", "c"], ["unprintable"]],
  ["postgresql", "a; DROP", ["1", "1", "2"], ["unprintable"]],
  ["mysql", "max_connections", ["100", "100", "50>100"], ["majority", "see-running"]],
  ["mysql", "read_only", ["OFF>ON", "ON"], ["per-role"]],
  ["mysql", "read_only", ["OFF", "ON>OFF"], ["running b read_only=ON"]],
  ["mysql", "innodb_flush_log_at_trx_commit", ["2", "2", "1"], ["safer a,b innodb_flush_log_at_trx_commit=1"]],
  ["redis-cluster", "appendonly", ["no", "yes"], ["safer a appendonly=yes"]],
  ["etcd", "unsafe-no-fsync", ["true", "true", "false"], ["safer a,b unsafe-no-fsync=false"]],
  ["zookeeper", "forceSync", ["no", "no", "yes"], ["safer a,b forceSync=yes"]],
  ["kafka", "min.insync.replicas", ["1", "1", "2"], ["safer a,b min.insync.replicas=2"]],
  ["flink", "execution.checkpointing.interval", ["", "", "1min"], ["safer a,b execution.checkpointing.interval=1min"]],
  ["cassandra", "num_tokens", ["16", "16", "256"], ["uncopied"]],
  ["hdfs", "dfs.replication", ["1", "1", "3"], ["safer a,b dfs.replication=3"]],
])("%s: %s of %j is corrected as %j", async (engine, setting, values, expected) => {
  expect(await advise(engine, setting, values)).toEqual(expected);
});

it("proposes nothing without a majority or a leader", async () => {
  expect(await advise("kafka", "num.io.threads", ["8", "16"], false)).toEqual(["no-majority"]);
});

const describeFix = (fix) =>
  fix.code ?? [...fix.steps.map(({ text }) => text), ...(fix.needsRestart ? ["restart"] : [])];
const createChange = (setting, value, rest = {}) => ({ setting, value, isFileOnly: false, isInFile: false, ...rest });
const reload = "SELECT pg_reload_conf();";

it("leaves a PostgreSQL parameter to a plan, unless another source outranks what the plan writes", () => {
  const correct = (isManaged, origin) =>
    correctOverride({ member: "b", isManaged }, createChange("work_mem", "4MB"), origin);
  expect(correct(false, { isAltered: true })).toBeNull();
  expect(correct(true, { source: "command line" })).toBeNull();
  expect(describeFix(correct(false, { source: "command line" }))).toBe("verify/correction.command-line");
  expect(describeFix(correct(true, { isAltered: true }))).toEqual([`ALTER SYSTEM RESET work_mem;\n${reload}`]);
});

it("gives the command of the plan, with its value as one word", () => {
  expect(describeFix(correctByPlan("orders", "b", createChange("log_line_prefix", "$(id) %m"), false))).toEqual([
    "evenkeel set orders 'log_line_prefix=$(id) %m' --on b",
  ]);
});

it("has Redis's file edited by hand only for a directive that CONFIG SET refuses", () => {
  const server = { memberState: {}, memberConfig: { settings: { configFile: "/etc/redis.conf", control: "" } } };
  expect(correctDirective(server, createChange("save", "900 1"))).toBeNull();
  expect(describeFix(correctDirective(server, createChange("databases", "16")))).toEqual(["databases 16", "restart"]);
});

it("keeps a value as text in a file", () => {
  expect(formatYamlLine("a", "b: #c")).toBe('a: "b: #c"');
  expect(formatPropertyLine("a", String.raw`b\n`)).toBe(String.raw`a=b\\n`);
});
