#!/bin/sh
# Runs on a host: takes raftzab from the cache or from standard input, and starts it as an agent. ssh.go appends the call of
# main. A shell may read ahead, so nothing follows that call until this script asks for it.

say() { echo "raftzab: $*"; }

fail() {
	say "$@"
	exit 1
}

matches() { [ "$(sha256sum 2>/dev/null <"$1")" = "$sum  -" ]; } 2>/dev/null

# Commands of ssh read no ~/.profile. A child reads it here, so that it cannot end this script, hold it up or take its input.
read_profile() {
	# shellcheck disable=SC2016 # the child expands them
	values=$(timeout 5 "$(command -v bash || echo sh)" -c '. "$HOME/.profile" >/dev/null; set +u
		printf "%s|" "$TMPDIR" "$JAVA_HOME" "$XDG_CACHE_HOME"' </dev/null 2>/dev/null)
	for name in TMPDIR JAVA_HOME XDG_CACHE_HOME; do
		[ -z "${values%%|*}" ] || export "$name=${values%%|*}"
		values=${values#*|}
	done
}

# Hosts may share the cache over NFS, where a program dies when another host removes the last name of its file. So each agent
# runs under a name of its own: a hard link, or a copy if the file system has no links.
take() {
	part=$(mktemp "$cache/part-XXXXXX") && { ln -f "$cache/$sum" "$part" || cp "$cache/$sum" "$part"; } && matches "$part"
} 2>/dev/null

# publish replaces only a damaged file.
publish() { ln "$part" "$1" || matches "$1" || ln -f "$part" "$1" || cp "$part" "$1"; } 2>/dev/null

# receive gives up after 10 s of silence, as the agent does. Another host may fill the same cache meanwhile.
receive() {
	rm -f "$part"
	part=$(mktemp "$cache/part-XXXXXX") || fail cache "$cache"
	say send
	while [ "$size" -gt 0 ]; do
		block=$((size < 262144 ? size : 262144))
		timeout 10 dd bs="$block" count=1 iflag=fullblock status=none >>"$part"
		status=$?
		[ "$status" = 0 ] || fail cache "$cache"
		size=$((size - block))
	done
	matches "$part" || fail cache "$cache"
	publish "$cache/$sum"
}

# After a silence (124 from timeout or from the agent), sshd would wait for many minutes. It is ended, unless it has other sessions.
clean_up() {
	rm -rf "$part" "$scratch" || { sleep 1 && rm -rf "$scratch"; }
	if [ "$status" = 124 ] && grep -qs ^sshd "/proc/$PPID/comm" && [ "$(cat "/proc/$PPID/task/$PPID/children")" = "$$ " ]; then
		kill "$PPID"
	fi
}

main() {
	sum=$1 size=$2 part='' scratch='' status=0
	umask 077
	trap clean_up EXIT
	trap 'exit 1' HUP INT TERM PIPE
	[ "$(uname -sm)" = "$3" ] || fail architecture "$(uname -sm)"
	say begin
	read_profile
	cache=${XDG_CACHE_HOME:-$HOME/.cache}/raftzab/hosts
	# Under the POSIX locale, which ssh often gives, Java cannot open a path with other characters than ASCII.
	[ "$(locale charmap 2>&1)" = UTF-8 ] || export LC_ALL=C.UTF-8 2>/dev/null
	# shellcheck disable=SC3067 # dash, bash and BusyBox all have -O
	{ mkdir -p "$cache" && [ -O "$cache" ] && chmod 700 "$cache"; } || fail cache "$cache"
	# A file in use has a second link, and a new link renews its ctime.
	find "$cache/" -type f \( -mtime +30 -links 1 ! -name "$sum" -o -ctime +30 \) -delete 2>/dev/null
	take || receive
	{ chmod 700 "$part" && [ -x "$part" ]; } || fail noexec "$cache"
	scratch=$(mktemp -d "${TMPDIR:-/tmp}/raftzab-host-XXXXXX") || fail scratch "${TMPDIR:-/tmp}"
	say start
	TMPDIR=$scratch "$part" node "$4"
	status=$?
}
