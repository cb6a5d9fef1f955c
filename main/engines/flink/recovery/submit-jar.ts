import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import { getTextOptionValue } from "../../../../contract/logic/recovery-options";
import { formatHostAndPort } from "../../../remote/probe/parse/connection-outcomes";
import type { JsonFieldReader } from "../../../remote/probe/parse/json";
import type { HttpCall, Probe, Reading } from "../../../remote/probe/probe";
import type { Command } from "../../../remote/ssh/access";
import { uniqueIdPlaceholder, type Step, type StepResult } from "../../api/recovery";
import { isLoopback } from "../../shared/network/loopback";
import type { RestEndpoint } from "../model/types";
import { parseRestResponse } from "../reading/rest/response";
import { buildRestLogin } from "../settings";
import { isVersionAtLeast } from "./checkpoint-settings";
import {
  awaitReading,
  buildRestCall,
  createRestProbe,
  readRestResult,
  refuse,
  requireEndpoint,
  requireValue,
  type PlanContext,
} from "./lookups";
import { lookUpJobOptions } from "./successor/job-options";
import {
  jarIdPlaceholder,
  requireSubmitMember,
  requireWords,
  type Submission,
  type SubmitRequest,
} from "./submit-options";

interface UploadedJar {
  readonly id: string;
  readonly name: string;
  /** A jar is stored by the JobManager that received it, unless `web.upload.dir` is shared. */
  readonly endpoint: RestEndpoint;
}

/** Building a plan runs the program's main method, which may take a while. */
const programTimeoutMs = 120_000;

/** Plans a submission through the REST API of a session cluster. */
export function planJarSubmission(context: PlanContext, request: SubmitRequest): Submission {
  const { snapshot, options } = context;
  const { job, statePath } = request;
  const parallelism = request.parallelism ?? refuse(createMessage("flink/parallelism-unknown"));
  const given = getTextOptionValue("jar", options);
  const entryClass = getTextOptionValue("entryClass", options);
  const program = { ...(entryClass !== "" && { entryClass }), programArgsList: requireWords(context, "arguments") };
  const upload = given.startsWith("/") ? planUpload(context, given) : null;
  const { id, endpoint } = upload ?? requireUploadedJar(context, given);
  const jarPath = `/jars/${upload === null ? encodeURIComponent(id) : id}`;
  const comparisons = listComparisons(request, parallelism).map((one) => ({
    ...one,
    call: {
      ...buildRestCall(endpoint, `${jarPath}/plan`, { ...program, parallelism: one.parallelism }),
      reads: true,
    } as const,
  }));
  const [otherName = null] =
    upload === null
      ? comparisons.map(({ call, check }) => requireSameJob(context, endpoint, call, check, job.name))
      : [];
  // Earlier versions give a job from a jar the JobManager's settings, unless its program sets its own.
  const kept = isVersionAtLeast(snapshot.version, "1.17") ? lookUpJobOptions(context, job) : null;
  const run = buildRestCall(endpoint, `${jarPath}/run`, {
    ...program,
    parallelism,
    jobId: uniqueIdPlaceholder,
    savepointPath: statePath,
    allowNonRestoredState: false,
    ...(kept !== null && { flinkConfiguration: kept.options }),
  });
  return {
    preparations:
      upload === null ? [] : [upload.step, ...comparisons.map((one) => buildComparisonStep(endpoint, one, job.name))],
    node: endpoint.node,
    effect: { ...run, usesUniqueId: true, readResult: readRestResult },
    warnings: [
      ...(otherName === null
        ? []
        : [createWarning("flink/warning.other-name", [], { name: job.name, other: otherName })]),
      createWarning(
        program.programArgsList.length === 0 ? "flink/warning.no-arguments" : "flink/warning.arguments",
        [],
      ),
      ...(kept?.warnings ?? []),
      ...(job.vertices.length === 0
        ? [createWarning("flink/warning.not-compared", ["start-fails unchecked"], { name: job.name })]
        : []),
      ...(kept === null && job.checkpointConfiguration !== null
        ? [createWarning("flink/warning.cluster-settings", [])]
        : []),
    ],
  };
}

