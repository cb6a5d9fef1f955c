// Stands in for the agent service of OpenSSH for Windows, which Wine lacks. Usage: `agent.mjs PIPE KEY_FILE`.
import { readFileSync } from "node:fs";
import { createServer } from "node:net";
import ssh2 from "ssh2";

const key = ssh2.utils.parseKey(readFileSync(process.argv[3]));

function serveClient(client) {
  const protocol = new ssh2.AgentProtocol(false)
    .on("identities", (request) => protocol.getIdentitiesReply(request, [key]))
    .on("sign", (request, _publicKey, challenge) => protocol.signReply(request, key.sign(challenge)));
  client.on("error", console.error).pipe(protocol).pipe(client);
}

createServer(serveClient).listen(process.argv[2], () => console.log("ready"));
