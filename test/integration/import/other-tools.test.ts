import { zipSync } from "fflate";
import iconv from "iconv-lite";
import { describe, expect, it } from "vitest";
import { read } from "./read-files";
import { createWorkbook } from "./workbook";

const toUtf16 = (text) => iconv.encode(text.replaceAll("\n", "\r\n"), "utf16-le", { addBOM: true });
const login = "pg1=dba@192.0.2.7:2200";
const direct = `${login}[生产/db]`;
const jumped = `${login} via hop@gate.test:2022[生产/db]`;
const gate = "gate=hop@gate.test:2022";
const puttyKey = String.raw`[HKEY_CURRENT_USER\Software\SimonTatham\PuTTY\Sessions`;
const toXsh = (proxy) =>
  toUtf16(
    `[CONNECTION:PROXY]\nProxy=${proxy}\n[CONNECTION]\nPort=2200\nHost=192.0.2.7\nProtocol=SSH\n[CONNECTION:AUTHENTICATION]\nUserName=dba\nPassword=s3cret\n`,
  );
const endpoint = { host: "192.0.2.7", port: 2200, password: "s3cret" };

describe("the connections of an SSH client", () => {
  it.each([
    [
      "putty",
      [gate, `主 ${login} via hop@gate.test:2022`],
      {
        x: toUtf16(
          `Windows Registry Editor Version 5.00\n\n${puttyKey}\\Default%20Settings]\n"HostName"=""\n${puttyKey}\\gate]\n"HostName"="hop@gate.test"\n"PortNumber"=dword:000007e6\n${puttyKey}\\%D6%F7%20pg1]\n"HostName"="192.0.2.7"\n"UserName"="dba"\n"PortNumber"=dword:00000898\n"ProxyMethod"=dword:00000006\n"ProxyHost"="gate"\n"ProxyPassword"="s3cret"\n`,
        ),
      },
      "GBK",
    ],
    ["putty", [login], { "x/pg1": "HostName=192.0.2.7\nPortNumber=2200\nTerminalSpeed=38400,38400\nUserName=dba\n" }],
    [
      "mobaxterm",
      [`${login} via hop@gate.test:2022,inner:22[生产/db]`],
      {
        x: iconv.encode(
          "[Bookmarks_3]\nSubRep=生产\\db\nImgNum=41\npg1= #147#0%192.0.2.7%2200%dba%%-1%-1%%gate.test__PIPE__inner%2022__PIPE__22%hop__PIPE__%0#MobaFont#0\nwin=#91#4%192.0.2.9%3389%a\n[Passwords]\ndba=s3cret",
          "gbk",
        ),
      },
      "GBK",
    ],
    [
      "putty",
      [`${login}[R D]`],
      {
        "x/pg1":
          "HostName\\192.0.2.7\\\r\nPortNumber\\2200\\\r\nTerminalSpeed\\1,1\\\r\nUserName\\dba\\\r\nPassword\\s3cret\\\r\nFolder\\R%20D\\\r\n",
      },
    ],
    [
      "remmina",
      ["pg1=127.0.0.1:2200 via gate.test"],
      {
        x: "[remmina]\nname=pg1\nserver=192.0.2.7:2200\nssh_tunnel_enabled=1\nssh_tunnel_server=gate.test\nssh_tunnel_loopback=1",
      },
    ],
    ["host-list", ["pg1=dba@pg1:2200", "pg2=pg2"], { x: "ssh dba@pg1 -p 2200\nssh pg2\n" }],
    ["xshell", [direct], { "x/生产/db/pg1.xsh": toXsh("") }],
    [
      "xshell",
      [jumped],
      {
        x: zipSync({
          "Xshell/生产/db/pg1.xsh": toXsh("g"),
          "com/Common/Proxy/g.ini": toUtf16("[SECTION]\nTYPE=5\nHOST=gate.test\nPORT=2022\nUSERNAME=hop"),
        }),
      },
    ],
    [
      "securecrt",
      [gate, jumped],
      {
        "x/gate.ini": 'S:"Hostname"=gate.test\nS:"Username"=hop\nD:"[SSH2] Port"=000007e6',
        "x/生产/db/pg1.ini":
          'S:"Hostname"=192.0.2.7\nS:"Username"=dba\nD:"[SSH2] Port"=00000898\nS:"Firewall Name"=Session:gate\nS:"Password V2"=s3cret',
      },
    ],
    [
      "securecrt",
      [`${login}[R&D]`],
      {
        x: '<VanDyke version="3.0"><key name="Sessions"><key name="R&amp;D"><key name="pg1"><string name="Hostname">192.0.2.7</string><string name="Username">dba</string><dword name="[SSH2] Port">2200</dword></key></key></key></VanDyke>',
      },
    ],
    [
      "finalshell",
      [`${login}[生产]`],
      {
        "x/k/folder.json": '{"id":"k","name":"生产","parent_id":"root"}',
        "x/k/a_connect_config.json": JSON.stringify({
          ...endpoint,
          name: "pg1",
          user_name: "dba",
          conection_type: 100,
          proxy_id: "0",
          parent_id: "k",
        }),
      },
    ],
    [
      "winscp",
      [jumped],
      {
        x: "[Sessions\\%EF%BB%BF%E7%94%9F%E4%BA%A7/db/pg1]\nHostName=192.0.2.7\nPortNumber=2200\nUserName=dba\nPassword=s3cret\nTunnel=1\nTunnelHostName=gate.test\nTunnelPortNumber=2022\nTunnelUserName=hop\n[Sessions\\files]\nHostName=ftp.test\nFSProtocol=5",
      },
    ],
    [
      "mremoteng",
      [`${login}[db]`],
      {
        x: '<mrng:Connections xmlns:mrng="m"><Node Name="db" Type="Container" Username="dba"><Node Name="pg1" Hostname="192.0.2.7" Protocol="SSH2" Port="2200" InheritUsername="true" Password="s3cret"/></Node></mrng:Connections>',
      },
    ],
    [
      "superputty",
      [direct],
      {
        x: '<ArrayOfSessionData><SessionData SessionId="生产/db/pg1" Host="192.0.2.7" Port="2200" Proto="SSH" Username="dba" ExtraArgs="-pw s3cret"/></ArrayOfSessionData>',
      },
    ],
    [
      "tabby",
      ["gate=root@gate.test", `${login} via root@gate.test[db]`],
      {
        x: "profiles:\n  - {type: ssh, id: g, name: gate, options: {host: gate.test}}\n  - {type: ssh, name: pg1, group: k, options: {host: 192.0.2.7, port: 2200, jumpHost: g}}\ngroups:\n  - {id: k, name: db, defaults: {ssh: {options: {user: dba}}}}",
      },
    ],
    [
      "windterm",
      [direct],
      {
        x: '[{"session.label":"pg1","session.target":"dba@192.0.2.7","session.port":2200,"session.group":"生产>db","session.autoLogin":"s3cret"}]',
      },
    ],
    [
      "electerm",
      [jumped],
      {
        x: JSON.stringify({
          bookmarkGroups: [
            { id: "p", title: "生产", bookmarkGroupIds: ["d"] },
            { id: "d", title: "db", bookmarkIds: ["b"] },
          ],
          bookmarks: [
            {
              ...endpoint,
              id: "b",
              title: "pg1",
              username: "dba",
              hasHopping: true,
              connectionHoppings: [{ host: "gate.test", port: 2022, username: "hop" }],
            },
          ],
        }),
      },
    ],
    [
      "remmina",
      [direct],
      { x: "[remmina]\nname=pg1\nprotocol=SSH\nserver=192.0.2.7:2200\nusername=dba\ngroup=生产/db\npassword=s3cret" },
    ],
    [
      "csv",
      [direct],
      {
        x: "Groups,Label,Tags,Hostname/IP,Protocol,Port,Username,Password\n生产/db,pg1,,192.0.2.7,ssh,2200,dba,s3cret\n,sw,,192.0.2.9,telnet,23,,",
      },
    ],
    ["xshell", [`a/${login}[a]`, `b/${login}[b]`], { "x/a/pg1.xsh": toXsh(""), "x/b/pg1.xsh": toXsh("") }],
  ])("are read as %s: %j", async (format, hosts, files, encoding = "UTF-8") => {
    const result = await read(files, { path: "x", encoding });
    expect(result).toMatchObject({ format, hosts, errors: [] });
    expect(JSON.stringify(result)).not.toContain("s3cret");
    if (encoding !== "UTF-8")
      expect(await read(files, { path: "x" })).toMatchObject({ hosts: [], errors: ["not-text"] });
  });

  it("decodes the names in an archive unless they are in UTF-8", async () => {
    const archive = Buffer.from(zipSync({ "Xshell/????/pg1.xsh": toXsh("") }));
    const name = iconv.encode("生产", "gbk").toString("latin1");
    const x = Buffer.from(archive.toString("latin1").replaceAll("????", name), "latin1");
    expect(await read({ x })).toMatchObject({ hosts: [], errors: ["not-text"] });
    expect(await read({ x }, { encoding: "GBK" })).toMatchObject({ hosts: [`${login}[生产]`], errors: [] });
    const marked = zipSync({ "Xshell/Produção/pg1.xsh": toXsh("") });
    expect(await read({ x: marked }, { encoding: "GBK" })).toMatchObject({ hosts: [`${login}[Produção]`], errors: [] });
  });

  it("reports a session of PuTTY that it cannot decode", async () => {
    const session = "HostName=192.0.2.7\nPortNumber=2200\nTerminalSpeed=38400,38400\nUserName=dba\n";
    const files = { "x/pg1": session, "x/pg2": Buffer.from(`${session}WinTitle=Größe\n`, "latin1") };
    expect(await read(files, { path: "x" })).toMatchObject({ hosts: [login], errors: ["not-text"] });
  });

  it.each([
    ["route-unknown", toXsh("office")],
    ["route-unknown", 'S:"Hostname"=loop.test\nS:"Firewall Name"=Session:x'],
    [
      "route-unknown",
      '<ArrayOfSessionData><SessionData SessionId="a" Host="a" ExtraArgs="-proxycmd b"/></ArrayOfSessionData>',
    ],
    ["no-connections", "version: 7\nprofiles: []\nenableWelcomeTab: false\n"],
    ["client-file-broken", '{"conection_type":100,"password":s3cret'],
    ["client-file-broken", '<!DOCTYPE a [<!ENTITY b "c">]><VanDyke/>'],
    ["no-connections", '<Connections FullFileEncryption="true">s3cret</Connections>'],
    ["too-much", `[Bookmarks]\n${"a=#109#0%a\n".repeat(50_001)}`],
  ])("are refused with %s", async (code, x) => {
    const result = await read({ x });
    expect(result).toMatchObject({ hosts: [], errors: [code] });
    expect(JSON.stringify(result)).not.toContain("s3cret");
  });
});

