import { strToU8, zipSync } from "fflate";
import iconv from "iconv-lite";
import { describe, expect, it } from "vitest";
import { read } from "./read-files";
import { createWorkbook } from "./workbook";

const one = ["pg1=dba@198.51.100.7:2200"];

describe("importing a table", () => {
  const row = "pg1,198.51.100.7,2200,dba";
  it.each([
    "Server Name,IP Address,SSH Port,Login",
    "Host,IP,Port,User",
    "Name,Hostname,Port,Username",
    "主机名称,内网IP,端口号,账号",
    "服务器（必填）,ＩＰ地址,SSH端口,登录用户",
    "# name,address,port,user",
    "Database servers,,,\nUpdated in May,,,\n,,,\nname,address,port,user",
  ])("recognises the headings %j", async (headings) => {
    expect(await read({ "list.txt": `${headings}\n${row}\n` })).toMatchObject({
      format: "csv",
      hosts: one,
      errors: [],
      notes: [],
    });
  });

  it.each([";", "\t", " | ", "   ", ", "])(
    "detects the separator %j regardless of the file name",
    async (separator) => {
      const text = `Host,IP,Port,User\n${row}\n`.replaceAll(",", separator);
      for (const name of ["hosts", "hosts.ini", "hosts.xls"])
        expect(await read({ [name]: text })).toMatchObject({ hosts: one, errors: [] });
    },
  );

  const encodeList = (group, encoding, options) =>
    iconv.encode(`name,ip,port,user,group\r\n${row},${group}\r\n`, encoding, options);

  it.each([
    ["GBK", "訂單"],
    ["Big5", "訂單"],
    ["Shift_JIS", "本番"],
    ["windows-1252", "Produção Größe €"],
    ["UTF-16BE", "Data Lake"],
  ])("reads %s only with --encoding", async (encoding, group) => {
    const files = { "list.csv": encodeList(group, encoding) };
    expect(await read(files)).toMatchObject({ hosts: [], errors: ["not-text"] });
    expect(await read(files, { encoding })).toMatchObject({ encoding, hosts: [`${one[0]}[${group}]`], errors: [] });
  });

  it.each(["UTF-8", "UTF-16LE", "UTF-16BE"])(
    "follows the byte order mark of %s, whatever --encoding says",
    async (encoding) => {
      const files = { "list.csv": encodeList("核心库", encoding, { addBOM: true }) };
      for (const choices of [{}, { encoding: "windows-1252" }])
        expect(await read(files, choices)).toMatchObject({ encoding, hosts: [`${one[0]}[核心库]`], errors: [] });
    },
  );

  it("refuses a file with one invalid byte, and names the file and its encoding", async () => {
    const bytes = Buffer.concat([encodeList("db", "UTF-8", { addBOM: true }), Buffer.of(0xe7)]);
    const { found } = await read({ "list.csv": bytes }, { encoding: "GBK" });
    expect(found.unreadable).toMatchObject([
      { file: expect.stringMatching(/list\.csv$/), what: { code: "import/not-text", facts: { encoding: "UTF-8" } } },
    ]);
  });

  it.each([
    ["dba@198.51.100.7:2200", one, []],
    ["１９８。５１。１００。７\u200b", ["pg1=198.51.100.7"], []],
    ["[2001:db8::7]:22", ["pg1=2001:db8::7:22"], []],
    ...[
      "198.51.100.0/24",
      "198.51.100.127/25",
      "198.51.100.7/33",
      "2001:db8::/64",
      "N/A",
      "TBD",
      "-",
      "198.51.100.777",
      "198.051.100.007",
      "198.51.100.7-9",
      "198.51.100.x",
      "12",
      "a b",
      "a,b",
    ].map((cell) => [cell, [], ["address-invalid"]]),
  ])("parses the address cell %j", async (cell, hosts, errors) => {
    expect(await read({ "list.csv": `name,address\npg1,"${cell}"\n` })).toMatchObject({ hosts, errors });
  });

  it("reports the reason for each invalid row, and never shows a password", async () => {
    const rows = [
      "a,a.test,22.0,,s3cret",
      ",b.test,,,",
      "c,c.test:22,23,,",
      "d,u:s3cret@d.test,,,",
      "name,address,port,,password",
      "合计,,,,",
    ];
    const result = await read({ "list.csv": `name,address,port,,password\n${rows.join("\n")}` });
    expect(result).toMatchObject({
      hosts: ["a=a.test:22", "b.test=b.test"],
      errors: ["address-conflict", "address-invalid", "row-total"],
      notes: ["csv-column"],
    });
    expect(JSON.stringify(result)).not.toContain("s3cret");
  });

  it("accepts hosts whose names start like a totals row, and flags a name that may be a section title", async () => {
    const result = await read({ "list.csv": "name,address\nProduction,\ncount01,c.test\ne,e:22:root:s3cret\n" });
    expect(result).toMatchObject({ hosts: ["Production=Production", "count01=c.test"], notes: ["row-name-only"] });
    expect(JSON.stringify(result.found.unreadable)).toContain("e:22:…");
  });

  it("prefers the SSH port column to other ports, and asks which of two address columns to use", async () => {
    const files = { "list.csv": "name,Private IP,Public IP,Port,SSH Port\npg1,198.51.100.7,203.0.113.7,5432,2200\n" };
    expect((await read(files)).found.unreadable[0].what.facts).toEqual({ columns: "Private IP, Public IP" });
    const columns = [{ column: "public ip", meaning: "address" }];
    expect((await read(files, { columns })).hosts).toEqual(["pg1=203.0.113.7:2200"]);
    expect((await read(files, { columns: [{ column: "9", meaning: "user" }] })).errors).toEqual(["column-unknown"]);
  });

  it("asks before several names get one address, and takes no yes or no for an address", async () => {
    const guests = { "list.csv": "Name,State,Host\npg1,on,esx-1\npg2,on,esx-1\n" };
    const choose = async (meaning) => (await read(guests, { columns: [{ column: "3", meaning }] })).hosts;
    expect(await read(guests)).toMatchObject({ hosts: [], errors: ["shared-address"] });
    expect([await choose("ignore"), await choose("address")]).toEqual([
      ["pg1=pg1", "pg2=pg2"],
      ["pg1=esx-1", "pg2=esx-1"],
    ]);
    expect((await read({ "list.csv": "Name,Host,Port\npg1,nat,2201\npg2,nat,2202\n" })).hosts).toHaveLength(2);
    expect((await read({ "list.csv": "Hostname,Virtual Machine\npg1,Yes\npg2,no\n" })).hosts).toEqual([
      "pg1=pg1",
      "pg2=pg2",
    ]);
  });

  it("reads a table without known headings only if its layout is unambiguous or the operator maps the columns", async () => {
    expect((await read({ "a.csv": "198.51.100.7\n198.51.100.8\n" })).hosts).toHaveLength(2);
    expect((await read({ "a.txt": "pg1,198.51.100.7\npg2,198.51.100.8\n" })).hosts).toEqual([
      "pg1=198.51.100.7",
      "pg2=198.51.100.8",
    ]);
    const columns = ["name", "address", "port", "user"].map((meaning, at) => ({ column: String(at + 1), meaning }));
    for (const text of [`${row}\n`, `Rechner,Adresse,Tür,Konto\n${row}\n`]) {
      expect(await read({ "a.txt": text })).toMatchObject({ hosts: [], errors: ["csv-no-name"] });
      expect(await read({ "a.txt": text }, { columns })).toMatchObject({ hosts: one, errors: [] });
    }
  });

  it("finds the table in a workbook after a cover sheet", async () => {
    const table = [["Inventory"], [], ["主机名", "IP", "端口", "用户"], ["pg1", "198.51.100.7", 2200, "dba"]];
    const workbook = createWorkbook({ Cover: [["Read me"]], Production: table, Staging: table });
    expect(await read({ "list.xlsx": workbook })).toMatchObject({
      format: "xlsx",
      hosts: one,
      errors: [],
      notes: ["sheet-not-read"],
    });
  });

  it.each([
    ["workbook-old", Buffer.from("d0cf11e0a1b11ae1", "hex")],
    ["workbook-broken", zipSync({ "content.xml": strToU8("<a/>") })],
    ["too-much", zipSync({ "xl/workbook.xml": new Uint8Array(65 * 2 ** 20) }, { level: 1 })],
  ])("rejects an unusable workbook with %s", async (code, bytes) => {
    expect((await read({ "list.xlsx": bytes })).errors).toEqual([code]);
  });
});

