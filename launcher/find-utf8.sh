#!/bin/sh
# Prints an installed UTF-8 locale if the current locale is ASCII-only, as with LC_ALL=C or an empty environment.
# Prints nothing if the current locale is usable or there is no alternative.
case ${1:-} in -h | --help) exec sed -n '1d;/^#/!q;s/^# \{0,1\}//p' "$0" ;; esac
if ! command -v locale >/dev/null 2>&1; then
  echo C.UTF-8 # a C library without this command supports only UTF-8
  exit
fi
case $(locale charmap 2>/dev/null) in
  ANSI_X3* | US-ASCII | ASCII | 646 | '') ;;
  *) exit ;;
esac
for name in C.UTF-8 en_US.UTF-8 $(locale -a 2>/dev/null | grep -i 'utf-*8$'); do
  if [ "$(LC_ALL=$name locale charmap 2>/dev/null)" = UTF-8 ]; then
    printf '%s\n' "$name"
    exit
  fi
done