it.each([
  "[mysqld]\nskip-name-resolve\npassword=s3cret\n",
  '<?xml version="1.0"?>\n<servers>\npg1\n</servers>',
  "Dear all, the servers move on Monday\n",
  "Notes\nrestart the second server first\n",
  "theme: dark\nfont: mono\n",
  "Name,Age\nAlice,31\nBob,45\n",
  "Name,Role,Team\nAnn,Manager,Ops\n",
  "Name,Price\nWidget2,3\n",
  "Name,Username,Email\nAnn,ann,ann@mail.test\n",
  "Name,Address\nAnn,1 Main Street\nBob,Berlin\n",
  "name,url,username,password\nshop.test,https://shop.test,ann,s3cret\n",
  "NAME   SIZE   TYPE\nsda1   20G    part\n",
  "services:\n  db:\n    image: postgres\n",
  "明天开会\n记得备份\n",
  createWorkbook({
    A: [
      ["Name", "Cost"],
      ["Rent", 1],
    ],
  }),
  "ssh-ed25519 AAAAC3Nza dba@pg1\n",
])("refuses file %# as unrecognised", async (x) => {
  expect(await read({ x })).toMatchObject({ hosts: [], errors: ["unrecognised"] });
});

it.each([
  ["a prefix length", "Name,Primary IP\npg1,192.0.2.7/24"],
  ["a remark", "实例名称,IP地址\npg1,192.0.2.7（私有）"],
  ["an empty rival", "Name,Public IP,Private IP\npg1,-,192.0.2.7"],
  ["an empty column of a higher rank", "Name,IP,Private IP\npg1,,192.0.2.7"],
  ["a repeated column", "Name,IP Address,IPv4 Address\npg1,192.0.2.7,192.0.2.7"],
  ["a repeated row", "Name,IP,Service\npg1,192.0.2.7,etcd\npg1,192.0.2.7,postgres"],
  ["psql's frame", " name |    ip     | port\n------+-----------+-----\n pg1  | 192.0.2.7 |\n(1 row)"],
  ["a box", "┌──┬──┐\n│ name │ ip │ user │\n├──┼──┤\n│ pg1 │ 192.0.2.7 │ NULL │\n└──┴──┘"],
  [
    "kubectl's columns",
    "NAME   STATUS   INTERNAL-IP   EXTERNAL-IP   OS-IMAGE\npg1    Ready    192.0.2.7     <none>        Debian 12",
  ],
  ["a gap in aligned columns", "Name State IPAddress\n---- ----- ---------\npg1        192.0.2.7"],
])("reads a table with %s", async (_what, x) => {
  expect(await read({ x })).toMatchObject({ hosts: ["pg1=192.0.2.7"], errors: [] });
});