it.each([
  ["host-list", "dba@pg1:2200 # main\npg2\npg2\n", ["pg1=dba@pg1:2200", "pg2=pg2"]],
  ["host-list", "pg[08-09,12],kv1", ["pg08=pg08", "pg09=pg09", "pg12=pg12", "kv1=kv1"]],
  ["host-list", "pg1:2200 dba\npg2\n", ["pg1=dba@pg1:2200", "pg2=pg2"]],
  ["etc-hosts", "127.0.1.1 me\nff02::1 ip6-allnodes\n198.51.100.7\tpg1.test pg1\n", ["pg1.test=198.51.100.7"]],
  [
    "clush-groups",
    "pg: pg[1-3/2]\nempty:\nall: @pg kv1 @all\n",
    ["pg1=pg1[all,pg]", "pg3=pg3[all,pg]", "kv1=kv1[all]"],
  ],
  ["ansible-ini", "pg1\nserver\n", ["pg1=pg1", "server=server"]],
  [
    "ansible-yaml",
    '{"_meta": {"hostvars": {"pg1": {"ansible_port": 2200}}}, "pg": {"hosts": ["pg1"], "vars": {"ansible_user": "dba"}}}',
    ["pg1=dba@pg1:2200[pg]"],
  ],
])("reads a file named hosts as %s: %j", async (format, text, hosts) => {
  expect(await read({ hosts: text })).toMatchObject({ format, hosts, errors: [] });
});

