import { expect, it } from "vitest";
import { listRefusedClients } from "../../../../../main/engines/postgresql/server/model/hba-comparison";
import { formatHbaRule, parseHbaFields } from "../../../../../main/engines/postgresql/server/reading/hba-rules";

const admitting = "host all all 10.0.0.0/8 md5";
const toServer = (lines) => ({ addresses: [], rules: lines.flatMap((line) => parseHbaFields(line.split(" "))) });

it.each([
  [["host all app all reject", admitting], ["host all app 10.0.0.0/8 md5"]],
  [[admitting, "host all app all reject"], []],
  [["host all app 192.168.0.0/16 reject", admitting], []],
])("a standby with the rules %j refuses %j", (lines, refused) => {
  expect(listRefusedClients(toServer([admitting]), toServer(lines)).map(formatHbaRule)).toEqual(refused);
});