describe("a workbook", () => {
  const [headings, row] = [
    ["Host", "IP", "User", "Port"],
    ["pg1", "192.0.2.7", "dba", 2200],
  ];

  it("fills merged cells, and skips section titles and hidden rows", async () => {
    const rows = [headings, ["Berlin"], row, ["pg2", "192.0.2.8"], ["pg3", "192.0.2.9"]];
    const x = createWorkbook({ A: rows }, { merged: ["A2:D2", "C3:C5"], hiddenRows: [5] });
    expect(await read({ x })).toMatchObject({
      hosts: [login, "pg2=dba@192.0.2.8"],
      errors: [],
      notes: ["rows-hidden"],
    });
  });

  it.each([
    [
      ["Host", "IP", "SSH", "", "Database"],
      ["", "", "User", "Port", "User", "Port"],
      ["A1:A2", "B1:B2", "C1:D1", "E1:F1"],
    ],
    [["主机名", "IP地址", "登录信息"], ["", "内网", "账号", "端口", "备注", "其他"], []],
    [
      ["Server", "", "Access", "", "BMC"],
      ["Name", "IP", "User", "Port", "User", "Port"],
      ["A1:B1", "C1:D1", "E1:F1"],
    ],
  ])("joins the headings %j and %j", async (upper, lower, merged) => {
    const x = createWorkbook({ A: [upper, lower, [...row, "other", 5432]] }, { merged });
    expect(await read({ x })).toMatchObject({ hosts: [login], errors: [] });
  });

  it("gives the chosen sheets, and protects the hosts of the others from removal", async () => {
    const files = {
      x: createWorkbook({
        A: [headings, row],
        B: [
          ["IP", "Name"],
          ["192.0.2.8", "pg2"],
        ],
      }),
    };
    expect((await read(files, { sheets: ["A", "B"] })).hosts).toEqual([login, "pg2=192.0.2.8"]);
    expect(await read(files, { sheets: ["B"] })).toMatchObject({
      hosts: ["pg2=192.0.2.8"],
      found: { unreadHosts: expect.arrayContaining(["pg1"]) },
    });
    expect((await read(files, { sheets: ["C"] })).errors).toEqual(["sheet-unknown"]);
  });
});

