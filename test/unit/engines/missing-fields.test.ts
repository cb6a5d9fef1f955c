import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { describe, expect, it } from "vitest";
import type { AnyEngine } from "../../../main/engines/api/engine";
import { engines } from "../../../tools/setup/all-engines";
import { parseProbeResponse } from "../../../main/remote/probe/run-probes";
import { chooseLength } from "../../../tools/setup/property-runs";
import { listCaseNames, findResponse, replayCase } from "../../../tools/record/case";
import type { UntypedValue } from "../../support/field-cases";
import { assessMembers } from "../../../tools/record/evaluate-case";
import { locateEngine } from "../../../tools/setup/engine-folders";

/**
 * Matches a JSON key, also in JSON nested in a string, or the first word of a line such as `name:1`, `name\t1` or
 * `name{…} 1`.
 */
const fieldPattern = /(?<=")[A-Za-z][\w.]*(?=\\*" ?:)|(?<=^|\\n)[a-z]\w+(?=[:\t {=])/gm;

/** Servers omit these fields to signal a state, so their absence is a real change in the cluster. */
const meaningfulAbsences = [
  // No leader is known.
  "etcd status leader",
  "elasticsearch view master_node",
  // No majority confirmed the read.
  "etcd quorumRead header",
  // No replica is connected.
  "patroni status replication",
  // The keyspace has no replicas in that data centre.
  "cassandra keyspaces dc1",
  // The member has a leader and no alarm is raised. Protobuf's JSON omits an empty list.
  "etcd status errors",
  // The member has no tags, or not this one. Patroni also omits `nofailover` if it is false.
  "patroni cluster tags",
  "patroni cluster nofailover",
  "patroni cluster failover_priority",
  // The cluster has no index. `filter_path` omits an object in which nothing matches.
  "elasticsearch layout routing_table",
  // The request succeeded. For a Hive 2 metastore, the whole result is then `{}`.
  "hive request error",
  // The metastore is older than Hive 4. The wait then counts from the first poll that saw the compaction.
  "hive compactions queuedAt",
  // No application runs.
  "spark applications app",
  // The executor has not ended.
  "spark reports removeTime",
  "spark reports removeReason",
];

/** Evenkeel writes these fields when it condenses a response, so no server can omit them. */
const ownFields = ["spark reports launches"];

/**
 * Lists the words in the engine's source. Fields that the source never mentions cannot matter, and a NameNode reports
 * thousands.
 */
function listSourceWords(id: string): ReadonlySet<string> {
  const family = dirname(locateEngine(id));
  const folders = [locateEngine(id), "main/engines/shared", `${family}/server`].filter(existsSync);
  const files = folders.flatMap((root) => {
    return readdirSync(root, { recursive: true, encoding: "utf8" }).map((file) => join(root, file));
  });
  return new Set(
    files.filter((file) => file.endsWith(".ts")).flatMap((file) => readFileSync(file, "utf8").match(/[\w.]+/g) ?? []),
  );
}

/** Assesses a case with each field removed in turn from all members' responses, as an older release might omit it. */
function removeEachField(engine: AnyEngine, name: string, words: ReadonlySet<string>) {
  return engine.open((opened: UntypedValue) => {
    const members: UntypedValue[] = [...replayCase(opened, name)];
    const answers = members.flatMap((member) =>
      Object.entries<UntypedValue>(opened.reading.probes(member.memberConfig)).flatMap(([probe, definition]) => {
        const raw = findResponse(engine.id, name, member.memberConfig.member, probe);
        if (member.readings[probe].kind !== "value" || ["read", "run"].includes(definition.ask.kind) || raw === null)
          return [];
        const fields = new Set(
          (raw.match(fieldPattern) ?? []).filter((field) => words.has(field) || words.has(field.replace(/^zk_/, ""))),
        );
        return [{ member, probe, definition, raw, fields }];
      }),
    );
    const all = new Set(answers.flatMap(({ probe, fields }) => [...fields].map((field) => `${probe} ${field}`)));
    const results = [...all]
      .filter((key) => ![...meaningfulAbsences, ...ownFields].includes(`${engine.id} ${key}`))
      .flatMap((key) => {
        const [probe = "", field = ""] = key.split(" ");
        const occurrence = new RegExp(`(?<="|^|\\\\n)${field.replaceAll(".", "\\.")}(?=\\\\*" ?:|[:\\t {=])`, "gm");
        const changed = members.map((member) => {
          const answer = answers.find((one) => one.member === member && one.probe === probe && one.fields.has(field));
          if (answer === undefined) return member;
          const before = member.readings[probe];
          const reading = parseProbeResponse(
            answer.definition,
            answer.raw.replace(occurrence, `removed_${field}`),
            () => before.evidence,
          );
          return isDeepStrictEqual(reading, before)
            ? member
            : { ...member, readings: { ...member.readings, [probe]: reading } };
        });
        if (changed.every((member, at) => member === members[at])) return [];
        const isCrash = changed.some(({ readings }) => readings[probe]?.reason?.code === "probe/fault");
        return [{ key, isCrash, seen: assessMembers(opened, name, changed) }];
      });
    return { recorded: assessMembers(opened, name, members), results };
  });
}

describe.each(engines.map((engine) => ({ id: engine.id, engine })))("$id", ({ id, engine }) => {
  const words = listSourceWords(id);

  it("raises no alarm and does not crash when any one field of a healthy cluster is missing", () => {
    const { results } = removeEachField(engine, "healthy", words);
    expect(results.length).toBeGreaterThan(0);
    const wrong = results.flatMap(({ key, isCrash, seen }) => {
      const alarms = seen.findings.filter(
        ({ level, code }) => level === "degraded" || level === "critical" || code === "assess/MembersDisagree",
      );
      return isCrash || alarms.length > 0 ? [`${key}: ${alarms[0]?.code ?? "crash"}`] : [];
    });
    expect(wrong).toEqual([]);
  });

  const all = listCaseNames(id).filter((name) => !/^(healthy|after-)/.test(name));
  const faulty = chooseLength({
    short: all.filter((name) => /^(leader|node|master|primary)-killed$/.test(name)),
    long: all,
  });
  it.each(faulty)("does not turn green in %s when any one field is missing", (name) => {
    const { recorded, results } = removeEachField(engine, name, words);
    const isSerious = ["degraded", "critical"].includes(recorded.level);
    expect(
      results.filter(({ isCrash, seen }) => isCrash || (isSerious && seen.level === "ok")).map(({ key }) => key),
    ).toEqual([]);
  });
});
