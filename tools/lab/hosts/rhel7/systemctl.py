#!/usr/bin/python3
"""Gives the host's systemctl the options, properties and output of RHEL 7.9's systemd 219."""
import getopt
import os
import subprocess
import sys

REAL = "/usr/bin/systemctl"
SHORT_OPTIONS = "ht:p:alqfs:H:M:n:o:ir"
LONG_OPTIONS = """after all before fail failed force full global help host= ignore-dependencies ignore-inhibitors irreversible
job-mode= kill-who= lines= machine= no-ask-password no-block no-legend no-pager no-reload no-wall now output= plain preset-mode=
property= quiet recursive reverse root= runtime show-types signal= state= system type= user version""".split()
# Only those that a monitoring tool is likely to ask for. Check systemd 219's dbus-*.c before adding one.
PROPERTIES = """ActiveEnterTimestamp ActiveEnterTimestampMonotonic ActiveState After Before BindsTo BoundBy CanStart CanStop
ConflictedBy Conflicts ConsistsOf ControlGroup ControlPID Description DropInPaths Environment EnvironmentFiles ExecMainCode
ExecMainExitTimestamp ExecMainPID ExecMainStartTimestamp ExecMainStatus ExecReload ExecStart ExecStartPost ExecStartPre ExecStop
ExecStopPost FragmentPath Group Id KillMode LoadState MainPID Names NeedDaemonReload PartOf PIDFile RefuseManualStart
RefuseManualStop RemainAfterExit RequiredBy Requires Requisite Restart RestartUSec Result RootDirectory SourcePath StopWhenUnneeded SubState
TasksCurrent TimeoutStartUSec TimeoutStopUSec TimersCalendar Transient Type Unit UnitFileState User WantedBy Wants
Where WorkingDirectory""".split()


def convert(line):
    name, _, value = line.partition("=")
    if name == "EnvironmentFiles":
        return f"EnvironmentFile={value}"
    return "TimersCalendar=[unprintable]" if name == "TimersCalendar" else line


def show(arguments, wanted):
    """An unknown property makes the command fail after it has printed the first unit."""
    shown = subprocess.run([REAL, *arguments], stdout=subprocess.PIPE, text=True, check=False)
    has_unknown = any(name not in PROPERTIES for name in wanted)
    for line in shown.stdout.splitlines():
        if line == "" and has_unknown:
            break
        if line == "" or line.partition("=")[0] in PROPERTIES:
            print(convert(line))
    return 1 if has_unknown else shown.returncode


try:
    options, words = getopt.gnu_getopt(sys.argv[1:], SHORT_OPTIONS, LONG_OPTIONS)
except getopt.GetoptError as error:
    sys.exit(f"systemctl: unrecognized option '{error.opt}'")
if ("--version", "") in options:
    print("systemd 219")
elif words[:1] == ["show"]:
    lists = [value for option, value in options if option in ("-p", "--property")]
    sys.exit(show(sys.argv[1:], [name for names in lists for name in names.split(",")]))
else:
    os.execv(REAL, ["systemctl", *sys.argv[1:]])
