import { createMessage, type Message } from "../../../contract/i18n/message";
import type { HostSshClient } from "../../remote/ssh/access";

/**
 * A shell script that lists a host's running programs and listening TCP ports (state 0A). It omits kernel threads, and
 * omits arguments because they may contain secrets.
 */
const surveyScript = `echo "account $(id -un)"
for p in /proc/[0-9]*; do
 line=; read -r line <"$p/cmdline"; [ "$line" ] && read -r name <"$p/comm" && echo "program $name"
done 2>/dev/null | sort -u
cat /proc/net/tcp /proc/net/tcp6 2>/dev/null | sed -n 's/^ *[0-9]*: [0-9A-F]*:\\([0-9A-F]*\\) [0-9A-F:]* 0A .*/port \\1/p'
exit 0`;

/** Programs that every host runs, or that this script starts. */
const commonPrograms = /^(?:\(?systemd.*|\(sd-pam\)|sshd.*|(?:ba|da|z)?sh|sort|sudo|agetty|crond?|dbus-.*|rsyslogd)$/;
const maxListed = 40;

/** Describes the programs and listening ports of a host on which no cluster was found. Throws SshError. */
export async function describeHostProgramsAndPorts(access: HostSshClient): Promise<Message> {
  const { stdout } = await access.run(
    { argv: ["/bin/sh", "-c", surveyScript] },
    { deadlineMs: 15_000, maxBytes: 1 << 20 },
  );
  const values = (key: string): readonly string[] =>
    stdout.split("\n").flatMap((line) => (line.startsWith(`${key} `) ? [line.slice(key.length + 1)] : []));
  const ports = [...new Set(values("port").map((hex) => Number.parseInt(hex, 16)))].sort((one, other) => one - other);
  return createMessage("discover/seen", {
    node: access.node,
    account: values("account")[0] ?? "?",
    programs: formatList(values("program").filter((name) => !commonPrograms.test(name))),
    ports: formatList(ports.map(String)),
  });
}

function formatList(items: readonly string[]): string {
  return [...items.slice(0, maxListed), ...(items.length > maxListed ? ["…"] : [])].join(", ");
}
