#!/bin/sh
# install.sh install|uninstall SERVER... serves the make targets of the same names, in the root of a clone.
# PREFIX and DESTDIR come from the environment, because make would split them at spaces and paste quotes into the shell.
set -e
action=$1
shift

# expand_home expands a leading tilde, which some shells leave alone in "make PREFIX=~/x".
expand_home() {
	case $1 in
	\~ | \~/*) printf '%s\n' "${HOME:?}${1#?}" ;;
	*) printf '%s\n' "$1" ;;
	esac
}

# Root installs for all users, and others install where go install does.
if [ -n "$BINDIR" ]; then
	bindir=$BINDIR
elif [ -n "$PREFIX" ]; then
	bindir=${PREFIX%/}/bin
elif [ "$(id -u)" = 0 ]; then
	bindir=/usr/local/bin
else
	bindir=$(${GO:-go} env GOBIN)
	gopath=$(${GO:-go} env GOPATH | cut -d: -f1)
	bindir=${bindir:-${gopath:?Go has no GOPATH, so set PREFIX}/bin}
fi
bindir=$(expand_home "$bindir")
case $bindir in /*) ;; *) bindir=$PWD/$bindir ;; esac
target=$(expand_home "$DESTDIR")$bindir

# raftzab finds the servers in its own directory.
for program in raftzab "$@"; do
	if [ "$action" = install ] && [ -e "bin/$program" ]; then
		mkdir -p -- "$target"
		install -m 755 -- "bin/$program" "$target/$program"
		printf 'installed %s\n' "$target/$program"
	elif [ "$action" = uninstall ] && [ -e "$target/$program" ]; then
		rm -f -- "$target/$program"
		printf 'removed %s\n' "$target/$program"
	elif [ "$program" = raftzab ]; then
		printf 'raftzab is not installed in %s\n' "$target"
	fi
done

if [ "$action" = install ] && [ -z "$DESTDIR" ]; then
	case ":$PATH:" in
	*":$bindir:"*) ;;
	*) printf 'to call it by its name, add %s to your PATH\n' "$bindir" ;;
	esac
fi
