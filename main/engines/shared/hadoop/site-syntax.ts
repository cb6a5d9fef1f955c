/**
 * Shell functions with which the site filter checks that a file is well-formed XML. They run on the host, because the
 * file may hold secrets, and report only `invalid LINE KIND FILE`. `hx_open` holds the open elements, `hx_at` the line
 * number, and `hx_done` is set once nothing more is to be reported about the file.
 */
export const syntaxCheckScript = `hx_bad() { [ "$hx_done" ] || hx_out="$hx_out""invalid $hx_at $1 $hx_path$hx_nl"; hx_done=1; }
hx_entities() {
  hx_rest=$1
  while case $hx_rest in *"&"*) ;; *) false;; esac; do
    hx_rest=\${hx_rest#*"&"}
    case $hx_rest in "amp;"*|"lt;"*|"gt;"*|"quot;"*|"apos;"*|"#"[0-9x]*";"*) ;; *) hx_bad ampersand;; esac
  done
}
hx_check_text() {
  case $hx_open in ""|closed) case $1 in *[A-Za-z0-9\\#\\>=:~-]*) hx_bad outside;; [[:space:]]*) hx_begun=1;; esac;;
    *) case $1 in *"&"*) hx_entities "$1";; esac;; esac
}
hx_check_attributes() {
  hx_rest=\${1#"$hx_one"}
  while case $hx_rest in *[![:space:]]*) ;; *) false;; esac; do
    hx_arg=\${hx_rest%%[\\"\\']*}; hx_rest=\${hx_rest#"$hx_arg"}
    case $hx_arg in *=*[![:space:]]*) hx_bad tag;; [[:space:]]*=*) ;; *) hx_bad tag;; esac
    hx_arg=\${hx_rest%"\${hx_rest#?}"}; hx_rest=\${hx_rest#?}; hx_rest=\${hx_rest#*"$hx_arg"}
  done
}
hx_check_tag() {
  hx_one=\${hx_tag%%[[:space:]]*}
  case $hx_tag in
    "?xml"[[:space:]]*) [ -z "$hx_begun" ] || hx_bad declaration; hx_check_attributes "\${hx_tag%"?"}";;
    "?"*) ;;
    "!DOCTYPE"*) hx_done=1;;
    *"<"*|""|[[:space:]0-9!=.-]*) hx_bad tag;;
    /*) case $hx_open in *" \${hx_one#/}") hx_open=\${hx_open%" "*}; hx_open=\${hx_open:-closed};; *) hx_bad nesting;; esac;;
    *) [ "$hx_open" != closed ] || hx_bad outside
      case $hx_tag in *[[:space:]]*) hx_check_attributes "\${hx_tag%/}"; hx_entities "$hx_tag";; *[=,\\"]*) hx_bad tag;; esac
      case $hx_tag in */) hx_open=\${hx_open:-closed};; *) hx_open="$hx_open $hx_one";; esac;;
  esac
  hx_begun=1
}`;

/** Defines `hx_absent PATH`, which succeeds only if the path is known not to exist. A closed directory may hide it. */
export const absenceCheckScript = `hx_absent() {
  hx_rest=$1; while [ "$hx_rest" ] && [ ! -e "$hx_rest" ]; do
    [ ! -L "$hx_rest" ] || return 1
    case $hx_rest in */*) hx_rest=\${hx_rest%/*};; *) return 1;; esac
  done
  [ "$hx_rest" != "$1" ] && [ -x "$hx_rest/" ]
}`;

export interface SyntaxFault {
  readonly file: string;
  readonly line: number;
  readonly mistake: string;
}

/** Parses lines such as `invalid 31 nesting /etc/hadoop/conf/hdfs-site.xml`. */
export function parseSyntaxFaults(text: string): readonly SyntaxFault[] {
  return [...text.matchAll(/^invalid (\d+) (\w+) (.+)$/gm)].map(([, line, mistake = "", file = ""]) => ({
    file,
    line: Math.max(1, Number(line)),
    mistake,
  }));
}
