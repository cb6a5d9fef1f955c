import { quoteShellArgs } from "../quote";

// A Perl program that relays bytes between its stdin/stdout and a Unix socket. Given the arguments ROOT PATH MARK, it
// connects to the socket at PATH and then prints MARK. If ROOT is a container's root, it first calls chroot so that
// symlinks such as /var/run resolve inside the container. It then also switches to the socket owner's account, to pass
// peer authentication.

const perlRelay = String.raw`use Socket; my ($root, $path, $mark) = @ARGV;
if ($root ne "/") { chroot($root) && chdir("/") or die "$!\n"; my @file = stat($path) or die "$!\n"; ($<, $>) = @file[4, 4]; }
socket(S, AF_UNIX, SOCK_STREAM, 0) && connect(S, sockaddr_un($path)) or die "$!\n";
syswrite(STDOUT, "\n$mark\n");
sub copy { my ($from, $to) = @_; sysread($from, my $bytes, 65536) or exit;
 while (length $bytes) { substr($bytes, 0, syswrite($to, $bytes) || exit) = ""; } }
my $both = ""; vec($both, $_, 1) = 1 for 0, fileno(S);
while (select(my $ready = $both, undef, undef, undef) > 0) {
 copy(\*STDIN, \*S) if vec($ready, 0, 1); copy(\*S, \*STDOUT) if vec($ready, fileno(S), 1); }`;

const pythonRelay = String.raw`import os, select, socket, sys
root, path, mark = sys.argv[1:]
try:
 if root != "/": os.chroot(root); os.chdir("/"); os.setuid(os.stat(path).st_uid)
 server = socket.socket(socket.AF_UNIX); server.connect(path)
except EnvironmentError as error: sys.exit(error.strerror)
os.write(1, ("\n%s\n" % mark).encode())
while True:
 for source in select.select([0, server.fileno()], [], [])[0]:
  data = os.read(source, 65536)
  if not data: sys.exit()
  while data: data = data[os.write(1 if source else server.fileno(), data):]`;

/**
 * The interpreters to try for the relay. Debian always has Perl, RHEL 7 has python, RHEL 8 has platform-python, and
 * later releases have python3.
 */
const relayPrograms = ["perl", "python3", "/usr/libexec/platform-python", "python"] as const;

/**
 * Builds a script that replaces the remote shell with a relay to a Unix socket. The script is one compound command, so
 * the shell reads all of it before the relay takes over stdin.
 */
export function buildRelayScript(
  root: string,
  path: string,
  mark: string,
  programs: readonly string[] = relayPrograms,
): string {
  const args = quoteShellArgs([root, path, mark]);
  return `{ for program in ${quoteShellArgs(programs)}; do command -v "$program" >/dev/null || continue
 case $program in perl) exec perl -e ${quoteShellArgs([perlRelay])} ${args} ;; *) exec "$program" -c ${quoteShellArgs([pythonRelay])} ${args} ;; esac
done; echo "neither perl nor python3 is installed" >&2; exit 127; }\n`;
}
