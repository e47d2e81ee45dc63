#!/bin/sh
# Usage: scripts/figures.sh bench|growth
# Copies the tables and the plot that `custody bench --publish bin` wrote into their section of the performance page.
set -eu
page=docs/reference/performance.md
{
	sed "/^<!-- $1 -->/q" $page
	sed 1,3d "bin/$1.md" # without the title
	echo
	sed -n "/^<!-- end of $1 -->/,\$p" $page
} >bin/performance.md
mv bin/performance.md $page
cp "bin/$1.svg" docs/images/
