import { expect, it } from "vitest";
import { parseStoredLogs } from "../../../../main/engines/mysql/recovery/stored-logs";
import { ParseError, ValueUnavailableError } from "../../../../main/remote/probe/probe";

const mariadb10 = `event 8122306ba3010000002b0000002b01000000000100000000000000010000000a000000000000005ff3123d
event 8222306ba2010000002a0000007a01000008000b00000000000000000000000c00000000000057a46973
event 8222306ba2010000002a0000003c02000008000c00000000000000000000000c0000000000006b71bfb1
end
`;
const mysql8 = `event 731c306b230100000047000000c600000080000100000000000000b61947b2016611f2854a02fc00000001010000000000000001000000000000000300000000000000c6d677fe
event 731c306b21010000004f00000015010000000000b61947b2016611f2854a02fc00000001030000000000000002000000000000000001000000000000006f021bde8e6306fc0b01123a01008fceb54a
event 731c306b21010000004f00000020020000000000b61947b2016611f2854a02fc0000000104000000000000000201000000000000000200000000000000841c1bde8e6306fc0b01123a0100b79476e3
end
`;
const uuid = "b61947b2-0166-11f2-854a-02fc00000001";
const keepHeader = (text: string) => `${text.split("\n")[0]}\nend\n`;

it.each([
  ["MariaDB 10.11", mariadb10, "0-1-12", "0-1-12"],
  ["MariaDB 10.11 with no transaction near the end", keepHeader(mariadb10), "0-1-10", null],
  ["MySQL 8.4", mysql8, `${uuid}:1-4`, `${uuid}:1-4`],
  ["MySQL 8.4 with no transaction near the end", keepHeader(mysql8), `${uuid}:1-2`, null],
  ["an encrypted or missing log", "end\n", null, null],
])("reads the GTIDs of %s", (_, text, gtids, newest) => {
  expect(parseStoredLogs(text)).toEqual({
    gtids,
    newest,
    files: [],
    hasRelayedEvents: false,
    isWrittenSinceBoot: false,
  });
});

it.each([
  ["age 12 uptime 8012.55", true],
  ["age 95 uptime 40.02", false],
  ["age -3600 uptime 40.02", false],
])("decides from '%s' whether the log was written since the host booted", (line, expected) => {
  expect(parseStoredLogs(`${line}\nend\n`).isWrittenSinceBoot).toBe(expected);
});

it("does not take incomplete output for an empty log", () => {
  expect(() => parseStoredLogs("")).toThrow(ValueUnavailableError);
  expect(() => parseStoredLogs(`${mysql8.slice(0, 90)}\nend\n`)).toThrow(ParseError);
});