it.each([
  ["after the user", "主机名,IP,账号\npg1,192.0.2.7,dba/s3cret", ["pg1=dba@192.0.2.7"], ["user-with-password"]],
  ["after a colon", "Name,IP,User\npg1,192.0.2.7,dba:s3cret", ["pg1=dba@192.0.2.7"], ["user-with-password"]],
  [
    "as a private key",
    'Name,IP,SSH_KEY\npg1,192.0.2.7,"-----BEGIN PRIVATE KEY-----\ns3cret/x"',
    ["pg1=192.0.2.7"],
    ["key-elsewhere"],
  ],
  ["in the key column", "Name,IP,密钥\npg1,192.0.2.7,s3cret", ["pg1=192.0.2.7"], ["key-elsewhere"]],
  ["under another heading", "Name,IP,PW\npg1,192.0.2.7,s3cret", ["pg1=192.0.2.7"], ["csv-column"]],
  [
    "in a connection string",
    "Name,IP,Conninfo\npg1,192.0.2.7,user=a password=s3cret",
    ["pg1=192.0.2.7"],
    ["csv-column"],
  ],
  [
    "after full-width letters",
    "Name,IP,User\npg1,192.0.2.7,ｄｂａ／s3cret",
    ["pg1=dba@192.0.2.7"],
    ["user-with-password"],
  ],
  ["in an address", "Name,IP\npg1,dba/s3cret@192.0.2.7", [], []],
  ["in a jump host", "Name,IP,Jump\npg1,192.0.2.7,hop:s3cret@gate.test", [], []],
  ["without headings", "192.0.2.7,22,dba,s3cret\n", [], []],
  ["in what looks like /etc/hosts", "192.0.2.7 root s3cret\n", [], []],
])("neither imports nor shows a secret %s", async (_where, x, hosts, notes) => {
  const result = await read({ x });
  expect(result).toMatchObject({ hosts, notes });
  expect(JSON.stringify(result)).not.toContain("s3cret");
});

