/**
 * This file builds shell functions that print selected properties of Hadoop's *-site.xml files. Filtering happens on
 * the host, because the files contain object store keys and passwords. The functions use only shell builtins, because
 * they run during regular polling. The `hx_` prefix avoids name clashes in the host's persistent shell.
 */
import { absenceCheckScript, syntaxCheckScript } from "./site-syntax";

/**
 * Defines the shell function `hx_fence`, which strips the arguments from Hadoop's configured fencing commands. The
 * arguments may be secret, because tools that power off a host take passwords as arguments.
 */
const redactFencingScript = `hx_fence() {
  hx_rest=$hx_plain$hx_nl hx_value=
  while case $hx_rest in *"&#10;"*) ;; *) false;; esac; do hx_rest=\${hx_rest%%"&#10;"*}$hx_nl\${hx_rest#*"&#10;"}; done
  while [ "$hx_rest" ]; do
    hx_one=\${hx_rest%%"$hx_nl"*} hx_rest=\${hx_rest#*"$hx_nl"}
    hx_one=\${hx_one#"\${hx_one%%[![:space:]]*}"}; hx_one=\${hx_one%"\${hx_one##*[![:space:]]}"}
    hx_arg=\${hx_one#*"("}; hx_arg=\${hx_arg%")"}
    case $hx_one in
      ""|"#"*) continue;;
      "shell(exit 0)"|sshfence) ;;
      "sshfence("*|"shell("*) case \${hx_arg%%[[:space:]]*} in
        *[!A-Za-z0-9_./:-]*) hx_arg=...;; "$hx_arg") ;; *) hx_arg="\${hx_arg%%[[:space:]]*} ...";; esac
        hx_one="\${hx_one%%"("*}($hx_arg)";;
      '\${'*"}") ;;
      *"("*) hx_one="\${hx_one%%[!A-Za-z0-9_.]*}(...)";;
      org.*|com.*) hx_one=\${hx_one%%[!A-Za-z0-9_.]*};;
      *) hx_one=...;;
    esac
    hx_value=$hx_value\${hx_value:+$hx_nl}$hx_one
  done
}`;

/**
 * Builds the shell function `hx_print`, which outputs the current Hadoop property if its name matches `patterns`. If
 * the value refers to other properties with `${...}`, those are output in another pass over the files.
 */
const buildPrintScript = (patterns: readonly string[]): string => `hx_print() {
  hx_name=\${hx_name#"\${hx_name%%[![:space:]]*}"}; hx_name=\${hx_name%%[[:space:]]*}
  case $hx_name in ${patterns.join("|")}) ;; *) case $hx_refs in *" $hx_name "*) ;; *) return 0;; esac;; esac
  case $hx_name:$hx_plain in dfs.ha.fencing.methods*|*"shell("*) hx_fence;; esac
  hx_out="$hx_out<property><name>$hx_name</name><value>$hx_value</value><final>$hx_final</final></property>$hx_nl"
  while case $hx_value in *'\${'*"}"*) ;; *) false;; esac; do
    hx_value=\${hx_value#*'\${'}; hx_one=\${hx_value%%"}"*}
    case $hx_refs in *" $hx_one "*) ;; *) hx_refs="$hx_refs$hx_one " hx_again=1;; esac
  done
}`;

const readAttributeScript = `hx_attr() {
  hx_got= hx_rest=$hx_tag
  while case $hx_rest in *=*[\\"\\']*) ;; *) false;; esac; do
    hx_one=\${hx_rest%%=*}; hx_one=\${hx_one%"\${hx_one##*[![:space:]]}"}; hx_rest=\${hx_rest#*=}
    hx_rest=\${hx_rest#"\${hx_rest%%[![:space:]]*}"}; hx_arg=\${hx_rest%"\${hx_rest#?}"}; hx_rest=\${hx_rest#?}
    [ "\${hx_one##*[[:space:]]}" != "$1" ] || hx_got=\${hx_rest%%"$hx_arg"*}
    hx_rest=\${hx_rest#*"$hx_arg"}
  done
}`;

/**
 * Defines the shell function `hx_text`, which appends text to the name, value or final flag of the Hadoop property
 * being parsed. `$1` is the plain text. The optional `$2` is the same text in XML form.
 */
const addTextScript = `hx_text() {
  case $hx_in in name) hx_name=$hx_name$1;; final) hx_final=$hx_final$1;; value) hx_value=$hx_value\${2-$1} hx_plain=$hx_plain$1;; esac
}`;

/**
 * Defines the shell function `hx_element`, which handles one XML tag and reads the included file if the tag is an
 * include. Its arguments are the current file, the include depth and the unparsed rest of the line, so that parsing can
 * resume after the include.
 */
