import { expect, it } from "vitest";
import { replayCase } from "../../../../tools/record/case";
import { openEngine, replaceIn } from "../redis/support";

const mysql = openEngine("mysql");

it.each([
  ["connection_control_failed_connections_threshold", 3, true],
  ["component_connection_control.failed_connections_threshold", 3, true],
  ["connection_control_failed_connections_threshold", 0, undefined],
])("with %s = %i, tests of a port are harmful: %s", (name, value, isHarmful) => {
  const add = replaceIn(/ variables$/, "[", `[{"Variable_name":"${name}","Value":"${value}"},`);
  const snapshot = mysql.reading.snapshot(replayCase(mysql, "healthy", add));
  const occasion = { kind: "promotion", member: snapshot.servers[1].member };
  const planned = mysql.recovery.safety
    .listConnections(snapshot, occasion, () => null)
    .flatMap((need) => need.connections);
  for (const tests of [mysql.clients?.listEndpoints(snapshot), mysql.model.peerLinks(snapshot), planned])
    expect(new Set(tests.map(({ isTestHarmful }) => isTestHarmful))).toEqual(new Set([isHarmful]));
});