it("keeps a user name that tells a bastion host its target", async () => {
  const x = "Name,IP,User\npg1,192.0.2.1,ops/192.0.2.7/dba";
  expect(await read({ x })).toMatchObject({ hosts: ["pg1=ops/192.0.2.7/dba@192.0.2.1"], notes: [] });
});

it.each([
  ["OpenStack's networks", "| ID | Name | Networks |\n| a1 | pg1 | lan=192.0.2.7 |"],
  ["OpenStack's networks as CSV", `"Name","Networks"\n"pg1","{'lan': ['192.0.2.7']}"`],
  [
    "the AWS CLI's title",
    "--------\n| DescribeInstances |\n+--+--+\n| Name | PrivateIp |\n+--+--+\n| pg1 | 192.0.2.7 |",
  ],
  [
    "the Azure CLI's ruler",
    "Name    PowerState    PublicIps    Fqdns\n------  ------------  -----------  -------\npg1     VM running    192.0.2.7",
  ],
  ["plural headings", "VirtualMachine,PrivateIPAddresses\npg1,192.0.2.7"],
  ["both IP versions", "NAME   IPV4        IPV6\npg1    192.0.2.7   2001:db8::/64"],
  [
    "NetBox's three addresses",
    "Name,IP Address,IPv4 Address,IPv6 Address\npg1,192.0.2.7/24,192.0.2.7/24,2001:db8::7/64",
  ],
  ["an interface", "| NAME | IPV4 |\n| pg1 | 192.0.2.7 (eth0) |"],
  ["Markdown", "The hosts.\n\n| **Host** | IP |\n|--|--|\n| [pg1](https://wiki.test) | `192.0.2.7` |\n\nAsk first."],
  ["Jira's headings", "||Host||IP||\n|pg1|192.0.2.7|"],
  ["psql's prompts", "db=# table hosts;\n name | ip\n---+---\n pg1 | 192.0.2.7\n(1 row)\n\ndb=# \\q"],
  ["a name and an ID", "名称/ID,私有IP地址\npg1,192.0.2.7"],
  ["a hypervisor", "VM,DNS Name,Primary IP Address,Host\npg1,pg1.test,192.0.2.7,esx1.test"],
  ["a service's port in the address", "| Member | Host |\n| pg1 | 192.0.2.7:5432 |"],
  ["a service's port in a column", "Name,IP,Port\npg1,192.0.2.7,3306"],
  ["Zabbix's interface", "Host name,Interface\npg1,192.0.2.7:10050"],
  ["a protocol version", "Node  Address         Protocol\npg1   192.0.2.7:8301  2"],
])("reads another tool's table with %s", async (_what, x) => {
  expect(await read({ x })).toMatchObject({ hosts: ["pg1=192.0.2.7"], errors: [] });
});

