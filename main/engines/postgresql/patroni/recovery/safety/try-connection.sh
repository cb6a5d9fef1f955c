# shellcheck shell=sh
# Opens a replication connection to host $2 and port $3 as the Patroni of the data directory $1 would have it made, and prints
# the result for `tryWithClient`. $4 lists the passwords to try, `loaded` and `saved`; or it is `programs`, to check only
# for a program that copies a leader. It runs under Patroni's own Python, which can read its YAML. No password leaves the host.
program=$(
  cat <<'END'
import glob, os, re, shlex, shutil, subprocess, sys, yaml
process, data, host, port, mode = sys.argv[1:]
def read_words(name):
    with open(process + "/" + name, "rb") as file:
        return os.fsdecode(file.read()).rstrip("\0").split("\0")
def merge(into, other):
    for key, value in (other or {}).items():
        into[key] = merge(into.get(key) or {}, value) if isinstance(value, dict) else value
    return into
def finish(*words):
    print(*words)
    sys.exit()
env = dict(word.split("=", 1) for word in read_words("environ") if "=" in word)
if os.access(process + "/cwd", os.X_OK):
    os.chdir(process + "/cwd")
path = read_words("cmdline")[-1]
files = sorted(glob.glob(path + "/*.yml") + glob.glob(path + "/*.yaml")) if os.path.isdir(path) else [path]
config = merge({}, yaml.safe_load(env.get("PATRONI_CONFIGURATION", "")))
for name in files:
    if os.path.isfile(name) and not re.search(r"patroni(\.py)?$", name):
        merge(config, yaml.safe_load(open(name, "rb")))
server = config.get("postgresql") or {}
def get_setting(name):
    return env.get("PATRONI_POSTGRESQL_" + name.upper()) or server.get(name) or ""
if os.path.realpath(get_setting("data_dir")) != os.path.realpath(data):
    sys.exit(1)

def get_program(method):
    if method == "basebackup":
        return os.path.join(get_setting("bin_dir"), (server.get("bin_name") or {}).get("pg_basebackup", "pg_basebackup"))
    return shlex.split((server.get(method) or {}).get("command", method))[0]
if mode == "programs":
    programs = [get_program(method) for method in server.get("create_replica_methods") or ["basebackup"]]
    is_found = any(shutil.which(program, path=env.get("PATH")) for program in programs)
    finish("ready" if is_found else "no-program " + ", ".join(programs))

login = dict((server.get("authentication") or {}).get("replication") or server.get("replication") or {})
login.update({name[20:].lower(): value for name, value in env.items() if name.startswith("PATRONI_REPLICATION_")})
user = str(login.pop("username"))
passwords = dict.fromkeys(["saved", "loaded"], login.pop("password", None))
# Patroni keeps the password that it has loaded in this file. The configuration may have been edited without a reload.
passfile = get_setting("pgpass") or os.path.expanduser("~/pgpass")
for line in open(passfile).read().splitlines() if os.path.isfile(passfile) else []:
    fields = [re.sub(r"\\(.)", r"\1", field) for field in re.findall(r"(?:[^:\\]|\\.)+", line)]
    if len(fields) == 5 and fields[3] == user:
        passwords["loaded"] = fields[4]
psql = shutil.which("psql", path=os.pathsep.join([get_setting("bin_dir"), env.get("PATH", "")]))
if psql is None:
    finish("untried no-client")
key_password = login.pop("sslpassword", None)
login.update(host=host, port=port, user=user, dbname="replication", replication="true", connect_timeout=5)
login.update(application_name="evenkeel_connection_test")
connection = " ".join("%s='%s'" % (key, re.sub(r"(['\\])", r"\\\1", str(value))) for key, value in login.items())
env["LC_ALL"] = "C"
# No variable holds a key's password, and a command line is public, so it goes through a service file on the standard input.
service = "" if key_password is None else "[evenkeel]\nsslpassword=%s\n" % key_password
if service:
    env.update(PGSERVICE="evenkeel", PGSERVICEFILE="/dev/stdin")
os.chdir(data if os.access(data, os.X_OK) else "/")
for password in dict.fromkeys(passwords[name] for name in mode.split()):
    if password is not None:
        env["PGPASSWORD"] = str(password)
    command = [psql, "-XwAt", "-d", connection, "-c", "IDENTIFY_SYSTEM"]
    result = subprocess.run(command, env=env, input=service.encode(), stdout=subprocess.DEVNULL, stderr=subprocess.PIPE)
    if result.returncode == 0:
        finish("connected")
finish("failed", result.stderr.decode("ascii", "ignore"))
END
)
for process in /proc/[0-9]*; do
  words=$(tr '\0' '\n' <"$process/cmdline") || continue
  printf '%s\n' "$words" | sed -n 2,4p | grep -Eq '(^|/)patroni(\.py)?$' || continue
  python=$(printf '%s\n' "$words" | head -n 1)
  case ${python##*/} in
    python*) ;;
    *) continue ;;
  esac
  modules=$(tr '\0' '\n' <"$process/environ" | sed -n 's/^PYTHONPATH=//p')
  # Python would import modules from the working directory. Its errors are dropped, since they can quote the YAML.
  cd / && PYTHONPATH=$modules "$python" -c "$program" "$process" "$@" </dev/null && exit
done 2>/dev/null
echo untried no-settings