/** Reads `{"files":[{"id":"9c1f…_count.jar","name":"count.jar","uploaded":1797526639198,…}]}`, newest first. */
function createJarListProbe(endpoint: RestEndpoint): Probe<readonly UploadedJar[]> {
  return createRestProbe(endpoint, "/jars", (body) =>
    body
      .objects("files")
      .toSorted((one, other) => other.number("uploaded") - one.number("uploaded"))
      .map((file) => ({ id: file.text("id"), name: file.text("name"), endpoint })),
  );
}

/** Lists the jars of all JobManagers. Refuses the plan if the leader accepts no jars. */
export function listUploadedJars(context: PlanContext): readonly UploadedJar[] {
  const leader = requireEndpoint(context.snapshot);
  const own = requireValue(context, leader.node, createJarListProbe(leader), createMessage("flink/jars-unavailable"));
  const others = context.snapshot.jobManagers
    .filter(({ member, answer }) => member !== leader.member && answer.kind === "value")
    .map(({ member, node, memberConfig }): Reading<readonly UploadedJar[]> => {
      return awaitReading(context, node, createJarListProbe({ member, node, login: buildRestLogin(memberConfig) }));
    });
  const all = [...own, ...others.flatMap((one) => (one.kind === "value" ? one.value : []))];
  return all.filter((jar) => all.find(({ id }) => id === jar.id) === jar);
}

const maxListedJars = 10;

export function formatJarNames(names: readonly string[]): string {
  const unique = [...new Set(names)];
  return [...unique.slice(0, maxListedJars), ...(unique.length > maxListedJars ? ["…"] : [])].join(", ");
}

function requireUploadedJar(context: PlanContext, jar: string): UploadedJar {
  const all = listUploadedJars(context);
  const matches = all.filter(({ id, name }) => id === jar || name === jar);
  if (matches.length > 1)
    refuse(createMessage("flink/jar-ambiguous", { jar, ids: formatJarNames(matches.map(({ id }) => id)) }));
  return (
    matches[0] ??
    refuse(createMessage("flink/jar-not-uploaded", { jar, jars: formatJarNames(all.map(({ name }) => name)) }))
  );
}

const uploadScript = 'exec curl -sS --noproxy "*" -H Expect: -F "jarfile=@-;filename=$2" "$3" <"$1"';
const uploadTimeoutMs = 300_000;

function planUpload(context: PlanContext, path: string): Omit<UploadedJar, "name"> & { readonly step: Step } {
  const endpoint = requireEndpoint(context.snapshot);
  const { target, tls } = endpoint.login;
  requireValue(context, endpoint.node, createJarListProbe(endpoint), createMessage("flink/jars-unavailable"));
  if (tls !== null || target.kind !== "tcp") return refuse(createMessage("flink/upload-needs-plain-http"));
  const { node } = requireSubmitMember(context);
  const host = node !== endpoint.node && isLoopback(target.host) ? endpoint.node : target.host;
  const url = `http://${formatHostAndPort({ host, port: target.port })}/jars/upload`;
  const name = path.replace(/^.*\/|\.jar$/g, "").replace(/[^\w.-]/g, "_");
  const runAs = getTextOptionValue("submitAccount", context.options);
  const asAccount = (...argv: Command["argv"]): Command => ({ argv, ...(runAs !== "" && { runAs }) });
  const step: Step = {
    title: createMessage("flink/step.upload", { path }),
    node,
    effect: {
      kind: "run",
      command: asAccount("/bin/sh", "-c", uploadScript, "sh", path, `${name}.jar`, url),
      essence: `curl -F jarfile=@${path} ${url}`,
      prerequisites: [
        {
          kind: "finds-nothing",
          command: asAccount("/bin/sh", "-c", '! { [ -f "$1" ] && [ -r "$1" ]; }', "sh", path),
          blocker: createMessage("flink/jar-unreadable", { node, path }),
        },
        {
          kind: "finds-nothing",
          command: asAccount("/bin/sh", "-c", "! command -v curl"),
          blocker: createMessage("flink/program-missing", { node, program: "curl" }),
        },
      ],
      readResult: readUploadResult,
      yields: jarIdPlaceholder,
    },
    changes: true,
    deadlineMs: uploadTimeoutMs,
    preconditions: [],
    postconditions: [],
    undo: { kind: "needless", reason: createMessage("flink/no-undo.uploaded") },
  };
  return { id: jarIdPlaceholder, endpoint, step };
}