it("takes a service's port for SSH if the heading or the operator says so", async () => {
  const hosts = ["pg1=192.0.2.7:3306"];
  expect(await read({ x: "Name,IP,SSH Port\npg1,192.0.2.7,3306" })).toMatchObject({ hosts });
  const columns = [{ column: "Port", meaning: "port" }];
  expect(await read({ x: "Name,IP,Port\npg1,192.0.2.7,3306" }, { columns })).toMatchObject({ hosts });
});

it.each([
  ["second-table", "Host,IP,User\npg1,192.0.2.7,dba\n\nHost,User,IP\npg2,dba,192.0.2.8"],
  ["address-invalid", "Host,IP,User\n生产环境,,\npg1,192.0.2.7,dba"],
  ["formula-failed", "Host,IP,User\npg1,192.0.2.7,dba\npg2,192.0.2.8,#REF!"],
  [
    "route-unknown",
    "Name;NodeType;Hostname;Username;SSHTunnelConnectionName\ndb;Container;;;\npg1;Connection;192.0.2.7;dba;\npg2;Connection;192.0.2.8;dba;pg1",
  ],
])("leaves out part of a table with %s", async (code, x) => {
  expect(await read({ x })).toMatchObject({ hosts: ["pg1=dba@192.0.2.7"], errors: [code] });
});

describe("what a workbook displays", () => {
  const A = [
    ["Host", "IP", "Private IP"],
    ["pg1", "OLD", "192.0.2.7"],
  ];

  it("has no hidden columns", async () => {
    const editXml = (xml) => xml.replace("<sheetData>", '<cols><col min="2" max="2" hidden="1"/></cols>$&');
    expect(await read({ x: createWorkbook({ A }, { editXml }) })).toMatchObject({
      hosts: ["pg1=192.0.2.7"],
      notes: ["columns-hidden"],
    });
  });

  it.each([' t="e"><f>X</f><v>#N/A</v>', "><f>X</f><v/>"])("has no value in the cell %s", async (cell) => {
    const editXml = (xml) => xml.replace(' t="inlineStr"><is><t>OLD</t></is>', cell);
    const x = createWorkbook({ A }, { editXml });
    expect(await read({ x })).toMatchObject({ hosts: [], errors: ["formula-failed"] });
  });

  it("may start with a list of changes", async () => {
    const Changes = [
      ["User", "Name"],
      ["ann", "First draft"],
    ];
    const x = createWorkbook({ Changes, Hosts: A.map((cells) => cells.toSpliced(1, 1)) });
    expect((await read({ x })).hosts).toEqual(["pg1=192.0.2.7"]);
  });
});

it.each(["Name,Rack\npg1,r4", "Name,Login,Owner\npg1,,ann"])("takes the names of %j for hosts", async (x) => {
  expect((await read({ x })).hosts).toEqual(["pg1=pg1"]);
});

it("does not quote an ssh command that it cannot read", async () => {
  const result = await read({ x: "ssh dba@pg1\nsshpass -p s3cret ssh dba@pg2\n" });
  expect(result).toMatchObject({ hosts: ["pg1=dba@pg1"], errors: ["ssh-command"] });
  expect(JSON.stringify(result)).not.toContain("s3cret");
});
