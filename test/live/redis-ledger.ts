import type { Lab } from "../../tools/lab/start-lab";

/** Appends numbered entries on every server that accepts them, so that writes to a second master are counted too. */
const client = `
import os, socket, sys, time
key, password, *addresses = sys.argv[1:]
links, number = {}, 0
def send(link, *words):
    link.write(b"*%d\\r\\n" % len(words) + b"".join(b"$%d\\r\\n%s\\r\\n" % (len(w), w.encode()) for w in words))
    link.flush()
    return link.readline()
while not os.path.exists("/tmp/stop-" + key):
    for address in addresses:
        number += 1
        try:
            if address not in links:
                host, port = address.split(":")
                links[address] = socket.create_connection((host, int(port)), 1).makefile("rwb")
                if password: send(links[address], "AUTH", password)
            if send(links[address], "RPUSH", key, str(number)).startswith(b":"): print(number, flush=True)
        except OSError:
            links.pop(address, None)
    time.sleep(0.02)
`;

export interface Ledger {
  /** Stops the client and returns the entries that a server acknowledged and that `readCommand` (a redis-cli call) does not find. */
  findLost(host: string, readCommand?: string): Promise<readonly string[]>;
}

let ledgers = 0;

/** Resolves once the client has had a write acknowledged. */
export async function startLedger(
  lab: Lab,
  host: string,
  addresses: readonly string[],
  { password = "", key = `ledger${(ledgers += 1)}` } = {},
): Promise<Ledger> {
  const file = `'/tmp/${key}'`;
  await lab.run(
    host,
    `cat > /tmp/ledger.py <<'END'\n${client}\nEND
setsid flock ${file}.lock python3 /tmp/ledger.py '${key}' '${password}' ${addresses.join(" ")} >${file} 2>&1 </dev/null &
for i in $(seq 200); do [ -s ${file} ] && exit; sleep 0.1; done; exit 1`,
  );
  return {
    findLost: async (reader, readCommand = "redis-cli") => {
      const acknowledged = await lab.run(host, `touch '/tmp/stop-${key}'; flock ${file}.lock cat ${file}`);
      const stored = new Set((await lab.run(reader, `${readCommand} lrange '${key}' 0 -1`)).split("\n"));
      return acknowledged.split("\n").filter((entry) => entry !== "" && !stored.has(entry));
    },
  };
}
