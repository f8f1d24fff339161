# Restores the terminal on standard output, unless the first line of standard input is "done". Any other input is the report of a crash.
# $1 is the file for that report.
trap '' INT QUIT TSTP TTOU
IFS= read -r first
[ "$first" != done ] || exit 0
# The program is still blocked on the rest of its report, so its shell finds the terminal in order.
stty icanon echo isig iexten opost icrnl ixon brkint <&1
umask 077
[ -z "$first" ] || { printf '%s\n' "$first" && cat; } >"$1"
# Bubble Tea's modes: keyboard protocols, mouse, paste, graphemes, synchronised output, alternate screen, wrapping, cursor, colours.
printf '\033[=0;1u\033[>4m\033[?1002l\033[?1006l\033[?2004l\033[?2027l\033[?2026l\033[?1049l\033[?7h\033[?25h\033[m'
[ -z "$first" ] || printf '\nkdrill has crashed, see %s\n%s\n' "$1" "$first"
