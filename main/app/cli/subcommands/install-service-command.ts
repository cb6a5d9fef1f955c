import { spawnSync } from "node:child_process";
import { existsSync, realpathSync } from "node:fs";
import { dirname, join } from "node:path";
import { createMessage } from "../../../../contract/i18n/message";
import { teamRoles } from "../../../../contract/model/ssh/server";
import { getRoleGroup } from "../../../../contract/ipc/roles";
import { attachSocketName, defaultAttachDirectory } from "../../attach/tickets";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import { failCommand } from "../context";
import type { StandaloneCommand } from "../definition";

/**
 * Keeps an existing account, key and unit. Before version 246, systemd can miss a message from `systemd-notify`, and its
 * watchdog would then kill a healthy service.
 */
function buildInstallScript(program: readonly string[]): string {
  const execStart = program.map((word) => JSON.stringify(word).replace(/[%$]/g, "$&$&")).join(" ");
  return `set -e; cd /; umask 022; PATH=$PATH:/usr/sbin:/sbin
for group in ${teamRoles.map(getRoleGroup).join(" ")}; do getent group $group >/dev/null || groupadd --system $group; done
getent group evenkeel >/dev/null || groupadd --system evenkeel
getent passwd evenkeel >/dev/null || useradd --system --gid evenkeel --create-home --home-dir /var/lib/evenkeel-watch --shell /bin/sh evenkeel
runuser -u evenkeel -- ${quoteShellArgs(program)} --version >/dev/null
runuser -u evenkeel -- sh -ec 'umask 077; mkdir -p ~/.ssh; key=~/.ssh/id_ed25519
  [ -e $key ] || ssh-keygen -q -t ed25519 -N "" -f $key; ssh-keygen -y -P "" -f $key'
unit=/etc/systemd/system/evenkeel-watch.service
systemctl cat evenkeel-watch >/dev/null 2>&1 || cat >$unit <<'END'
[Unit]
Description=Evenkeel cluster monitoring and automatic recovery
Wants=network-online.target
After=network-online.target
[Service]
User=evenkeel
ExecStart=${execStart} watch
KillMode=mixed
Restart=on-failure
RestartSec=60
[Install]
WantedBy=multi-user.target
END
mkdir -p $unit.d
printf '%s\\n' '[Service]' RuntimeDirectory=evenkeel Environment=EVENKEEL_ATTACH_DIRECTORY=${defaultAttachDirectory} >$unit.d/10-team.conf
set -- $(systemctl --version)
[ "$2" -lt 246 ] || printf '%s\\n' NotifyAccess=all WatchdogSec=300 >>$unit.d/10-team.conf
systemctl daemon-reload
systemctl --quiet enable --now evenkeel-watch
for second in $(seq 60); do [ ! -S ${defaultAttachDirectory}/${attachSocketName} ] || break; sleep 1; done`;
}

/** Returns a text that differs whenever the installation script has changed something. */
function readInstalledState(): string {
  const script = `getent group evenkeel ${teamRoles.map(getRoleGroup).join(" ")}; ls ~evenkeel/.ssh/id_ed25519
systemctl cat evenkeel-watch; systemctl is-enabled evenkeel-watch; systemctl is-active evenkeel-watch`;
  return spawnSync("/bin/sh", ["-c", script], { encoding: "utf8" }).stdout;
}

function findOwnProgram(): readonly string[] {
  if (!("electron" in process.versions)) return [process.execPath, realpathSync(process.argv[1] ?? "")];
  return [process.env.APPIMAGE ?? join(dirname(realpathSync(process.execPath)), "resources/bin/evenkeel")];
}

export const installServiceCommand: StandaloneCommand = {
  name: "install-service",
  arguments: "",
  options: ["dry-run"],
  examples: ["install-service --dry-run", "install-service"],
  access: "none",
  run: (output, _args, options) => {
    const { deps, translate } = output;
    const script = buildInstallScript(findOwnProgram());
    if (options["dry-run"]) {
      output.data({ script });
      for (const line of script.split("\n")) deps.out(line);
      return 0;
    }
    if (process.getuid?.() !== 0 || !existsSync("/run/systemd/system"))
      return failCommand(output, createMessage("attach/install.needs-root"));
    const before = readInstalledState();
    const { status, stdout, stderr, error } = spawnSync("/bin/sh", ["-c", script], {
      encoding: "utf8",
      env: { PATH: process.env.PATH },
    });
    if (status !== 0)
      return failCommand(output, createMessage("attach/install.failed", { problem: error?.message ?? stderr.trim() }));
    if (!existsSync(join(defaultAttachDirectory, attachSocketName)))
      return failCommand(output, createMessage("attach/install.not-listening"));
    output.data({
      publicKey: stdout.trim(),
      groups: teamRoles.map(getRoleGroup),
      changed: readInstalledState() !== before,
    });
    deps.out(translate(createMessage("attach/install.done")));
    deps.out(stdout.trim());
    return 0;
  },
};