const handleTagScript = `hx_element() {
  if [ "$hx_skip" ]; then case $hx_tag in /*include*) hx_skip=;; esac; return 0; fi
  hx_in=
  case \${hx_tag%%[[:space:]]*} in
    property) hx_attr name; hx_name=$hx_got; hx_attr final; hx_final=$hx_got; hx_attr value; hx_value=$hx_got hx_plain=$hx_got
      case $hx_tag in */) hx_print;; esac;;
    /property) hx_print; hx_name=;;
    name|value|final) case $hx_tag in */) ;; *) hx_in=\${hx_tag%%[[:space:]]*};; esac;;
    "!DOCTYPE") case $hx_tag in *ENTITY*) hx_out="$hx_out""unread $1$hx_nl";; esac;;
    /*) ;;
    include|*:include) hx_attr href; hx_got=\${hx_got#file://}; hx_got=\${hx_got#file:}
      case $hx_got in *://*) hx_out="$hx_out""unread $1$hx_nl"; return 0;; /*) hx_got=$hx_root$hx_got;; *) hx_got=\${1%/*}/$hx_got;; esac
      if [ -f "$hx_got" ] && [ -r "$hx_got" ] && [ "$2" -lt 8 ]; then
        set -- "$1" "$2" "$3" "$hx_tag" "$hx_open" "$hx_at" "$hx_done"; hx_file "$hx_got" $(($2 + 1))
        hx_path=$1 hx_line=$3 hx_mode= hx_open=$5 hx_at=$6 hx_done=$7
        case $4 in */) ;; *) hx_skip=1;; esac
      elif [ -e "$hx_got" ] || [ "\${hx_tag%/}" != "$hx_tag" ] || { [ -e "\${hx_got%/*}" ] && [ ! -x "\${hx_got%/*}" ]; }; then
        hx_out="$hx_out""unread $hx_got$hx_nl"
        ! hx_absent "$hx_got" || hx_bad include
      fi;;
  esac
}`;

const scanFileScript = `hx_file() {
  hx_mode= hx_in= hx_skip= hx_path=$1 hx_open= hx_at=0 hx_done= hx_begun=
  while IFS= read -r hx_line || [ "$hx_line" ]; do
    # A line is copied for each of its tags, so a long one costs the square of its length.
    hx_line=$hx_line$hx_nl hx_at=$((hx_at + 1)); hx_left=$((hx_left - \${#hx_line} * (1 + \${#hx_line} / 1000)))
    [ "$hx_left" -ge 0 ] || { hx_out="$hx_out""unread $1$hx_nl"; return 0; }
    while [ "$hx_line" ]; do case $hx_mode in
      comment) hx_begun=1; case \${hx_line%%"-->"*} in *--*|*-) hx_bad comment;; esac
        case $hx_line in *"-->"*) hx_line=\${hx_line#*"-->"} hx_mode=;; *) hx_line=;; esac;;
      cdata) hx_one=\${hx_line%%"]]>"*}; hx_text "$hx_one" "<![CDATA[$hx_one]]>"
        case $hx_line in *"]]>"*) hx_line=\${hx_line#*"]]>"} hx_mode=;; *) hx_line=;; esac;;
      tag) hx_one=\${hx_line%%[\\"\\'\\>]*}; hx_tag=$hx_tag$hx_one hx_line=\${hx_line#"$hx_one"}
        case $hx_line in
          ">"*) hx_line=\${hx_line#?} hx_mode=; hx_check_tag; hx_element "$1" "$2" "$hx_line";;
          ?*) hx_mode=\${hx_line%"\${hx_line#?}"}; hx_tag=$hx_tag$hx_mode hx_line=\${hx_line#?};;
        esac;;
      ?) hx_tag=$hx_tag\${hx_line%%"$hx_mode"*}
        case $hx_line in *"$hx_mode"*) hx_tag=$hx_tag$hx_mode hx_line=\${hx_line#*"$hx_mode"}; hx_mode=tag;; *) hx_line=;; esac;;
      *) hx_one=\${hx_line%%"<"*}; hx_text "$hx_one"; hx_check_text "$hx_one"; hx_line=\${hx_line#"$hx_one"}
        case $hx_line in
          "<!--"*) hx_mode=comment hx_line=\${hx_line#????};;
          "<![CDATA["*) hx_mode=cdata hx_line=\${hx_line#?????????};;
          ?*) hx_mode=tag hx_tag= hx_line=\${hx_line#?};;
        esac;;
    esac; done
  done <"$1"
  [ "$hx_mode$hx_open" = closed ] || hx_bad truncated
}`;

/**
 * Returns shell code that defines `hx_read ROOT FILE...`. That function prints the Hadoop properties whose names match
 * `patterns`, and `unread FILE` for each file that it cannot read. It follows includes, prefixing absolute paths with
 * ROOT, and leaves the referenced variable names in `$hx_refs`. Files beyond `maxCharacters` count as unread.
 */
export function buildSiteXmlFilterScript(patterns: readonly string[], maxCharacters = 2 ** 30): string {
  return `hx_nl='
'
${[syntaxCheckScript, absenceCheckScript, redactFencingScript, buildPrintScript(patterns), readAttributeScript, addTextScript, handleTagScript, scanFileScript].join("\n")}
hx_read() {
  hx_root=$1 hx_refs=" " hx_again=1; shift
  while [ "$hx_again" ]; do
    hx_again= hx_out= hx_left=${maxCharacters}
    for hx_site; do
      if [ -r "$hx_site" ]; then hx_file "$hx_site" 0; elif [ -e "$hx_site" ] || [ -L "$hx_site" ]; then hx_out="$hx_out""unread $hx_site$hx_nl"; fi
    done
  done
  printf %s "$hx_out"; hx_value= hx_plain= hx_tag= hx_rest= hx_got= hx_one= hx_arg=
}`;
}