it("reads a TOML inventory, and an inventory directory with its variables", async () => {
  const toml = '[pg.hosts]\npg1 = { ansible_host = "198.51.100.7" }\n[pg.vars]\nansible_port = 2200\n';
  const files = {
    "site/10.toml": toml,
    "site/more/20": "[all:vars]\nansible_user=x\n",
    "site/group_vars/pg.yml": "ansible_user: dba",
    "site/README.md": "a b",
  };
  expect(await read(files, { path: "site" })).toMatchObject({ hosts: [`${one[0]}[pg]`], errors: [] });
});

it("recognises the ssh_config in use under a relative path", async () => {
  expect((await read({ config: "Host a\n" })).hosts).toEqual(["a=a"]);
});

describe("lists that are easily misread", () => {
  const plain = ["pg1=198.51.100.7"];
  it.each([
    ["bilingual headings", "主机名/Hostname,IP地址 IP Address,端口/Port,用户/User\npg1,198.51.100.7,2200,dba", one],
    ["traditional Chinese", "主機名稱,IP位址,連接埠,使用者\npg1,198.51.100.7,2200,dba", one],
    ["an unknown heading above IP addresses", "Hostname;IP-Adresse;Port No.;User ID\npg1;198.51.100.7;2200;dba", one],
    ["the address of a management controller", "Hostname,IPMI IP,User\npg1,198.51.100.7,dba", ["pg1=dba@pg1"]],
    ["a column of names or addresses", "Hostname/IP,User\npg1,dba", ["pg1=dba@pg1"]],
    [
      "aligned headings of several words",
      "Host Name  IP Address    SSH Port  User\n-----  -----\npg1        198.51.100.7  2200      dba",
      one,
    ],
    [
      "/etc/hosts with aligned headings in a comment",
      "# IP address  Hostname\n127.0.0.1  localhost\n198.51.100.7  pg1\n",
      plain,
    ],
    [
      "tabs between headings whose words are headings",
      "Host Name\tIP Address\tPort\tUser\npg1\t198.51.100.7\t2200\tdba",
      one,
    ],
    ["a name and an address", "pg1 198.51.100.7\n", plain],
    ["a title above addresses", "数据库服务器\n198.51.100.7\n", ["198.51.100.7=198.51.100.7"]],
    ["a heading above addresses", "IP Address\n198.51.100.7\n", ["198.51.100.7=198.51.100.7"]],
    ["pssh lines with and without a port", "pg1:2200 dba\npg2 dba\n", ["pg1=dba@pg1:2200", "pg2=dba@pg2"]],
    [
      "ClusterShell's groups.yaml",
      "roles:\n  db: 'pg[1-2]'\nracks:\n  r1: \"pg1\"\n",
      ["pg1=pg1[db,r1]", "pg2=pg2[db]"],
    ],
    [
      "a cover sheet",
      createWorkbook({
        Cover: [
          ["Name", "Assets"],
          ["Version", 3],
        ],
        Hosts: [
          ["Host", "IP"],
          ["pg1", "198.51.100.7"],
        ],
      }),
      plain,
    ],
  ])("reads %s", async (_what, content, hosts) => {
    expect(await read({ hosts: content })).toMatchObject({ hosts, errors: [] });
  });

  it("does not take ClusterShell's groups.yaml for Ansible because of its extension", async () => {
    expect((await read({ "groups.yaml": "roles:\n  db: 'pg[1-2]'\n" })).hosts).toEqual(["pg1=pg1[db]", "pg2=pg2[db]"]);
  });

  it("asks which column holds the address if two unknown ones could", async () => {
    const text = "Hostname,User,Service IP,Backup IP\npg1,dba,198.51.100.7,192.0.2.7\n";
    expect(await read({ hosts: text })).toMatchObject({ hosts: [], errors: ["csv-column-twice"] });
  });

  it("does not take a list of addresses and users for /etc/hosts", async () => {
    const files = { hosts: "198.51.100.7 dba\n198.51.100.8 dba\n" };
    expect(await read(files)).toMatchObject({ hosts: [], errors: ["csv-no-name"] });
    const columns = [
      { column: "1", meaning: "address" },
      { column: "2", meaning: "user" },
    ];
    expect((await read(files, { columns })).hosts).toEqual([
      "198.51.100.7=dba@198.51.100.7",
      "198.51.100.8=dba@198.51.100.8",
    ]);
  });
});

describe("a JSON array", () => {
  it.each(["hosts.json", "hosts"])("of strings in %s is a host list", async (name) => {
    expect(await read({ [name]: '["db1","ops@db2:2222"]' })).toMatchObject({
      format: "host-list",
      hosts: ["db1=db1", "db2=ops@db2:2222"],
      errors: [],
    });
  });

  it("names the line of an invalid entry, and keeps the others", async () => {
    const { hosts, found } = await read({ "hosts.json": '[\n  "db1",\n  "db2:port"\n]' });
    expect([hosts, found.unreadable]).toMatchObject([["db1=db1"], [{ line: 3 }]]);
  });

  it.each(['[{"host":"db1"}]', '["db1", 7]', '["db1",'])("%s is refused with an example", async (text) => {
    expect(await read({ "hosts.json": text })).toMatchObject({ hosts: [], errors: ["json-array"] });
  });
});