/** Reads `{"filename":"/tmp/flink-web-3c7e…/flink-web-upload/9c1f…_count.jar","status":"success"}`. */
function readUploadResult(output: string): StepResult {
  const id = /"filename":"[^"]*\/([\w.-]+)"/.exec(output)?.[1];
  return id === undefined
    ? { problem: createMessage("flink/upload-failed", { said: output.trim().slice(0, 300) }) }
    : { value: id, description: createMessage("flink/result.uploaded", { id }) };
}

type PlanCheck = (plan: JsonFieldReader) => Message | null;

/**
 * Lists the checks of the program's plan, `{"plan":{"nodes":[{"id":"cbc357cc…","parallelism":2,…}]}}`. The vertices are
 * compared at the former parallelism, because another one can chain the same operators differently.
 */
function listComparisons(
  { job: { name, vertices }, formerParallelism }: SubmitRequest,
  parallelism: number,
): readonly { readonly parallelism: number; readonly check: PlanCheck }[] {
  const listNodes = (plan: JsonFieldReader): readonly { readonly id: string; readonly parallelism: number }[] =>
    plan
      .object("plan")
      .objects("nodes")
      .map((node) => ({ id: node.text("id"), parallelism: node.number("parallelism") }));
  const checkSameVertices: PlanCheck = (plan) => {
    const nodes = listNodes(plan);
    const shared = vertices.filter(({ id }) => nodes.some((node) => node.id === id)).length;
    return vertices.length === 0 || (shared === vertices.length && shared === nodes.length)
      ? null
      : createMessage("flink/other-job", { name, shared, former: vertices.length, planned: nodes.length });
  };
  const checkParallelism: PlanCheck = (plan) => {
    const nodes = listNodes(plan);
    if (!nodes.some((node) => node.parallelism === parallelism))
      return createMessage("flink/parallelism-fixed", { name, parallelism });
    const [limit] = nodes.flatMap((node) =>
      vertices.filter(({ id, maxParallelism }) => id === node.id && node.parallelism > (maxParallelism ?? Infinity)),
    );
    return limit === undefined
      ? null
      : createMessage("flink/above-max-parallelism", { name, parallelism, max: limit.maxParallelism ?? 0 });
  };
  return formerParallelism === null || formerParallelism === parallelism
    ? [{ parallelism, check: (plan) => checkSameVertices(plan) ?? checkParallelism(plan) }]
    : [
        { parallelism: formerParallelism, check: checkSameVertices },
        { parallelism, check: checkParallelism },
      ];
}

/** Wrong arguments often build the same vertices, and the job's name is then the only sign of them. */
function findOtherName(plan: JsonFieldReader, expected: string): string | null {
  const name = plan.object("plan").textOrNull("name");
  return name === expected ? null : name;
}

/** Refuses the plan if the jar fails `check`. Returns the name of the jar's job if it is not `name`. */
function requireSameJob(
  context: PlanContext,
  { node }: RestEndpoint,
  call: HttpCall,
  check: PlanCheck,
  name: string,
): string | null {
  const probe: Probe<{ readonly problem: Message | null; readonly otherName: string | null }> = {
    ask: call,
    deadlineMs: programTimeoutMs,
    parse: (text) => {
      const plan = parseRestResponse("the plan of the jar", text);
      return { problem: check(plan), otherName: findOtherName(plan, name) };
    },
  };
  const { problem, otherName } = requireValue(context, node, probe, createMessage("flink/program-failed"));
  return problem === null ? otherName : refuse(problem);
}

function buildComparisonStep(
  { node }: RestEndpoint,
  { call, check, parallelism }: { readonly call: HttpCall; readonly check: PlanCheck; readonly parallelism: number },
  name: string,
): Step {
  const readResult = (output: string): StepResult | null =>
    readRestResult(output, (plan) => {
      // The approved plan could not warn of another name, so the run ends here, before the job is touched.
      const other = findOtherName(plan, name);
      const problem = check(plan) ?? (other === null ? null : createMessage("flink/other-name", { name, other }));
      return problem === null ? null : { problem };
    });
  return {
    title: createMessage("flink/step.compare", { parallelism }),
    node,
    effect: { ...call, readResult },
    changes: false,
    deadlineMs: programTimeoutMs,
    preconditions: [],
    postconditions: [],
    undo: { kind: "needless", reason: createMessage("flink/no-undo.looked") },
  };
}
