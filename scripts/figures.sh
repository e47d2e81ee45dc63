#!/bin/sh
# Usage: scripts/figures.sh bench|growth|readme
# bench and growth copy the tables and the plot that `custodyd bench --publish bin` wrote into their section of the
# performance page. Every call then rewrites the README's figures from that page, and the programs' sizes on the
# architecture page.
set -eu
page=docs/reference/performance.md

# replace FILE NAME TEXT puts the text between the file's comments "NAME" and "end of NAME".
replace() {
	{
		sed "/^<!-- $2 -->/q" "$1"
		printf '\n%s\n\n' "$3"
		sed -n "/^<!-- end of $2 -->/,\$p" "$1"
	} >"$1.new"
	mv "$1.new" "$1"
}

# rates prints the README's table of rates. It leaves out a load that the published run lacks.
rates() {
	sed -n '/^<!-- bench -->/,/^<!-- end of bench -->/p' $page | awk -F '  +' '
		function row(title, load, clients, beside,    key, rounded, compared) {
			key = load SUBSEP clients
			if (!(key in rate)) return
			rounded = sprintf("%.0f", sprintf("%.1e", rate[key])) # two significant digits
			if (length(rounded) > 3) sub(/...$/, ",&", rounded)
			compared = key in ratio ? ratio[key] " times its " beside : "Not compared"
			printf "| %s | %s | %s |\n", title, rounded, compared
		}
		/^medians over the rounds/ { table = "rates" }
		/^ours over etcd/ { table = "ratios" }
		/^final writes over/ { table = "" }
		table == "rates" { rate[$1, $2] = $3 }
		table == "ratios" { ratio[$1, $3] = $4 }
		END {
			print "| Load | Events a second | Beside etcd |"
			print "|---|---|---|"
			row("Committed, one client", "append, one event a call", 1, "puts")
			row("Final, one client", "append, proven final", 1)
			row("Committed, 64 clients", "append, one event a call", 64, "puts")
			row("Final, 64 clients", "append, proven final", 64)
			row("Committed, 16 streams", "append, streamed", 16, "transactions of 128 puts")
			row("Committed, in atomic groups of 128", "append, atomic groups of 128", 16, "transactions of 128 puts")
			row("An audit", "audit, entries", 1)
		}'
}

if [ "$1" != readme ]; then
	tables=$(sed 1,4d "bin/$1.md") # without the title
	replace $page "$1" "$tables"
	cp "bin/$1.svg" docs/images/
fi
replace README.md rates "$(rates)"
lines=$(scripts/lines.sh programs)
replace docs/developer/architecture.md lines "$lines"
