#!/bin/sh
# Prints the folder for the temporary files of tests: /dev/shm if it has 8 GiB free and programs can run there, or else /tmp.
free=$(df -Pk /dev/shm 2>/dev/null | awk 'NR == 2 { print $4 }')
if [ "${free:-0}" -ge 8388608 ] && [ -w /dev/shm ] && ! grep -qs ' /dev/shm .*noexec' /proc/mounts; then
	echo /dev/shm
else
	echo /tmp
fi
