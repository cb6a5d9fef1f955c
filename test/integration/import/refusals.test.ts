import { describe, expect, it } from "vitest";
import { formatMessage } from "../../../contract/i18n/format-message";
import { catalogues } from "../../../main/catalogue";
import { read } from "./read-files";

describe("a file that lists no hosts", () => {
  it.each([
    ["requirements.txt", "flask\nrequests\nnumpy\n"],
    ["requirements-dev.txt", "boto3\nurllib3\nruamel.yaml\n"],
    ["deps.txt", "flask>=2.0\nrequests\nnumpy\n"],
    ["pins.txt", "flask==2.0.1\nrequests==2.31.0\n"],
    ["fruit.txt", "apple, pear, plum\n"],
    ["fruit.csv", "apple\npear\nplum\n"],
    ["files.txt", "main.py\nREADME.md\nsetup.py\n"],
    [".gitignore", "node_modules\ndist\n.env\n"],
    ["mapping.json", '{"blueprint": "lake", "host_groups": [{"name": "masters", "hosts": [{"fqdn": "nn1"}]}]}'],
  ])("%s is refused in one line", async (name, text) => {
    expect(await read({ [name]: text })).toMatchObject({ hosts: [], errors: ["unrecognised"] });
  });

  it.each([
    ["hosts.txt", "zeus\nhera\n"],
    ["workers", "zeus\nhera\n"],
    ["list.txt", "master\ndb1\ndb2\n"],
    ["list.txt", "[db]\nzeus\nhera\n"],
    ["list.txt", "ops@zeus\nops@hera\n"],
  ])("is not assumed of %s with %j", async (name, text) => {
    const { hosts, errors } = await read({ [name]: text });
    expect([hosts.length, errors]).toEqual([text.match(/^\w/gm).length, []]);
  });
});

describe("a password", () => {
  it.each([
    "Host,IP,Notes\ndb1,192.0.2.1,SECRET\n",
    "Host,IP,Initial login\ndb1,192.0.2.1,SECRET\n",
    "Host,IP,备注\ndb1,192.0.2.1,SECRET\n",
    "Host,IP,Port\ndb1,192.0.2.1,SECRET\ndb2,192.0.2.2,22\n",
    "Host,IP,Protocol\ndb1,192.0.2.1,SECRET\n",
    "Host,IP\ndb1,192.0.2.1 root SECRET\n",
    "Host,IP\ndb1,192.0.2.1:SECRET\n",
    "SECRET,192.0.2.1,22\n",
    "192.0.2.1,SECRET\n192.0.2.2,SECRET2\n",
  ])("is not echoed from %j", async (table) => {
    for (const secret of ["Winter2026x", "P@ss!w0rd"]) {
      const { found } = await read({ "hosts.csv": table.replaceAll("SECRET", secret) });
      expect(found.columns).toBeDefined();
      expect(JSON.stringify(found)).not.toMatch(/Winter|w0rd/);
    }
  });
});

describe("a limit", () => {
  it.each([
    ["db[1-10001]\n", "db[1-10001] exceeds the limit of 10,000 hosts from one range. Split the range."],
    ["r[1-200]n[1-200]\n", "r[1-200]n[1-200] exceeds the limit of 10,000 hosts from one range. Split the range."],
    [`name,ip\n${"a,192.0.2.1\n".repeat(50_001)}`, "This file exceeds the limit of 50,000 rows. Split it."],
    [`name,ip${",c".repeat(200)}\na,192.0.2.1\n`, "This file exceeds the limit of 200 columns. Split it."],
  ])("is named when it is exceeded (%#)", async (text, expected) => {
    const { found } = await read({ "hosts.txt": text });
    expect(found.unreadable.map(({ what }) => formatMessage(catalogues.en, "en", what))).toEqual([expected]);
  });
});
